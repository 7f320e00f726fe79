package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.environment.process.SystemdNotifier;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class SystemdTest {
  @TempDir Path folder;

  private final Systemd systemd = new Systemd();

  @AfterEach
  void close() {
    systemd.close();
  }

  @Test
  void isNotifiedOfTheStateOfTheAgent() throws InterruptedException {
    Path socket = folder.resolve("notify");
    systemd.listen(socket.toString());
    var manager = SystemdNotifier.of(Map.of("NOTIFY_SOCKET", socket.toString()));
    manager.ready();
    assertThat(systemd.nextMessage()).isEqualTo("READY=1");
    manager.reloading();
    assertThat(systemd.nextMessage()).matches("RELOADING=1\nMONOTONIC_USEC=\\d+");
    manager.stopping();
    assertThat(systemd.nextMessage()).isEqualTo("STOPPING=1");
  }

  @Test
  void missingSocketsAreIgnored() {
    for (String socket : List.of(folder.resolve("nobody").toString(), "@nobody", "x".repeat(200))) {
      SystemdNotifier.of(Map.of("NOTIFY_SOCKET", socket)).ready();
    }
    SystemdNotifier.of(Map.of("NOTIFY_SOCKET", "")).ready();
    SystemdNotifier.of(Map.of()).ready();
  }

  /// The unit counts status 1 as a success.
  @Test
  void theReloadOfTheUnitFailsIfTheAgentRefusesTheConfiguration() throws Exception {
    String unit =
        Files.readString(Path.of("src/dist/share/consul.service"))
            .replace("\\\n", " ")
            .replace("$$", "$")
            .replace("/run/consul", folder.toString());
    String script =
        """
        export %s
        mkdir config
        consul agent -dev -config-dir=config >agent.log 2>&1 \\
          -hcl 'ports { http = -1 dns = -1 serf_wan = -1 server = %d serf_lan = %d }' &
        export MAINPID=$!
        await grep -q 'agent running' agent.log
        reload() { echo "$1" >config/a.hcl; %s && echo "status 0" || echo "status $?"; }
        reload 'log_level = "debug"'
        reload 'log_levle = "info"'
        reload 'check { id = "a" name = "a" ttl = "1m" service_id = "absent" }'
        reload ''
        """
            .formatted(
                setting(unit, "Environment"),
                FreePort.next(),
                FreePort.next(),
                setting(unit, "ExecReload"));

    assertThat(BashScript.run(script, folder, Map.of()))
        .containsSubsequence("status 0", "log_levle", "status 2", "absent", "status 2", "status 0");
  }

  private static String setting(String unit, String name) {
    return unit.lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .collect(joining(" "));
  }

  /// Receives datagrams on a Unix socket, like systemd.
  private static final class Systemd {
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private @Nullable EventLoopGroup thread;
    private @Nullable Channel channel;

    void listen(String path) {
      thread = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
      channel =
          new Bootstrap()
              .group(thread)
              .channel(EpollDomainDatagramChannel.class)
              .handler(
                  new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(
                        ChannelHandlerContext context, DomainDatagramPacket packet) {
                      messages.add(packet.content().toString(UTF_8));
                    }
                  })
              .bind(new DomainSocketAddress(path))
              .syncUninterruptibly()
              .channel();
    }

    @Nullable String nextMessage() throws InterruptedException {
      return messages.poll(20, TimeUnit.SECONDS);
    }

    void close() {
      if (channel != null && thread != null) {
        channel.close().syncUninterruptibly();
        var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      }
    }
  }
}
