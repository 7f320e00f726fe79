package org.consulkv.client;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
      Map.ofEntries(
          Map.entry(String.class, new ValueFormat("text", text -> text)),
          entry(Character.class, "one character", ValueFormat::character),
          entry(Byte.class, "an integer of 8 bits", Byte::valueOf),
          entry(Short.class, "an integer of 16 bits", Short::valueOf),
          entry(Integer.class, "an integer of 32 bits", Integer::valueOf),
          entry(Long.class, "an integer of 64 bits", Long::valueOf),
          entry(BigInteger.class, "an integer", BigInteger::new),
          entry(Float.class, "a number", Float::valueOf),
          entry(Double.class, "a number", Double::valueOf),
          entry(BigDecimal.class, "a number", BigDecimal::new),
          entry(Boolean.class, "true or false", text -> select(List.of(true, false), text)),
          entry(Duration.class, "a duration such as 1m30s", ValueFormat::duration),
          entry(Period.class, "a period such as P1M", Period::parse),
          entry(Instant.class, "a time such as 2030-01-31T12:00:00Z", Instant::parse),
          entry(OffsetDateTime.class, "a time with an offset", OffsetDateTime::parse),
          entry(ZonedDateTime.class, "a time with an offset", ZonedDateTime::parse),
          entry(LocalDateTime.class, "a time such as 2030-01-31T12:00", LocalDateTime::parse),
          entry(LocalDate.class, "a date such as 2030-01-31", LocalDate::parse),
          entry(LocalTime.class, "a time such as 12:00", LocalTime::parse),
          entry(ZoneId.class, "a time zone such as Europe/Paris", ZoneId::of),
          entry(Locale.class, "a language tag such as en-GB", ValueFormat::locale),
          entry(Currency.class, "a currency such as EUR", Currency::getInstance),
          entry(Charset.class, "a character set such as UTF-8", Charset::forName),
          entry(Pattern.class, "a regular expression", Pattern::compile),
          entry(UUID.class, "a UUID", UUID::fromString),
          entry(Path.class, "a path", Path::of),
          entry(URI.class, "a URI", URI::create));

  static Optional<ValueFormat> of(Class<?> type) {
    if (type.isEnum()) {
      List<?> constants = Stream.of(type.getEnumConstants()).toList();
      String expected = "one of " + constants.stream().map(ValueFormat::name).toList();
      return Optional.of(stripping(expected, text -> select(constants, text)));
    }
    return Optional.ofNullable(FORMATS.get(boxed(type)));
  }

  static Class<?> boxed(Class<?> type) {
    return MethodType.methodType(type).wrap().returnType();
  }

  /// Makes `maxItems`, `max-items` and `MAX_ITEMS` equal.
  static String normalize(String name) {
    return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  Object parse(String key, String text) {
    return parse(key, key, text);
  }

  /// @param path as in [InvalidSetting]
  /// @param subject names the text in an error
  @SuppressWarnings("UnusedException") // the cause quotes the value, which may be a secret
  Object parse(String path, String subject, String text) {
    try {
      return parser.apply(text);
    } catch (Exception _) { // a converter in Kotlin may throw a checked one
      throw new InvalidSetting(path, "the value of " + subject + " must be " + expected);
    }
  }

  private static Map.Entry<Class<?>, ValueFormat> entry(
      Class<?> type, String expected, Function<String, Object> parser) {
    return Map.entry(type, stripping(expected, parser));
  }

  static ValueFormat stripping(String expected, Function<String, Object> parser) {
    return new ValueFormat(expected, text -> parser.apply(text.strip()));
  }

  private static Character character(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("not one character");
    }
    return text.charAt(0);
  }

  private static Locale locale(String text) {
    return new Locale.Builder().setLanguageTag(text.replace('_', '-')).build();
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
