package org.consulkv.telemetry.log;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consulkv.base.text.Quoting;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.net.Ascii;

/// One line of the log, in Consul's text and JSON layouts.
///
/// @param module the source of the message, as `agent.server`
/// @param details keys and values, in order
/// @param trace the stack trace of an unexpected error; otherwise empty
record LogLine(
    Instant time,
    LogLevel level,
    String module,
    String message,
    List<Map.Entry<String, String>> details,
    String trace) {

  private static final DateTimeFormatter TEXT_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXX", Locale.ROOT);
  private static final DateTimeFormatter JSON_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX", Locale.ROOT);

  LogLine {
    details = List.copyOf(details);
  }

  /// `2026-01-01T00:00:00.000Z [INFO] agent: message: key=value` and a line feed.
  String text(ZoneId zone) {
    StringBuilder out = new StringBuilder(160);
    TEXT_TIME.formatTo(time.atZone(zone), out);
    out.append(" [").append(level).append(level.name().length() < 5 ? "]  " : "] ");
    return appendBody(out);
  }

  /// The text without time and level.
  String body() {
    return appendBody(new StringBuilder(160));
  }

  private String appendBody(StringBuilder out) {
    out.append(module).append(": ").append(message);
    String separator = ": ";
    for (Map.Entry<String, String> detail : details) {
      out.append(separator).append(detail.getKey()).append('=').append(word(detail.getValue()));
      separator = " ";
    }
    return out.append('\n').append(trace).toString();
  }

  /// An object with `@level`, `@message`, `@module`, `@timestamp` and the details, and a line feed.
  String json(ZoneId zone) {
    StringBuilder out = new StringBuilder(240);
    out.append("{\"@level\":\"").append(Ascii.lower(level.name()));
    field(out.append('"'), "@message", message);
    field(out, "@module", module);
    field(out, "@timestamp", JSON_TIME.format(time.atZone(zone)));
    details.forEach(detail -> field(out, detail.getKey(), detail.getValue()));
    if (!trace.isEmpty()) {
      field(out, "stacktrace", trace);
    }
    return out.append("}\n").toString();
  }

  private static void field(StringBuilder out, String name, String value) {
    out.append(',').append(Quoting.json(name));
    out.append(':').append(Quoting.json(value));
  }

  /// Quotes a value unless it is a single word.
  private static String word(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c <= ' ' || c == '"' || c == '=' || c == 0x7f) {
        return Quoting.go(value);
      }
    }
    return value.isEmpty() ? "\"\"" : value;
  }
}
