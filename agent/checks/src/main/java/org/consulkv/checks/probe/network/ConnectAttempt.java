package org.consulkv.checks.probe.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.Prober;
import org.consulkv.net.HostPort;
import org.jspecify.annotations.Nullable;

/// An attempt to connect, which races the addresses of a host (Happy Eyeballs, RFC 8305). The
/// caller must cancel it to close the connection, even after it was opened.
///
/// It starts with the resolver's first address, and alternates between IPv4 and IPv6. The next
/// address starts after a short delay, or at once when one fails. The earlier ones continue, so
/// each has the rest of the check's timeout. The first connection that opens gets the handler, and
/// the others are closed before anything is sent. The attempt fails when all addresses have failed.
///
/// Threading: thread-safe; the fields are confined to `loop`, except `cancelled`.
public final class ConnectAttempt implements Prober.Running {
  /// The Connection Attempt Delay of RFC 8305, section 5.
  private static final int NEXT_ADDRESS_MILLIS = 250;

  /// A name can have thousands of addresses. A further one replaces the oldest connection.
  private static final int MAX_SOCKETS = 8;

  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private final ChannelHandler handler;
  private final Consumer<Throwable> failed;
  private final Deque<SocketAddress> untried = new ArrayDeque<>();

  /// The connections that are being opened, oldest first; later only the one that has won.
  private final Deque<Channel> channels = new ArrayDeque<>();

  private @Nullable Future<?> delay;
  private volatile boolean cancelled;

  private ConnectAttempt(Bootstrap bootstrap, ChannelHandler handler, Consumer<Throwable> failed) {
    loop = bootstrap.config().group().next();
    this.bootstrap = bootstrap.clone(loop);
    this.handler = handler;
    this.failed = failed;
  }

  /// Connects over TCP or UDP. A UDP socket must be connected to report that the target refuses
  /// datagrams.
  ///
  /// @param handler added to the connection when it has opened, before `channelActive`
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
        addresses -> attempt.start(interleaved(addresses, target.port())),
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
    attempt.start(List.of(address));
    return attempt;
  }

  /// Alternates the address families, and keeps the order within each (RFC 8305, section 4).
  private static List<SocketAddress> interleaved(List<InetAddress> addresses, int port) {
    boolean prefersV4 = addresses.getFirst() instanceof Inet4Address;
    Deque<SocketAddress> preferred = new ArrayDeque<>();
    Deque<SocketAddress> others = new ArrayDeque<>();
    for (InetAddress address : addresses) {
      boolean isV4 = address instanceof Inet4Address;
      (isV4 == prefersV4 ? preferred : others).add(new InetSocketAddress(address, port));
    }
    List<SocketAddress> all = new ArrayList<>();
    while (!preferred.isEmpty() && !others.isEmpty()) {
      all.add(preferred.remove());
      all.add(others.remove());
    }
    all.addAll(preferred);
    all.addAll(others);
    return all;
  }

  private void start(List<SocketAddress> addresses) {
    onLoop(() -> {
      untried.addAll(addresses);
      connectNext();
    });
  }

  private void connectNext() {
    cancelDelay();
    if (cancelled || untried.isEmpty()) {
      return;
    }
    if (channels.size() == MAX_SOCKETS) {
      close(channels.remove());
    }
    SocketAddress address = untried.remove();
    if (!untried.isEmpty()) {
      delay = loop.schedule(this::connectNext, NEXT_ADDRESS_MILLIS, TimeUnit.MILLISECONDS);
    }
    ChannelFuture connecting = bootstrap.handler(new Candidate()).connect(address);
    channels.add(connecting.channel());
    var _ =
        connecting.addListener(done -> {
          if (!done.isSuccess()) { // on another thread if no socket could be created
            onLoop(() -> addressFailed(connecting.channel(), address, done.cause()));
          }
        });
  }

  private void addressFailed(Channel channel, SocketAddress address, Throwable cause) {
    if (!channels.remove(channel)) {
      return; // this attempt has closed it
    }
    close(channel);
    if (!untried.isEmpty()) {
      connectNext();
    } else if (channels.isEmpty()) {
      fail(
          address instanceof InetSocketAddress inet
              ? new ProbeException(GoErrorMessages.dial(inet, cause), cause)
              : cause);
    }
  }

  /// Ends the race when its connection opens.
  private final class Candidate extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      Channel winner = context.channel();
      channels.remove(winner);
      closeAll();
      channels.add(winner);
      context.pipeline().addLast(handler);
      if (winner.isOpen()) {
        context.fireChannelActive();
      } else { // Netty has logged why the handler could not be added
        fail(new ClosedChannelException());
      }
    }
  }

  private void fail(Throwable cause) {
    if (!cancelled) {
      failed.accept(cause);
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    onLoop(this::closeAll);
  }

  private void closeAll() {
    cancelDelay();
    untried.clear();
    while (!channels.isEmpty()) {
      close(channels.remove());
    }
  }

  private static void close(Channel channel) {
    if (channel.isOpen()) {
      var _ = channel.close();
    }
  }

  private void cancelDelay() {
    if (delay != null) {
      delay.cancel(false);
    }
  }

  private void onLoop(Runnable step) {
    try {
      loop.execute(step);
    } catch (RejectedExecutionException stopping) {
      // The loop closed all connections when it stopped.
    }
  }
}
