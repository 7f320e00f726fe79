package org.consulkv.http.forward;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.TestNetwork;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.telemetry.log.RequestLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The event loop on which [ForwardedRequestHandler] runs a request.
class ForwardedRequestLoopsTest {
  private final EventLoopGroup http = SocketTransport.best().loops("http", 1);
  private final RpcClient agent =
      RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT);
  private final BlockingQueue<Exchange> handled = new LinkedBlockingQueue<>();
  private final RpcServer server;

  ForwardedRequestLoopsTest() throws IOException {
    var holding =
        new RequestHandler() {
          @Override
          public long bodyLimit() {
            return 1 << 20;
          }

          @Override
          public void handle(Exchange exchange) {
            handled.add(exchange);
          }
        };
    var methods = new RpcMethods();
    new ForwardedRequestHandler(
            (_, _, _, _) -> Optional.of(holding),
            1 << 10,
            http::next,
            TestNetwork.positionsOfAClientAgent(),
            ProcessResources.system(),
            new AccessLog(RequestLog.NO_WARNINGS))
        .addTo(methods, 1 << 20);
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = RpcServer.start(any, methods, Optional::empty, RpcLimits.DEFAULT);
  }

  @AfterEach
  void stop() {
    agent.close();
    server.close();
    var _ = http.shutdownGracefully(0, 1, SECONDS);
  }

  @Test
  void oneShortWriteAtATimeStaysOnItsConnection() throws Exception {
    Exchange first = forward("PUT", 100, false);
    assertThat(first.loop()).isNotIn(http);
    assertThat(forward("PUT", 100, false).loop()).isIn(http);

    first.send(Response.of(200));

    assertThat(forward("PUT", 100, false).loop()).isSameAs(first.loop());
  }

  @Test
  void readsAndLargeWritesLeaveTheirConnection() throws Exception {
    assertThat(forward("GET", 0, false).loop()).isIn(http);
    assertThat(forward("PUT", 20_000, false).loop()).isIn(http);
  }

  @Test
  void allRequestsOfAFollowerStayOnTheirConnection() throws Exception {
    assertThat(forward("PUT", 100, true).loop()).isNotIn(http);
    assertThat(forward("PUT", 20_000, true).loop()).isNotIn(http);
    assertThat(forward("GET", 0, true).loop()).isNotIn(http);
  }

  @Test
  void aWriteDoesNotOvertakeOneOfItsAgentThatWaitsForABusyLoop() throws Exception {
    var isBusy = new CompletableFuture<Boolean>();
    http.forEach(loop -> loop.execute(isBusy::join));
    send("PUT", 20_000, false);
    send("PUT", 100, false);
    send("PUT", 200, true);
    assertThat(next().bodyLength()).as("the last request, so all have been read").isEqualTo(200);

    isBusy.complete(true);

    assertThat(next().bodyLength()).isEqualTo(20_000);
    assertThat(next().bodyLength()).isEqualTo(100);
  }

  private Exchange next() throws InterruptedException {
    return Objects.requireNonNull(handled.poll(60, SECONDS), "the request was not handled");
  }

  private Exchange forward(String method, int bodyBytes, boolean isToLeader) throws Exception {
    send(method, bodyBytes, isToLeader);
    return next();
  }

  private void send(String method, int bodyBytes, boolean isToLeader) {
    var settings = new ResponseSettings(false, "", Duration.ZERO, false);
    var origin = new RequestOrigin("", "", settings, isToLeader, 1, "dc1", Optional.empty());
    Bytes body = Bytes.owning(new byte[bodyBytes]);
    var request = new ForwardedRequest(method, "/v1/kv/a", List.of(), body, bodyBytes, origin);
    Bytes encoded = ApiCalls.API.encodeRequest(request);
    var _ = agent.call(server.address(), ApiCalls.API.name(), encoded, RpcClient.HELD);
  }
}
