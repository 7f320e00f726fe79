package org.consulkv.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The folders of a [ConfigBinding], and your converters for their values. It is immutable.
///
/// No method blocks or contacts an agent.
///
/// ```java
/// record Shop(int maxItems, InetSocketAddress database) {}
///
/// ConfigSource source =
///     ConfigSource.of("config/all", "config/shop")
///         .withConverter(InetSocketAddress.class, host -> new InetSocketAddress(host, 5432));
/// ConfigBinding<Shop> shop = consul.kv().configuration(source, Shop.class);
/// ```
public final class ConfigSource {
  private final List<String> folders;
  private final Map<Class<?>, ValueFormat> converters;

  private ConfigSource(List<String> folders, Map<Class<?>, ValueFormat> converters) {
    this.folders = folders;
    this.converters = converters;
  }

  /// Treats each prefix as a folder. A later one overrides the values and lists of an earlier one;
  /// records and maps are merged.
  ///
  /// @throws IllegalArgumentException if there is no prefix
  public static ConfigSource of(String... prefixes) {
    if (prefixes.length == 0) {
      throw new IllegalArgumentException("a configuration needs at least one prefix");
    }
    return new ConfigSource(
        Stream.of(prefixes)
            .map(prefix -> prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/")
            .toList(),
        Map.of());
  }

  /// Returns a copy that converts the values of a type with your function, also if it is a record
  /// or has a built-in format.
  ///
  /// @param converter gets the text without white space around it, and throws if that is invalid
  public <T> ConfigSource withConverter(Class<T> type, Function<String, ? extends T> converter) {
    Map<Class<?>, ValueFormat> more = new HashMap<>(converters);
    more.put(
        ValueFormat.boxed(type),
        ValueFormat.stripping(
            "a valid " + type.getSimpleName(),
            text -> Objects.requireNonNull(converter.apply(text))));
    return new ConfigSource(folders, more);
  }

  List<String> folders() {
    return folders;
  }

  Optional<ValueFormat> format(Class<?> type) {
    return Optional.ofNullable(converters.get(ValueFormat.boxed(type)))
        .or(() -> ValueFormat.of(type));
  }
}
