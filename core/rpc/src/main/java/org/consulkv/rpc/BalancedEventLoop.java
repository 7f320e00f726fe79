package org.consulkv.rpc;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.time.Duration;
import java.util.concurrent.Executor;

/// An event loop on which neither sockets nor tasks can starve the other.
///
/// With Netty's default, a steady flow of tasks from other threads would make clients wait a second
/// for each step. With a short fixed time for tasks, a flood of new requests would delay the
/// responses to those that are done. So tasks get as long as the sockets have had, and at least
/// [#MIN_TASK_NANOS].
///
/// Threading: as Netty's loop.
final class BalancedEventLoop extends SingleThreadIoEventLoop {
  private static final long MIN_TASK_NANOS = Duration.ofMillis(10).toNanos();

  private long socketNanos;

  BalancedEventLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory sockets) {
    super(parent, executor, sockets, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), 0);
  }

  /// Only a poll with waiting tasks is measured. Any other may block.
  @Override
  protected int runIo() {
    if (!hasTasks()) {
      socketNanos = 0;
      return super.runIo();
    }
    long startNanos = ticker().nanoTime();
    int handled = super.runIo();
    socketNanos = ticker().nanoTime() - startNanos;
    return handled;
  }

  @Override
  protected boolean runAllTasks(long ignoredNanos) {
    return super.runAllTasks(Math.max(MIN_TASK_NANOS, socketNanos));
  }
}
