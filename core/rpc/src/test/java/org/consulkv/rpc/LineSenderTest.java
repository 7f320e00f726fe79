package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.unix.DomainDatagramPacket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineSenderTest {
  @Test
  void reportsAMissingUnixSocketAndSendsOnceItExists(@TempDir Path directory) throws Exception {
    Path socket = directory.resolve("s");
    var failure = new CompletableFuture<Throwable>();
    if (SocketTransport.best() != SocketTransport.EPOLL) {
      assertThatThrownBy(() -> LineSender.unix(socket, failure::complete))
          .hasMessageContaining("epoll");
      return;
    }
    var received = new CompletableFuture<String>();
    EventLoopGroup loops = SocketTransport.EPOLL.loops("collector", 1);
    try (LineSender sender = LineSender.unix(socket, failure::complete)) {
      assertThat(failure.get()).isInstanceOf(IOException.class);
      var _ =
          new Bootstrap()
              .group(loops)
              .channel(EpollDomainDatagramChannel.class)
              .handler(
                  new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(
                        ChannelHandlerContext context, DomainDatagramPacket packet) {
                      received.complete(packet.content().toString(UTF_8));
                    }
                  })
              .bind(SocketTransport.EPOLL.unixAddress(socket))
              .sync();

      // An attempt that began before the socket existed would drop a single line.
      Await.until(() -> {
        sender.send("a:1|c");
        return received.isDone();
      });

      assertThat(received.get()).startsWith("a:1|c\n");
    } finally {
      var _ = loops.shutdownGracefully();
    }
  }
}
