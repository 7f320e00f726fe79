package org.consulkv.junit;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import org.consulkv.client.ConsulException;

/// Keeps the last lines that the agents and the clients of a test have logged.
///
/// Threading: thread-safe; guarded by its own lock.
final class TestLog {
  private static final int MAX_LINES = 200;
  private static final int MAX_LINE_LENGTH = 1000;

  /// So that one stack trace does not displace all other entries.
  private static final int MAX_LINES_OF_ENTRY = 30;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS ", Locale.ROOT);

  private final Deque<String> lines = new ArrayDeque<>();
  private long dropped;

  synchronized void add(String entry) {
    String timed = TIME.format(LocalTime.now(ZoneId.systemDefault())) + entry;
    for (String line : timed.lines().limit(MAX_LINES_OF_ENTRY).toList()) {
      String text =
          line.length() > MAX_LINE_LENGTH ? line.substring(0, MAX_LINE_LENGTH) + "..." : line;
      lines.add(text.replaceAll("[\\p{Cc}&&[^\t]]", "?"));
      if (lines.size() > MAX_LINES) {
        lines.remove();
        dropped++;
      }
    }
  }

  /// Adds an error of a client's background work.
  void addError(RuntimeException error) {
    var text = new StringWriter();
    if (error instanceof ConsulException) {
      text.write(String.valueOf(error.getMessage()));
    } else {
      error.printStackTrace(new PrintWriter(text));
    }
    add("[WARN] org.consulkv.client: " + text);
  }

  synchronized void clear() {
    lines.clear();
    dropped = 0;
  }

  /// Prints the lines to standard error, where build tools add them to the test's report, and
  /// removes them.
  synchronized void print(String failed) {
    if (!lines.isEmpty()) {
      String omitted = dropped == 0 ? "" : " (" + dropped + " earlier lines omitted)";
      System.err.println("consul-kv log of " + failed + omitted + ":\n" + String.join("\n", lines));
    }
    clear();
  }
}
