package org.consulkv.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/// The input and the result of the rules in [SpringCloudConsulProperties]. All properties are read
/// through Spring's binder, so every spelling and every property source counts.
///
/// A name that starts with a dot is relative to `spring.cloud.consul`. The names of our own
/// properties are relative to `consul-kv`.
///
/// Threading: confined to the thread that applies the rules, and unchanged afterwards.
final class Translation {
  private final Binder binder;
  private final Map<String, Object> defaults = new LinkedHashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();

  Translation(Binder binder) {
    this.binder = binder;
  }

  static String fullName(String name) {
    return name.startsWith(".") ? "spring.cloud.consul" + name : name;
  }

  <T> Optional<T> value(String name, Bindable<T> type) {
    return Optional.ofNullable(binder.bind(fullName(name), type).orElse(null));
  }

  /// Returns the first of these properties that is not blank.
  Optional<String> text(String... names) {
    return Stream.of(names)
        .flatMap(name -> value(name, Bindable.of(String.class)).stream())
        .filter(StringUtils::hasText)
        .findFirst();
  }

  Map<String, String> map(String name) {
    return value(name, Bindable.mapOf(String.class, String.class)).orElse(Map.of());
  }

  /// Whether the property is set to this value.
  boolean is(String name, boolean expected) {
    return value(name, Bindable.of(Boolean.class)).equals(Optional.of(expected));
  }

  /// Whether the property has a value, elements or entries.
  boolean isSet(String name) {
    return text(name, name + "[0]").isPresent()
        || (value(name, Bindable.of(String.class)).isEmpty() && !map(name).isEmpty());
  }

  /// Whether the application sets this property of ours, if only to an empty value.
  boolean isExplicit(String ours) {
    return value("consul-kv." + ours, Bindable.of(String.class)).isPresent();
  }

  /// Gives a property of ours a default, unless an earlier rule has.
  void set(String ours, Object value) {
    defaults.putIfAbsent("consul-kv." + ours, value);
  }

  void warn(String name, String advice) {
    warnings.add("consul-kv ignores " + fullName(name) + ": " + advice);
  }

  void refuse(String name, String advice) {
    refusals.add("consul-kv does not support " + fullName(name) + ": " + advice);
  }

  /// Returns the values for our properties, by their full names.
  Map<String, Object> defaults() {
    return Collections.unmodifiableMap(new HashMap<>(defaults));
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /// Returns the reasons why a client must not connect.
  List<String> refusals() {
    return List.copyOf(refusals);
  }
}
