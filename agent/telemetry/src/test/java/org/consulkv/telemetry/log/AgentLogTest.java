package org.consulkv.telemetry.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.ports.SystemClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Isolated
class AgentLogTest {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<String> streamed = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // set before each test
  private AgentLog log;

  @BeforeEach
  void start() throws IOException {
    log = AgentLog.start(LogConfig.DEFAULT, new PrintStream(out, true, UTF_8), new SystemClock());
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  @Test
  void showsLinesOfItsLevelAndAbove() {
    LOG.debug("quiet");
    LOG.atWarn().addKeyValue("key", "value").log("loud");
    assertThat(written()).endsWith("[WARN]  agent: loud: key=value\n").doesNotContain("quiet");
  }

  @Test
  void changesItsLevelWhileRunning() {
    log.setLevel(LogLevel.TRACE);
    LOG.trace("now");
    log.setLevel(LogLevel.ERROR);
    LOG.warn("not any more");
    assertThat(written()).contains("[TRACE] agent: now").doesNotContain("any more");
  }

  @Test
  void streamsAtALevelOfTheStreamsOwn() {
    try (LogStream.Subscription _ = log.subscribe(LogLevel.DEBUG, true, streamed::add)) {
      LOG.debug("for the stream");
    }
    LOG.debug("for nobody");
    assertThat(streamed).singleElement().asString().contains("\"@message\":\"for the stream\"");
    assertThat(written()).isEmpty();
    assertThat(LOG.isDebugEnabled()).isFalse();
  }

  @Test
  void namesTheModuleThatAClassBelongsTo() {
    LoggerFactory.getLogger("org.consulkv.server.Server").info("a");
    LoggerFactory.getLogger("org.apache.ratis.server.impl.Election").warn("b");
    LoggerFactory.getLogger("org.consulkv.checks.CheckRunners").info("c");
    LoggerFactory.getLogger("org.consulkv.config.ConfigLoader").info("d");
    assertThat(written())
        .contains("agent.server: a", "agent.server.raft: b", " agent: c", " agent: d");
  }

  @Test
  void hasTheStackTraceOfAnErrorAndTheMessageOfAWarning() {
    LOG.error("bug", new IllegalStateException("why"));
    LOG.warn("trouble", new IOException("disk"));
    assertThat(written())
        .contains("agent: bug: error=why\njava.lang.IllegalStateException: why\n\tat ")
        .endsWith("agent: trouble: error=disk\n");
  }

  private String written() {
    assertThat(log.flush()).isTrue();
    return out.toString(UTF_8);
  }
}
