package org.consulkv.http.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.SocketAddress;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.jspecify.annotations.Nullable;

/// A read without a body that an endpoint makes for its client.
///
/// Threading: the event loop of the client's request, except [#send].
public abstract class Subrequest implements Exchange {
  private final Exchange client;

  protected Subrequest(Exchange client) {
    this.client = client;
  }

  @Override
  public RequestTrace trace() {
    return client.trace();
  }

  @Override
  public @Nullable InetAddress balancer() {
    return client.balancer();
  }

  @Override
  public @Nullable SocketAddress accepted() {
    return client.accepted();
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
  public boolean reserve(CallerId caller, long bytes) {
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
