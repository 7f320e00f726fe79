package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// The routes of a server without sockets. The calling thread is the event loop and applies the
/// commands, so a fuzz target can measure its work.
///
/// Threading: confined to the thread that creates it.
final class DirectApi implements Leadership {
  /// The routes that neither connect to other hosts, nor run checks, nor wait for a timer.
  private static final Pattern REQUEST =
      Pattern.compile(
          "(GET|PUT|POST|DELETE)"
              + " ((?:kv|txn|session/|catalog/|health/|query|config|discovery-chain/|connect/intentions|event/|internal/|coordinate/node|operator/(?:usage|autopilot/conf)|acl/(?:token|polic|role|binding|templated))[!-~]*)"
              + " ?");

  private static final SocketAddress CLIENT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int WRITES_PER_STATE = 100;

  private final ManualIoEventLoop loop =
      new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
  private final Store store = new Store();
  private final ByteArrayOutputStream initialState = new ByteArrayOutputStream();
  private final ApiDispatcher routes;

  DirectApi() throws IOException {
    var time = new VirtualTime();
    var log = new DirectLog<>(store);
    var acl = new AclSettings(true, false, "dc1", RunningApi.MANAGEMENT, false, Optional.empty());
    Server server =
        Server.start(
            log,
            store,
            time,
            time,
            new SeededRandomSource(1),
            ServerConfig.of("node1", RunningApi.NODE_ID, "dc1", "127.0.0.1", acl));
    log.lead(true);
    routes =
        HttpServer.api(
            new FakeAgent(
                RunningApi.config("node1", "dc1"),
                Optional.of(server),
                new TestNetwork().router("dc1", this, time),
                time));
    for (String request :
        List.of(
            "PUT kv/a 1",
            "PUT kv/a/b 2",
            "PUT catalog/register {'Node':'a','Address':'a','Service':{'Service':'a'}}",
            "PUT config {'Kind':'service-defaults','Name':'http','Protocol':'http'}",
            "POST query {'Name':'a','Service':{'Service':'a'}}")) {
      assertThat(answer(request.replace('\'', '"'))).startsWith("200");
    }
    store.capture().writeTo(initialState);
  }

  /// Executes `METHOD PATH BODY`, whose path is below `/v1/`, and fails on an internal error.
  void send(byte[] request) throws IOException {
    if (store.snapshot().index() > WRITES_PER_STATE) {
      store.restore(new ByteArrayInputStream(initialState.toByteArray()));
    }
    assertThat(answer(new String(request, ISO_8859_1))).doesNotStartWith("500 internal error");
  }

  private String answer(String request) throws IOException {
    var line = REQUEST.matcher(request);
    if (!line.lookingAt()) {
      return "";
    }
    var head =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.valueOf(line.group(1)), "/v1/" + line.group(2));
    head.headers().set("Host", "localhost").set("X-Consul-Token", RunningApi.MANAGEMENT);
    var exchange = new DirectExchange(request.substring(line.end()).getBytes(ISO_8859_1));
    routes.open(head, CLIENT).handle(exchange);
    Response response = exchange.await();
    var body = new ByteArrayOutputStream();
    response.sendBody(body, Response.Framing.NONE);
    return response.status() + " " + body.toString(UTF_8);
  }

  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public Optional<InetSocketAddress> leader() {
    return Optional.empty();
  }

  private final class DirectExchange implements Exchange {
    private final byte[] body;
    private final CompletableFuture<Response> response = new CompletableFuture<>();

    DirectExchange(byte[] body) {
      this.body = body;
    }

    Response await() {
      long startNanos = System.nanoTime();
      while (!response.isDone()) {
        assertThat(System.nanoTime() - startNanos)
            .as("wait for the response")
            .isLessThan(TIMEOUT.toNanos());
        loop.run(TIMEOUT.toNanos());
      }
      return response.join();
    }

    @Override
    public RequestTrace trace() {
      return RequestTrace.NONE;
    }

    @Override
    public SocketAddress client() {
      return CLIENT;
    }

    @Override
    public EventLoop loop() {
      return loop;
    }

    @Override
    public ByteBufAllocator allocator() {
      return ByteBufAllocator.DEFAULT;
    }

    @Override
    public byte[] body() {
      return body;
    }

    @Override
    public long bodyLength() {
      return body.length;
    }

    @Override
    public boolean reserve(CallerId caller, long bytes) {
      return true;
    }

    @Override
    public InputStream bodyStream() {
      return new ByteArrayInputStream(body);
    }

    @Override
    public void send(Response reply) {
      loop.execute(() -> response.complete(reply));
    }

    @Override
    public ResponseStream stream(Response reply) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setPending(PendingResponse answer) {
      loop.execute(answer::answerNow);
    }
  }
}
