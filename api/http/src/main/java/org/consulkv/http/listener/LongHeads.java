package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;

/// Shares an event loop fairly between connections that send heads of more than
/// [HttpLimits#SHORT_HEAD_BYTES].
///
/// The token is somewhere in the head, so anybody can have a megabyte scanned, decoded, routed and
/// quoted in a redirect. That takes a thousand times as long as a usual request. A [TimeSlice] does
/// not help, because each of a client's connections has its own.
///
/// So a connection with a long head stops reading, and waits here before each step of decoding it.
/// The order is round robin by address. After each step the queue pauses for a multiple of the time
/// that the step took. A short request needs several rounds of the loop, and yet waits for about
/// one step.
///
/// Threading: each event loop has its own instance.
final class LongHeads {
  /// Long heads get at most a quarter of an event loop.
  private static final int PAUSE_FACTOR = 3;

  /// A step may seem long because the process was stopped.
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final FastThreadLocal<LongHeads> OF_LOOP = new FastThreadLocal<>();

  private final EventLoop loop;

  /// The steps of each address, in the order of their turns. A connection has at most one.
  private final SequencedMap<CallerId, Deque<Runnable>> waiting = new LinkedHashMap<>();

  private boolean scheduled;

  LongHeads(EventLoop loop) {
    this.loop = loop;
  }

  /// Runs a step of a connection in a later round of its event loop.
  ///
  /// @param continues whether the head has had a turn. It then precedes the other heads of its
  ///   address, so that they do not all grow in memory together
  static void await(Channel socket, boolean continues, Runnable step) {
    LongHeads heads = OF_LOOP.getIfExists();
    if (heads == null || !heads.loop.equals(socket.eventLoop())) {
      heads = new LongHeads(socket.eventLoop());
      OF_LOOP.set(heads);
    }
    String ip =
        ClientAddress.of(socket) instanceof InetSocketAddress client
            ? AddressFormat.ip(client.getAddress())
            : "";
    heads.add(CallerId.ofAddress(ip), continues, step);
  }

  void add(CallerId address, boolean continues, Runnable step) {
    Deque<Runnable> steps = waiting.computeIfAbsent(address, _ -> new ArrayDeque<>());
    if (continues) {
      steps.addFirst(step);
    } else {
      steps.addLast(step);
    }
    if (!scheduled) {
      schedule(0);
    }
  }

  private void schedule(long nanos) {
    scheduled = true;
    var _ = loop.schedule(AsyncErrors.reporting(this::runNext), nanos, TimeUnit.NANOSECONDS);
  }

  private void runNext() {
    Map.Entry<CallerId, Deque<Runnable>> next = waiting.pollFirstEntry();
    if (next == null) {
      scheduled = false;
      return;
    }
    Runnable step = next.getValue().remove();
    if (!next.getValue().isEmpty()) {
      waiting.put(next.getKey(), next.getValue());
    }
    long startNanos = loop.ticker().nanoTime();
    AsyncErrors.reporting(step).run();
    schedule(Math.min(PAUSE_FACTOR * (loop.ticker().nanoTime() - startNanos), MAX_PAUSE_NANOS));
  }
}
