package org.consulkv.simulator.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.ErrorHeaders;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.simulator.machine.SimulatedEventLoop;
import org.consulkv.simulator.machine.Socket;
import org.jspecify.annotations.Nullable;

/// A request that an agent has received. It behaves like `ClientExchange` on a connection of its
/// own, whose client reads as fast as the agent writes.
///
/// Threading: confined to the simulation's thread.
final class SimulatedExchange implements Exchange {
  private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false);
  private static final int CLIENT_PORT = 50_000;

  private final HttpPort port;
  private final Request request;
  private final Socket socket;
  private final SimulatedEventLoop loop;
  private final HttpCall call;
  private final RequestTrace trace;
  private @Nullable PendingResponse pending;
  private Runnable onClientLeft = () -> {};
  private int status = CANCELLED;

  SimulatedExchange(
      HttpPort port, Request request, Socket socket, SimulatedEventLoop loop, HttpCall call) {
    this.port = port;
    this.request = request;
    this.socket = socket;
    this.loop = loop;
    this.call = call;
    UUID id = socket.process().random().uuid();
    trace =
        new RequestTrace(
            id.getMostSignificantBits(),
            id.getLeastSignificantBits(),
            RequestTrace.Phase.QUEUE,
            RequestTrace.nowNanos());
  }

  void start() {
    var head =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.valueOf(request.method()), request.target());
    request.headers().forEach(head.headers()::add);
    socket.onClose(() -> loop.runNow(this::clientLeft));
    loop.runNow(() -> port.dispatcher.open(head, client()).handle(this));
  }

  /// A request that cannot be cancelled continues, and ends with its response.
  private void clientLeft() {
    onClientLeft.run();
    PendingResponse cancelled = pending;
    if (cancelled != null) {
      end();
      cancelled.onClientDisconnected();
    }
  }

  private void end() {
    pending = null;
    port.open.remove(this);
    socket.close();
    port.dispatcher.finished(this, request.method(), request.target(), status);
  }

  Request request() {
    return request;
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public SocketAddress client() {
    return new InetSocketAddress(socket.peer().process().host().address(), CLIENT_PORT);
  }

  @Override
  public boolean hasClientLeft() {
    return !socket.isOpen();
  }

  @Override
  public void onClientLeft(Runnable action) {
    if (hasClientLeft()) {
      action.run();
    } else {
      onClientLeft = action;
    }
  }

  @Override
  public Duration sinceArrival() {
    return socket.sinceLastArrival();
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public ByteBufAllocator allocator() {
    return ALLOCATOR;
  }

  @Override
  public byte[] body() {
    return request.body().shared();
  }

  @Override
  public long bodyLength() {
    return request.body().length();
  }

  /// The budget for input belongs to the listener.
  @Override
  public boolean reserve(CallerId caller, long bytes) {
    return true;
  }

  @Override
  public InputStream bodyStream() {
    return new ByteArrayInputStream(body());
  }

  @Override
  public void setPending(PendingResponse answer) {
    pending = answer;
    if (!socket.isOpen()) {
      loop.execute(this::clientLeft);
    }
  }

  @Override
  public void send(Response reply) {
    if (reply.isLong()) {
      socket.process().spawn(() -> sendLong(reply));
    } else if (loop.inEventLoop()) {
      sendHead(reply, reply.takeBody());
      end();
    } else {
      reply.handOver(loop, this::send);
    }
  }

  private void sendLong(Response reply) {
    var body = new ByteArrayOutputStream();
    try {
      reply.sendBody(body, Response.Framing.NONE);
      sendHead(reply, body.toByteArray());
    } catch (IOException e) {
      socket.process().world().note("the response is incomplete: " + e.getMessage());
    }
    loop.execute(this::end);
  }

  private void sendHead(Response reply, byte[] body) {
    socket
        .process()
        .world()
        .check(status == CANCELLED || !socket.isOpen(), "%s is answered twice", request);
    status = reply.status();
    var sent = new Reply(status, new String(reply.lines(), ISO_8859_1), Bytes.owning(body));
    boolean isDescribed =
        !sent.header(ErrorHeaders.KIND).isEmpty() && !sent.header(ErrorHeaders.EFFECT).isEmpty();
    socket
        .process()
        .world()
        .check(isDescribed == (status >= 400), "%s has wrong error headers: %s", request, sent);
    socket.send(() -> call.received(sent));
  }

  @Override
  public ResponseStream stream(Response reply) {
    return new Stream(reply);
  }

  @Override
  public PacedResponse streamPaced(Response reply) {
    return new Stream(reply);
  }

  private final class Stream implements ResponseStream, PacedResponse {
    Stream(Response head) {
      sendHead(head, new byte[0]);
    }

    @Override
    public boolean offer(byte[] bytes) {
      String part = new String(bytes, UTF_8);
      socket.send(() -> call.receivedPart(part));
      return socket.isOpen();
    }

    @Override
    public void write(byte[] prefix, byte[] content, byte[] suffix) {
      offer(
          Bytes.owning(prefix).concat(Bytes.owning(content)).concat(Bytes.owning(suffix)).shared());
    }

    @Override
    public OutputStream blockingOutput() {
      return new ByteArrayOutputStream() {
        @Override
        public void flush() {
          offer(toByteArray());
          reset();
        }
      };
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void whenWritable(Runnable action) {
      action.run();
    }

    @Override
    public void end() {
      SimulatedExchange.this.end();
    }

    @Override
    public void abort() {
      PendingResponse closed = pending;
      end();
      if (closed != null) {
        loop.execute(closed::onClosedByAgent);
      }
    }
  }
}
