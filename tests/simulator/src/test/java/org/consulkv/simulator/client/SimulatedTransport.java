package org.consulkv.simulator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.workload.Caller;

/// Carries the requests of a real client to simulated agents, each on a connection of its own.
///
/// @param calls sends each request to an agent
/// @param clockRate see [SimulatedClock#rate]
public record SimulatedTransport(
    Caller caller,
    Function<org.consulkv.simulator.http.Request, HttpCall> calls,
    Duration timeout,
    double clockRate)
    implements Transport {
  /// Stands for no timeout.
  private static final Duration ENDLESS = Duration.ofDays(1);

  public SimulatedTransport(
      Caller caller,
      Function<org.consulkv.simulator.http.Request, HttpCall> calls,
      Duration timeout) {
    this(caller, calls, timeout, 1);
  }

  public SimulatedTransport(Caller caller, Supplier<Node> agents) {
    this(caller, agents, ENDLESS);
  }

  /// @param agents chooses the agent for each request, as a load balancer does
  public SimulatedTransport(Caller caller, Supplier<Node> agents, Duration timeout) {
    this(caller, request -> caller.open(agents.get(), request), timeout);
  }

  @Override
  public Response send(Request request) {
    var headers = new TreeMap<String, String>();
    request.headers().forEach((name, values) -> headers.put(name, values.getFirst()));
    Bytes body = Bytes.owning(Objects.requireNonNullElse(request.body(), new byte[0]));
    HttpCall call =
        calls.apply(
            new org.consulkv.simulator.http.Request(
                request.method(), request.pathAndQuery(), headers, body));
    BlockingQuery query = request.blocking();
    Reply reply = call.await(query == null ? timeout : timeout.plus(query.longest()));
    if (reply.status() <= 0) {
      throw new ClientError(reply.toString(), ClientError.NO_RESPONSE);
    }
    var lines = reply.headerLines().lines().toList();
    if (reply.isOk()
        && reply.body().length() == 0
        && reply.header("Content-Type").contains("ndjson")) {
      var stream = new Stream(call);
      return new Response(request, stream, reply.status(), lines, stream);
    }
    call.close();
    var bytes = new ByteArrayInputStream(reply.body().shared());
    return new Response(request, Response.Source.NONE, reply.status(), lines, bytes);
  }

  @Override
  public ClientClock clock() {
    return new SimulatedClock(caller.process(), clockRate);
  }

  @Override
  public String token() {
    return caller.token();
  }

  @Override
  public SimulatedTransport withTimeout(Duration limit) {
    return new SimulatedTransport(caller, calls, limit, clockRate);
  }

  public SimulatedTransport withClockRate(double rate) {
    return new SimulatedTransport(caller, calls, timeout, rate);
  }

  /// Threading: confined to the simulation's thread.
  private static final class Stream extends InputStream implements Response.Source {
    private final HttpCall call;
    private ByteArrayInputStream part = new ByteArrayInputStream(new byte[0]);
    private Duration silence = ENDLESS;

    Stream(HttpCall call) {
      this.call = call;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      while (part.available() == 0) {
        Optional<String> next = call.read(silence);
        if (next.isEmpty()) {
          throw call.hasEnded() ? new EOFException() : new SocketTimeoutException("i/o timeout");
        }
        part = new ByteArrayInputStream(next.get().getBytes(UTF_8));
      }
      return part.read(into, offset, length);
    }

    @Override
    public void setReadTimeout(Duration timeout) {
      silence = timeout;
    }

    @Override
    public void close() {
      call.close();
    }
  }
}
