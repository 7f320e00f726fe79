package org.consulkv.client;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the value of a key as a component of a record.
///
/// @param expected describes valid values in an error
record ValueFormat(String expected, Function<String, Object> parser) {
  private static final Pattern SEPARATORS = Pattern.compile("[-_.]");
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G([0-9]{1,19}(?:\\.[0-9]{1,19})?)(ns|us|µs|ms|s|m|h|d)");

  private static final Map<Class<?>, ValueFormat> FORMATS =
      Map.of(
          String.class, new ValueFormat("text", text -> text),
          Integer.class, stripping("an integer of 32 bits", Integer::valueOf),
          Long.class, stripping("an integer of 64 bits", Long::valueOf),
          Double.class, stripping("a number", Double::valueOf),
          Boolean.class, stripping("true or false", text -> select(List.of(true, false), text)),
          Duration.class, stripping("a duration such as 1m30s", ValueFormat::duration),
          URI.class, stripping("a URI", URI::create));

  static Optional<ValueFormat> of(Class<?> type) {
    if (type.isEnum()) {
      List<?> constants = Stream.of(type.getEnumConstants()).toList();
      String expected = "one of " + constants.stream().map(ValueFormat::name).toList();
      return Optional.of(stripping(expected, text -> select(constants, text)));
    }
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    return Optional.ofNullable(FORMATS.get(boxed));
  }

  /// Makes `maxItems`, `max-items` and `MAX_ITEMS` equal.
  static String normalize(String name) {
    return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  @SuppressWarnings("UnusedException") // the cause quotes the value, which may be a secret
  Object parse(String key, String text) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
      throw new IllegalArgumentException("the value of " + key + " must be " + expected);
    }
  }

  private static ValueFormat stripping(String expected, Function<String, Object> parser) {
    return new ValueFormat(expected, text -> parser.apply(text.strip()));
  }

  private static Object select(List<?> choices, String text) {
    List<?> similar =
        choices.stream().filter(choice -> normalize(name(choice)).equals(normalize(text))).toList();
    for (Object choice : similar) {
      if (similar.size() == 1 || name(choice).equals(text)) {
        return choice;
      }
    }
    throw new IllegalArgumentException("unknown name");
  }

  private static String name(Object choice) {
    return choice instanceof Enum<?> constant ? constant.name() : choice.toString();
  }

  /// The agent's parser is in a module that the client must not depend on.
  private static Duration duration(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    Matcher part = DURATION_PART.matcher(text);
    BigDecimal nanos = BigDecimal.ZERO;
    while (part.find()) {
      BigDecimal unit = BigDecimal.valueOf(unit(part.group(2)).toNanos(1));
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
      if (part.end() == text.length()) {
        return Duration.ofNanos(nanos.toBigInteger().longValueExact());
      }
    }
    return Duration.parse(text);
  }

  private static TimeUnit unit(String symbol) {
    return switch (symbol) {
      case "d" -> TimeUnit.DAYS;
      case "h" -> TimeUnit.HOURS;
      case "m" -> TimeUnit.MINUTES;
      case "s" -> TimeUnit.SECONDS;
      case "ms" -> TimeUnit.MILLISECONDS;
      case "ns" -> TimeUnit.NANOSECONDS;
      default -> TimeUnit.MICROSECONDS;
    };
  }
}
