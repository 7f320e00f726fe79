package org.consulkv.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;

/// The effective properties `consul-kv.*`: those that the application sets, and otherwise what
/// [SpringCloudConsulProperties] derives. Names are relative to `consul-kv`.
///
/// Threading: immutable, but it reads the current values of the binder.
final class StarterSettings {
  private final Binder explicit;
  private final Translation translation;
  private final ConfigurationPropertySource derived;

  StarterSettings(Binder binder) {
    explicit = binder;
    translation = SpringCloudConsulProperties.translate(binder);
    derived = new MapConfigurationPropertySource(translation.defaults());
  }

  static StarterSettings of(Environment environment) {
    return new StarterSettings(Binder.get(environment));
  }

  /// Binds all effective properties. The bean of this type has only the explicit ones.
  static ConsulKvProperties properties(Environment environment) {
    List<ConfigurationPropertySource> sources = new ArrayList<>();
    ConfigurationPropertySources.get(environment).forEach(sources::add);
    sources.add(of(environment).derived);
    return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment))
        .bindOrCreate("consul-kv", ConsulKvProperties.class);
  }

  <T> Optional<T> get(String name, Bindable<T> type) {
    return explicit(name, type).or(() -> derived(name, type));
  }

  /// Returns a flag whose default is true.
  boolean isOn(String name) {
    return get(name, Bindable.of(Boolean.class)).orElse(true);
  }

  <T> Optional<T> explicit(String name, Bindable<T> type) {
    return Optional.ofNullable(explicit.bind("consul-kv." + name, type).orElse(null));
  }

  <T> Optional<T> derived(String name, Bindable<T> type) {
    return Optional.ofNullable(new Binder(derived).bind("consul-kv." + name, type).orElse(null));
  }

  Translation translation() {
    return translation;
  }
}
