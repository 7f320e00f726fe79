package org.consulkv.telemetry.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The daemon of these tests accepts a stream. `SystemdTest` covers sending datagrams.
@Timeout(60)
@Isolated
class SyslogTest {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @TempDir Path folder;

  @Test
  void sendsEachMessageAsOneLineWithFacilityAndSeverity() throws IOException {
    try (ServerSocketChannel daemon = listen();
        AgentLog _ = start(false, "LOCAL0")) {
      LOG.debug("quiet");
      LOG.atInfo().addKeyValue("key", "value").log("first");
      LOG.error("second", new IllegalStateException("why"));
      LOG.warn("last");

      List<String> lines = linesUpTo("last", daemon);
      assertThat(lines)
          .anyMatch(it ->
              it.matches(
                  "<133>[A-Z][a-z]{2} [ \\d]\\d [\\d:]{8} consul\\[\\d+]: agent: first: key=value"))
          .anyMatch(it -> it.matches("<131>.*second.*IllegalStateException.*SyslogTest.*"))
          .noneMatch(it -> it.contains("quiet"));
      assertThat(lines.getLast()).startsWith("<132>");
    }
  }

  @Test
  void warnsAboutAnAbsentDaemonAndFindsItLater() throws IOException {
    try (AgentLog _ = start(true, "DAEMON")) {
      LOG.info("lost");
      Await.until(() -> out.toString(UTF_8).contains("cannot reach syslog"));
      try (ServerSocketChannel daemon = listen()) {
        LOG.warn("found");

        assertThat(linesUpTo("found", daemon).getLast()).matches("<28>.*]: \\{\"@level\".*}");
        assertThat(out.toString(UTF_8)).containsOnlyOnce("cannot reach syslog");
      }
    }
  }

  @Test
  void refusesAnUnknownFacility() {
    assertThatThrownBy(() -> start(false, "LOCAL8")).hasMessageContaining("syslog_facility");
  }

  private AgentLog start(boolean json, String facility) throws IOException {
    var config =
        new LogConfig(LogLevel.INFO, json, "", 0, Duration.ZERO, 0, true, facility, Duration.ZERO);
    return AgentLog.start(
        config, new PrintStream(out, true, UTF_8), new SystemClock(), folder.resolve("log"));
  }

  private ServerSocketChannel listen() throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(folder.resolve("log")));
  }

  private static List<String> linesUpTo(String last, ServerSocketChannel daemon)
      throws IOException {
    try (SocketChannel connection = daemon.accept();
        var reader = new BufferedReader(Channels.newReader(connection, UTF_8))) {
      List<String> lines = new ArrayList<>();
      do {
        lines.add(reader.readLine());
      } while (!lines.getLast().contains(last));
      return lines;
    }
  }
}
