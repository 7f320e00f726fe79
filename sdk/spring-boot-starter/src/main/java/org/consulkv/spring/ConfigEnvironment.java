package org.consulkv.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ReflectionUtils;

/// Changes the keys in the environment of a running application.
///
/// A change is prepared in a copy of the environment, which gets what a start would add to the
/// keys: the plain texts of `{cipher}` values, and Jasypt's wrappers. That copy can be tried, and
/// then installed.
///
/// Threading: the caller serializes changes. Any thread may read the environment meanwhile.
final class ConfigEnvironment {
  private static final String DECRYPTED = AbstractEnvironmentDecrypt.DECRYPTED_PROPERTY_SOURCE_NAME;
  private static final String JASYPT = "encryptablePropertySourceConverter";

  private final ConfigurableApplicationContext context;
  private final MutablePropertySources sources;

  ConfigEnvironment(ConfigurableApplicationContext context) {
    this.context = context;
    sources = context.getEnvironment().getPropertySources();
  }

  /// Returns the keys of each import, from the highest precedence to the lowest.
  List<ImportedKeys> imports() {
    return sources.stream().flatMap(source -> ImportedKeys.of(source).stream()).toList();
  }

  /// Returns a copy of the environment, which later changes leave as it is.
  ConfigurableEnvironment copy() {
    return environmentOf(sources.stream().toList());
  }

  /// Returns a copy of the environment in which these keys replace those of their imports.
  ///
  /// @throws IllegalArgumentException if a value cannot be decrypted
  ConfigurableEnvironment with(List<ImportedKeys> state) {
    List<PropertySource<?>> next = new ArrayList<>();
    for (PropertySource<?> source : sources) {
      Optional<ImportedKeys> replacement =
          state.stream().filter(it -> it.resource.toString().equals(source.getName())).findFirst();
      if (replacement.isPresent()) {
        int position = next.size();
        replacement.get().sources().forEach(it -> next.add(position, withJasypt(it)));
      } else if (!isReplaced(source, state)) {
        next.add(source);
      }
    }
    ConfigurableEnvironment copy = environmentOf(next);
    if (sources.contains(DECRYPTED) || state.stream().anyMatch(ConfigEnvironment::hasCipher)) {
      decrypt(copy);
    }
    return copy;
  }

  /// Gives the application the result of [#with], at one instant for all its properties.
  ///
  /// Spring can only change one source at a time, and a lookup between two such steps would see
  /// part of a transaction. So a cover lies on top of all sources meanwhile, and answers for the
  /// whole environment. It has the old state while the old sources are removed, and the new state
  /// while the new ones are added. Replacing the cover is the only step that changes a value.
  void install(ConfigurableEnvironment next, List<ImportedKeys> state) {
    sources.addFirst(new Cover(copy()));
    try {
      sources.stream()
          .filter(it -> isReplaced(it, state))
          .forEach(it -> sources.remove(it.getName()));
      sources.replace(Cover.NAME, new Cover(next));
      String above = Cover.NAME;
      for (PropertySource<?> source : next.getPropertySources()) {
        if (isReplaced(source, state)) {
          sources.addAfter(above, source);
        } else if (ImportedKeys.of(source).filter(state::contains).isPresent()) {
          sources.replace(source.getName(), source);
        }
        above = sources.contains(source.getName()) ? source.getName() : above;
      }
    } finally {
      sources.remove(Cover.NAME);
    }
  }

  private static boolean isReplaced(PropertySource<?> source, List<ImportedKeys> state) {
    return source.getName().equals(DECRYPTED) || state.stream().anyMatch(it -> it.hasLayer(source));
  }

  private ConfigurableEnvironment environmentOf(List<PropertySource<?>> list) {
    ConfigurableEnvironment copy = new AbstractEnvironment() {};
    list.stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .forEach(copy.getPropertySources()::addLast);
    ConfigurationPropertySources.attach(copy);
    copy.setConversionService(context.getEnvironment().getConversionService());
    return copy;
  }

  private static boolean hasCipher(ImportedKeys keys) {
    return keys.entries().stream()
        .anyMatch(it -> it.text().contains(AbstractEnvironmentDecrypt.ENCRYPTED_PROPERTY_PREFIX));
  }

  /// Spring Cloud has a second mechanism for applications with a bootstrap context.
  private void decrypt(ConfigurableEnvironment copy) {
    try (var scratch = new GenericApplicationContext()) {
      new DecryptEnvironmentPostProcessor().postProcessEnvironment(copy, new SpringApplication());
      scratch.setEnvironment(copy);
      context
          .getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
          .ifUnique(initializer -> initializer.initialize(scratch));
    } catch (IllegalStateException e) {
      throw new IllegalArgumentException("cannot decrypt a {cipher} value: " + e.getMessage(), e);
    }
  }

  /// Jasypt would wrap a new source only after it has been tried and installed.
  private PropertySource<?> withJasypt(PropertySource<?> source) {
    if (!context.containsBean(JASYPT)) {
      return source;
    }
    Object converter = context.getBean(JASYPT);
    Method wrap =
        ReflectionUtils.findMethod(converter.getClass(), "makeEncryptable", PropertySource.class);
    return wrap != null
            && ReflectionUtils.invokeMethod(wrap, converter, source)
                instanceof PropertySource<?> wrapper
        ? wrapper
        : source;
  }

  /// Spring's binder looks into a source that is an environment, and finds its layers.
  private static final class Cover extends PropertySource<ConfigurableEnvironment> {
    static final String NAME = "consul-kv refresh";

    Cover(ConfigurableEnvironment environment) {
      super(NAME, environment);
    }

    @Override
    public @Nullable Object getProperty(String name) {
      return source.getPropertySources().stream()
          .map(layer -> layer.getProperty(name))
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }
  }
}
