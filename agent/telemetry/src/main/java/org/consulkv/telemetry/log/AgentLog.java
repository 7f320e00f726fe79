package org.consulkv.telemetry.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The agent's log: writes everything that is logged through SLF4J to standard output, a file,
/// syslog and live streams. Loggers are named after Consul's modules, as `agent.server`, or after
/// classes, which are shown as the module that they belong to.
///
/// A stream gets only what [LogVisibility] shows to its reader.
///
/// Threading: thread-safe. Logging never waits for an output: each has a queue and a thread.
public final class AgentLog implements LogControl, AutoCloseable {
  /// The module of a class, by the start of its name; the first match counts. Our other classes log
  /// as `agent`.
  private static final Map<String, String> MODULES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("org.apache.ratis", "agent.server.raft"),
              Map.entry("io.micrometer", "agent"),
              Map.entry("io.netty", "agent.http"),
              Map.entry("org.consulkv.consensus", "agent.server.raft"),
              Map.entry("org.consulkv.dns", "agent.dns"),
              Map.entry("org.consulkv.gossip", "agent.memberlist"),
              Map.entry("org.consulkv.http", "agent.http"),
              Map.entry("org.consulkv.rpc", "agent.server.raft"),
              Map.entry("org.consulkv.server", "agent.server"),
              Map.entry("org.consulkv.state", "agent.fsm")));

  /// Libraries whose messages below WARN rarely help operators.
  private static final List<String> LIBRARIES =
      List.of("org.apache.ratis", "io.netty", "io.micrometer");

  private static final int FLUSH_SECONDS = 5;

  private final LoggerContext context;
  private final List<LogQueue> queues = new ArrayList<>();
  private final boolean json;
  private final @Nullable LogFile file;
  private final @Nullable Syslog syslog;

  /// Not a `ZoneId`, which searches all jars for providers of zone rules (ADR 0261).
  private final TimeZone timeZone = TimeZone.getDefault();

  private final List<Stream> streams = new CopyOnWriteArrayList<>();
  private final Appender appender = new Appender();
  private volatile LogLevel level;

  private AgentLog(LogConfig config, PrintStream out, Clock clock, Path syslogSocket)
      throws IOException {
    this.context = (LoggerContext) LoggerFactory.getILoggerFactory();
    this.json = config.json();
    this.level = config.level();
    this.file = config.file().isEmpty() ? null : new LogFile(config, clock);
    this.syslog = config.syslog() ? new Syslog(syslogSocket, config.syslogFacilityNumber()) : null;
    LongFunction<String> report = lines -> droppedLines(lines, clock);
    queues.add(
        new LogQueue(
            line -> {
              out.print(line);
              out.flush();
            },
            report));
    if (file != null) {
      queues.add(new LogQueue(file::write, report));
    }
  }

  private String droppedLines(long count, Clock clock) {
    var line =
        new LogLine(
            clock.now(),
            LogLevel.WARN,
            "agent",
            "dropped log lines because the output was too slow or failed",
            List.of(Map.entry("lines", Long.toString(count))),
            "");
    return new FormattedLine(line).in(json);
  }

  /// Starts the log and sends all log messages of this process to it.
  ///
  /// @throws IOException if the log file cannot be written
  public static AgentLog start(LogConfig config, PrintStream out, Clock clock) throws IOException {
    return start(config, out, clock, Syslog.SOCKET);
  }

  static AgentLog start(LogConfig config, PrintStream out, Clock clock, Path syslogSocket)
      throws IOException {
    AgentLog log = new AgentLog(config, out, clock, syslogSocket);
    log.appender.setContext(log.context);
    log.appender.start();
    root(log.context).addAppender(log.appender);
    log.applyLevels();
    return log;
  }

  @Override
  public void setLevel(LogLevel newLevel) {
    level = newLevel;
    applyLevels();
  }

  @Override
  public Subscription subscribe(LogLevel minLevel, boolean asJson, Sink sink) {
    Stream stream = new Stream(minLevel, asJson, sink);
    streams.add(stream);
    applyLevels();
    return () -> {
      if (streams.remove(stream)) {
        applyLevels();
      }
    };
  }

  /// Waits until the queued lines are written; returns false if that takes too long.
  boolean flush() {
    return CompletableFuture.allOf(
            queues.stream().map(LogQueue::flushed).toArray(CompletableFuture[]::new))
        .thenApply(_ -> true)
        .completeOnTimeout(false, FLUSH_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /// Stops logging, writes the queued lines and closes the file.
  @Override
  public void close() throws IOException {
    root(context).setLevel(Level.OFF);
    root(context).detachAppender(appender);
    appender.stop();
    boolean flushed = flush();
    if (syslog != null) {
      syslog.close();
    }
    if (flushed && file != null) {
      file.close();
    }
  }

  private static Logger root(LoggerContext context) {
    return context.getLogger(Logger.ROOT_LOGGER_NAME);
  }

  private synchronized void applyLevels() {
    LogLevel lowest = level;
    for (Stream stream : streams) {
      lowest = stream.level.compareTo(lowest) < 0 ? stream.level : lowest;
    }
    Level libraries =
        lowest == LogLevel.TRACE || lowest == LogLevel.ERROR ? logback(lowest) : Level.WARN;
    LIBRARIES.forEach(name -> context.getLogger(name).setLevel(libraries));
    // Last, so that libraries that are starting on other threads never inherit this level.
    root(context).setLevel(logback(lowest));
  }

  private static Level logback(LogLevel level) {
    return Level.valueOf(level.name());
  }

  /// A live stream of log lines.
  private record Stream(LogLevel level, boolean json, Sink sink) {}

  /// One line, formatted once for all outputs.
  private final class FormattedLine {
    final LogLine line;
    private String text = "";
    private String object = "";

    FormattedLine(LogLine line) {
      this.line = line;
    }

    ZoneOffset zone() {
      return ZoneOffset.ofTotalSeconds(timeZone.getOffset(line.time().toEpochMilli()) / 1000);
    }

    String in(boolean asJson) {
      ZoneOffset zone = zone();
      if (asJson) {
        object = object.isEmpty() ? line.json(zone) : object;
        return object;
      }
      text = text.isEmpty() ? line.text(zone) : text;
      return text;
    }
  }

  private final class Appender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
      FormattedLine formatted = new FormattedLine(LogEventFormatter.line(event, MODULES));
      if (formatted.line.level().compareTo(level) >= 0) {
        write(formatted.in(json));
        if (syslog != null) {
          LogLine line = formatted.line;
          String text = json ? formatted.in(true) : line.body();
          syslog.write(line.level(), line.time().atOffset(formatted.zone()), text);
        }
      }
      for (Stream stream : streams) {
        if (formatted.line.level().compareTo(stream.level) >= 0) {
          var reader = new LogVisibility(stream.sink.reader());
          FormattedLine visible =
              reader.showsAll()
                  ? formatted
                  : new FormattedLine(LogEventFormatter.visible(event, formatted.line, reader));
          stream.sink.offer(visible.in(stream.json));
        }
      }
    }

    /// The lock gives all outputs the same order.
    private synchronized void write(String text) {
      queues.forEach(queue -> queue.add(text));
    }
  }
}
