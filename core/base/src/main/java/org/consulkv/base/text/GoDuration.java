package org.consulkv.base.text;

import java.time.Duration;
import java.util.Map;

/// Parses and formats durations in Go's notation, which Consul's API and configuration use:
/// `300ms`, `1m0.5s`, `24h0m0s`. The range is that of signed 64-bit nanoseconds.
public final class GoDuration {
  /// Describes the notation in error messages.
  public static final String SYNTAX =
      "a number with the unit ns, us, ms, s, m or h, such as 30s or 1m30s";

  private static final Map<String, Long> UNIT_NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "µs", 1_000L, // U+00B5, micro sign
          "μs", 1_000L, // U+03BC, Greek mu
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L);

  /// Longer texts are refused, because parsing copies the rest of the text for each unit.
  private static final int MAX_LENGTH = 1024;

  private GoDuration() {}

  /// A text that is no duration.
  public static final class FormatException extends IllegalArgumentException {
    private final String phrase;
    private final boolean aboutUnit;

    private FormatException(String phrase, boolean aboutUnit) {
      super(phrase + ": expected " + SYNTAX);
      this.phrase = phrase;
      this.aboutUnit = aboutUnit;
    }

    /// Go's message, without [#SYNTAX].
    public String phrase() {
      return phrase;
    }

    /// Whether a unit is missing or unknown.
    public boolean isAboutUnit() {
      return aboutUnit;
    }
  }

  /// @throws FormatException with the phrase of Go's message, such as `time: missing unit in
  ///   duration "10"`, and [#SYNTAX]
  public static Duration parse(String text) {
    String rest = text;
    boolean negative = rest.startsWith("-");
    if (negative || rest.startsWith("+")) {
      rest = rest.substring(1);
    }
    if (rest.equals("0")) {
      return Duration.ZERO;
    }
    if (rest.isEmpty() || rest.length() > MAX_LENGTH) {
      throw invalid(text);
    }
    long nanos = 0;
    while (!rest.isEmpty()) {
      int numberEnd = numberEnd(rest);
      String number = number(rest.substring(0, numberEnd), text);
      rest = rest.substring(numberEnd);
      int unitEnd = unitEnd(rest);
      if (unitEnd == 0) {
        throw badUnit("missing unit in", text);
      }
      String unit = rest.substring(0, unitEnd);
      Long unitNanos = UNIT_NANOS.get(unit);
      if (unitNanos == null) {
        throw badUnit("unknown unit " + Quoting.go(unit) + " in", text);
      }
      try {
        nanos = Math.addExact(nanos, nanos(number, unitNanos, negative ? -1 : 1));
      } catch (ArithmeticException _) {
        throw invalid(text);
      }
      rest = rest.substring(unitEnd);
    }
    return Duration.ofNanos(nanos);
  }

  public static String format(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    String sign = nanos < 0 ? "-" : "";
    long minutes = Math.abs(nanos / 60_000_000_000L);
    long size = Math.abs(nanos % 60_000_000_000L);
    if (minutes > 0) {
      String hours = minutes >= 60 ? minutes / 60 + "h" : "";
      return sign + hours + minutes % 60 + "m" + decimal(size, 1_000_000_000L) + "s";
    }
    if (size < 1_000) {
      return sign + size + "ns";
    }
    if (size < 1_000_000) {
      return sign + decimal(size, 1_000L) + "µs";
    }
    if (size < 1_000_000_000) {
      return sign + decimal(size, 1_000_000L) + "ms";
    }
    return sign + decimal(size, 1_000_000_000L) + "s";
  }

  private static String decimal(long nanos, long unitNanos) {
    var text = new StringBuilder().append(nanos / unitNanos);
    if (nanos % unitNanos != 0) {
      text.append('.');
    }
    for (long rest = nanos % unitNanos; rest != 0; rest = rest * 10 % unitNanos) {
      text.append(rest * 10 / unitNanos);
    }
    return text.toString();
  }

  private static int numberEnd(String text) {
    int at = 0;
    while (at < text.length() && (isDigit(text.charAt(at)) || text.charAt(at) == '.')) {
      at++;
    }
    return at;
  }

  private static int unitEnd(String text) {
    int at = 0;
    while (at < text.length() && !isDigit(text.charAt(at)) && text.charAt(at) != '.') {
      at++;
    }
    return at;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static String number(String digits, String text) {
    if (digits.isEmpty()
        || digits.equals(".")
        || digits.indexOf('.') != digits.lastIndexOf('.')
        || digits.length() > 64) {
      throw invalid(text);
    }
    return digits;
  }

  /// Rounds toward zero. Applies the sign to each part, because the minimum has no positive value.
  ///
  /// @throws ArithmeticException if the result overflows
  private static long nanos(String number, long unitNanos, long sign) {
    int point = number.contains(".") ? number.indexOf('.') : number.length();
    long whole = 0;
    for (int i = 0; i < point; i++) {
      whole = Math.addExact(Math.multiplyExact(whole, 10), sign * (number.charAt(i) - '0'));
    }
    long fraction = 0;
    for (int i = number.length() - 1; i > point; i--) {
      fraction = (fraction + (number.charAt(i) - '0') * unitNanos) / 10;
    }
    return Math.addExact(Math.multiplyExact(whole, unitNanos), sign * fraction);
  }

  private static FormatException invalid(String text) {
    return new FormatException("time: invalid duration " + Quoting.go(text), false);
  }

  private static FormatException badUnit(String problem, String text) {
    return new FormatException("time: " + problem + " duration " + Quoting.go(text), true);
  }
}
