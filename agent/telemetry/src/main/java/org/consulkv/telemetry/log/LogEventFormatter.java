package org.consulkv.telemetry.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.config.telemetry.LogLevel;
import org.slf4j.event.KeyValuePair;
import org.slf4j.helpers.MessageFormatter;

/// Converts Logback's events to log lines.
final class LogEventFormatter {
  private LogEventFormatter() {}

  /// @param modules the module of a class, by the start of the logger's name
  static LogLine line(ILoggingEvent event, Map<String, String> modules) {
    List<Map.Entry<String, String>> details = new ArrayList<>();
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    if (pairs != null) {
      pairs.forEach(pair -> details.add(Map.entry(pair.key, String.valueOf(pair.value))));
    }
    String trace = "";
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown != null) {
      String message = thrown.getMessage();
      details.add(
          Map.entry(
              "error", message == null || message.isEmpty() ? thrown.getClassName() : message));
      trace = event.getLevel() == Level.ERROR ? ThrowableProxyUtil.asString(thrown) : "";
    }
    return new LogLine(
        event.getInstant(),
        level(event.getLevel()),
        module(event.getLoggerName(), modules),
        event.getFormattedMessage(),
        details,
        trace);
  }

  /// Returns the line of an event without what the reader may not see.
  ///
  /// @param whole the result of [#line] for that event
  static LogLine visible(ILoggingEvent event, LogLine whole, LogVisibility reader) {
    List<KeyValuePair> pairs = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
    List<Map.Entry<String, String>> details = new ArrayList<>(whole.details());
    for (int i = 0; i < details.size(); i++) {
      if (i >= pairs.size() || !reader.shows(pairs.get(i), pairs)) {
        details.set(i, Map.entry(details.get(i).getKey(), LogVisibility.HIDDEN));
      }
    }
    return new LogLine(
        whole.time(), whole.level(), whole.module(), visibleMessage(event, reader), details, "");
  }

  private static String visibleMessage(ILoggingEvent event, LogVisibility reader) {
    if (!reader.shows(event.getMessage())) {
      return LogVisibility.HIDDEN;
    }
    Object[] arguments = event.getArgumentArray();
    return arguments == null
        ? event.getMessage()
        : MessageFormatter.basicArrayFormat(
            event.getMessage(),
            Stream.of(arguments).map(it -> reader.shows(it) ? it : LogVisibility.HIDDEN).toArray());
  }

  private static LogLevel level(Level level) {
    return switch (level.toInt()) {
      case Level.ERROR_INT -> LogLevel.ERROR;
      case Level.WARN_INT -> LogLevel.WARN;
      case Level.INFO_INT -> LogLevel.INFO;
      case Level.DEBUG_INT -> LogLevel.DEBUG;
      default -> LogLevel.TRACE;
    };
  }

  private static String module(String logger, Map<String, String> modules) {
    for (Map.Entry<String, String> module : modules.entrySet()) {
      if (logger.startsWith(module.getKey())) {
        return module.getValue();
      }
    }
    return logger.startsWith("org.consulkv.") ? "agent" : logger;
  }
}
