package org.consulkv.telemetry.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.ports.SystemClock;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ReadScope;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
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
    try (LogStream.Subscription _ =
        log.subscribe(LogLevel.DEBUG, true, sink(Authorizer.UNRESTRICTED))) {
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

  private LogStream.Sink sink(Authorizer permissions) {
    return new LogStream.Sink() {
      @Override
      public boolean offer(String line) {
        return streamed.add(line);
      }

      @Override
      public ReadScope reader() {
        return ReadScope.of(permissions);
      }
    };
  }

  /// Logs every kind of text, and returns what a reader of these resources gets.
  private String streamedTo(boolean json, Access access, Resource... resources) {
    List<Rule> rules =
        Stream.of(resources).map(it -> new Rule(it, "", it.isNamed(), access)).toList();
    streamed.clear();
    try (var _ = log.subscribe(LogLevel.TRACE, json, sink(Authorizer.of(rules, false)))) {
      LOG.atWarn()
          .addKeyValue("check", "service:web")
          .addKeyValue("output", "<body>")
          .log("Check is now {}", "critical");
      LOG.atWarn().addKeyValue("check", "key:<probed>").addKeyValue("output", "<reply>").log("k");
      LOG.atWarn().addKeyValue("check", "key-check:1:<target>").log("of an unnamed key");
      LOG.atInfo().addKeyValue("key", "<key>").addKeyValue("count", 7).log("key is failing");
      LOG.atDebug().addKeyValue("url", "/v1/kv/<url>").addKeyValue("status", "200").log("request");
      LOG.atDebug().addKeyValue("output", "<handler>").log("watch handler output");
      LOG.atTrace().addKeyValue("never_seen_before", "<new>").log("a new line");
      LOG.info("built from " + List.of("<message>"));
      LOG.info("joined {}", List.of("<argument>"));
      LOG.error("bug", new IllegalStateException("<error>"));
    }
    return String.join("", streamed);
  }

  private static List<String> revealed(String lines) {
    return Pattern.compile("<(\\w+)>")
        .matcher(lines)
        .results()
        .map(it -> it.group(1))
        .distinct()
        .toList();
  }

  @Test
  void aReaderOfOnlyTheAgentGetsEveryLineWithoutData() {
    assertThat(streamedTo(true, Access.READ, Resource.AGENT))
        .doesNotContain("service:web", "body", "<", "stacktrace");
    assertThat(streamedTo(false, Access.READ, Resource.AGENT))
        .doesNotContain("<")
        .contains(
            "Check is now critical: check=[hidden] output=[hidden]\n",
            "key is failing: key=[hidden] count=7\n",
            "status=200",
            "joined [hidden]");
    assertThat(streamed).hasSize(10);
    assertThat(written()).contains("<body>", "<error>");
  }

  @Test
  void eachDetailNeedsThePermissionsForItsKind() {
    assertThat(revealed(streamedTo(false, Access.READ, Resource.KEY))).containsExactly("key");
    assertThat(revealed(streamedTo(false, Access.READ, Resource.NODE, Resource.SERVICE)))
        .containsExactly("body");
    assertThat(revealed(streamedTo(false, Access.READ, Resource.values())))
        .containsExactly("body", "probed", "reply", "target", "key", "url");
    assertThat(streamedTo(false, Access.WRITE, Resource.values())).doesNotContain("[hidden]");
  }

  private String written() {
    assertThat(log.flush()).isTrue();
    return out.toString(UTF_8);
  }
}
