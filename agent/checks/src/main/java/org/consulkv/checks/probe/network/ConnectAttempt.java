package org.consulkv.checks.probe.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.base.text.HostPort;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.Prober;
import org.jspecify.annotations.Nullable;

/// An attempt to connect, which tries the addresses of a host one after the other. The caller must
/// cancel it to close the connection, even after it was opened.
///
/// Threading: guarded by its own lock, which is not held during callbacks.
public final class ConnectAttempt implements Prober.Running {
  private static final int NEXT_ADDRESS_MILLIS = 1000;

  private final Bootstrap bootstrap;
  private final Consumer<Throwable> failed;
  private boolean cancelled;
  private @Nullable Channel channel;

  private ConnectAttempt(Bootstrap bootstrap, ChannelHandler handler, Consumer<Throwable> failed) {
    this.bootstrap = bootstrap.handler(handler);
    this.failed = failed;
  }

  /// Connects over TCP or UDP. A UDP socket must be connected to report that the target refuses
  /// datagrams.
  ///
  /// @param handler handles the connection
  /// @param failed called if no connection could be opened, unless the attempt was cancelled
  public static ConnectAttempt to(
      HostPort target,
      HostResolver hostResolver,
      Bootstrap bootstrap,
      ChannelHandler handler,
      Consumer<Throwable> failed) {
    ConnectAttempt attempt = new ConnectAttempt(bootstrap, handler, failed);
    hostResolver.resolve(
        target.host(),
        addresses -> attempt.connect(addresses, target.port(), 0),
        e ->
            attempt.fail(
                e instanceof ProbeException
                    ? e
                    : new ProbeException(GoErrorMessages.lookup(target.host()), e)));
    return attempt;
  }

  /// Connects to a single address.
  public static ConnectAttempt to(
      SocketAddress address,
      Bootstrap bootstrap,
      ChannelHandler handler,
      Consumer<Throwable> failed) {
    ConnectAttempt attempt = new ConnectAttempt(bootstrap, handler, failed);
    attempt.onFailure(bootstrap.connect(address), e -> attempt.fail(e));
    return attempt;
  }

  private void connect(List<InetAddress> addresses, int port, int at) {
    synchronized (this) {
      if (cancelled) {
        return;
      }
    }
    InetSocketAddress address = new InetSocketAddress(addresses.get(at), port);
    boolean last = at + 1 == addresses.size();
    onFailure(
        (last ? bootstrap : withTimeout()).connect(address),
        e -> {
          if (!last) {
            connect(addresses, port, at + 1);
          } else {
            fail(new ProbeException(GoErrorMessages.dial(address, e), e));
          }
        });
  }

  private Bootstrap withTimeout() {
    return bootstrap.clone().option(ChannelOption.CONNECT_TIMEOUT_MILLIS, NEXT_ADDRESS_MILLIS);
  }

  private void onFailure(ChannelFuture connected, Consumer<Throwable> handler) {
    boolean wasCancelled;
    synchronized (this) {
      channel = connected.channel();
      wasCancelled = cancelled;
    }
    if (wasCancelled) {
      var _ = connected.channel().close();
      return;
    }
    connected.addListener(future -> {
      Throwable cause = future.cause();
      if (cause != null) {
        handler.accept(cause);
      }
    });
  }

  private void fail(Throwable cause) {
    synchronized (this) {
      if (cancelled) {
        return;
      }
    }
    failed.accept(cause);
  }

  @Override
  public void cancel() {
    Channel opened;
    synchronized (this) {
      cancelled = true;
      opened = channel;
    }
    if (opened != null) {
      var _ = opened.close();
    }
  }
}
