package org.consulkv.http.stream;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.net.SocketAddress;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.jspecify.annotations.Nullable;

/// One poll of a stream: a request without a body whose response goes to the stream.
///
/// Threading: the stream's event loop, except [#send].
final class PollExchange implements Exchange {
  private final EventStream owner;
  private final Exchange client;
  private @Nullable PendingResponse pending;
  private boolean cancelled;

  PollExchange(EventStream owner, Exchange client) {
    this.owner = owner;
    this.client = client;
  }

  EventStream owner() {
    return owner;
  }

  void cancel() {
    cancelled = true;
    if (pending != null) {
      pending.onClientDisconnected();
      pending = null;
    }
  }

  @Override
  public void send(Response reply) {
    loop().execute(() -> owner.receive(reply));
  }

  @Override
  public void setPending(PendingResponse answer) {
    pending = answer;
    if (cancelled) {
      // Later, because the caller may still be setting up what the notification has to end.
      loop().execute(this::cancel);
    }
  }

  @Override
  public SocketAddress client() {
    return client.client();
  }

  @Override
  public EventLoop loop() {
    return client.loop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return client.allocator();
  }

  @Override
  public byte[] body() {
    return new byte[0];
  }

  @Override
  public long bodyLength() {
    return 0;
  }

  @Override
  public boolean reserve(long bytes) {
    return true; // there is no buffered body
  }

  @Override
  public InputStream bodyStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public ResponseStream stream(Response reply) {
    throw new IllegalStateException("the response of a blocking query must end");
  }
}
