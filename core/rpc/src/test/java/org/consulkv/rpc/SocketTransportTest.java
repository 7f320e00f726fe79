package org.consulkv.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.logging.LoggingHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.Test;

class SocketTransportTest {
  private static final int ROUNDS = 500;

  /// Scheduled tasks run after the next poll. A slower machine gets there after fewer tasks.
  @Test
  void pollsItsSocketsWhileTasksKeepArriving() {
    EventLoopGroup loops = SocketTransport.best().loops("test", 1);
    try {
      var tasks = new AtomicInteger();
      var atNextPoll = new CompletableFuture<Integer>();
      loops.execute(() -> {
        var _ = loops.schedule(() -> atNextPoll.complete(tasks.get()), 0, SECONDS);
        workUntil(atNextPoll, loops, tasks);
      });

      assertThat(atNextPoll.join()).isLessThan(200);
    } finally {
      var _ = loops.shutdownGracefully(0, 0, SECONDS);
    }
  }

  /// Each task takes a millisecond, and submits the next one.
  private static void workUntil(Future<?> end, Executor loop, AtomicInteger tasks) {
    long endNanos = System.nanoTime() + 1_000_000;
    while (System.nanoTime() - endNanos < 0) {
      Thread.onSpinWait();
    }
    tasks.incrementAndGet();
    if (!end.isDone()) {
      loop.execute(() -> workUntil(end, loop, tasks));
    }
  }

  @Test
  void refusesConnectionsAsSoonAsItHasStoppedListening() throws IOException {
    EventLoopGroup loops = SocketTransport.best().loops("test", 1);
    try {
      var bootstrap =
          new ServerBootstrap()
              .group(loops)
              .channel(SocketTransport.best().listening())
              .childHandler(new LoggingHandler());
      // Another process could listen on an ephemeral port as soon as it is free.
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
      for (int round = 0; round < ROUNDS; round++) {
        Channel listening = bootstrap.bind(address).syncUninterruptibly().channel();
        try (SocketChannel caller = SocketChannel.open()) {
          SocketTransport.stopListening(listening);
          assertThatThrownBy(() -> caller.connect(address)).isInstanceOf(IOException.class);
        }
      }
    } finally {
      var _ = loops.shutdownGracefully(0, 0, SECONDS);
    }
  }
}
