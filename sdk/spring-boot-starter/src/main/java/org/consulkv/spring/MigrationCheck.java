package org.consulkv.spring;

import static org.consulkv.spring.StarterLog.warn;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/// Reports the settings of Spring Cloud Consul that have no effect. It runs before beans are
/// created, because one that lacks its keys would fail with a less helpful message.
record MigrationCheck(Environment environment, ResourceLoader resources)
    implements BeanFactoryPostProcessor {
  private static final String PREFIX = "spring.cloud.consul";
  private static final String ADD_IMPORT =
      "Add spring.config.import=consul-kv: to application.properties or application.yml, or set"
          + " consul-kv.config.enabled=false if the application has no keys";

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    StarterSettings settings = StarterSettings.of(environment);
    settings.translation().warnings().forEach(StarterLog::warn);
    List<String> present = consulNames(ConfigurationPropertySources.get(environment));
    List<String> known =
        SpringCloudConsulProperties.names().stream().map(MigrationCheck::letters).toList();
    present.stream()
        .filter(name -> !isKnown(name, known))
        .forEach(
            name -> warn("consul-kv ignores " + name + ": it is unknown. Correct or remove it"));
    if (!SpringCloudConsulProperties.hasConfigLibrary()) {
      checkImport(settings, present);
    }
  }

  /// Spring Cloud Consul also reads keys without an import, if there is a bootstrap context.
  private void checkImport(StarterSettings settings, List<String> present) {
    List<String> imports = imports();
    boolean lacksImport =
        settings.isOn("config.enabled")
            && imports.stream().noneMatch(location -> location.startsWith(ConfigResolver.PREFIX));
    List<String> configNames =
        present.stream().filter(name -> name.startsWith(PREFIX + ".config.")).toList();
    for (Resource file : bootstrapFiles()) {
      Iterable<ConfigurationPropertySource> content = ConfigurationPropertySources.from(load(file));
      List<String> names = consulNames(content);
      var binder = new Binder(content, new PropertySourcesPlaceholdersResolver(environment));
      if (lacksImport && !disablesConfig(binder)) {
        String problem = "consul-kv reads no keys for " + file.getFilename() + ". " + ADD_IMPORT;
        if (!names.isEmpty() || !configNames.isEmpty()) {
          throw new IllegalStateException(
              problem + ". Move the properties of " + file.getFilename() + " there too");
        }
        warn(problem);
      }
      List<String> unread = names.stream().filter(name -> !present.contains(name)).toList();
      if (!unread.isEmpty()) {
        warn(
            "consul-kv ignores "
                + String.join(", ", unread)
                + " in "
                + file.getFilename()
                + ": move them to application.properties or application.yml");
      }
    }
    if (imports.stream().anyMatch(location -> location.startsWith("consul:"))) {
      warn("consul-kv ignores spring.config.import=consul:. Replace consul: with consul-kv:");
    } else if (lacksImport) {
      configNames.stream()
          .filter(name -> !letters(name).endsWith("acltoken")) // also a default for discovery
          .forEach(name -> warn("consul-kv ignores " + name + " without an import. " + ADD_IMPORT));
    }
  }

  private static boolean disablesConfig(Binder file) {
    return Stream.of(PREFIX, PREFIX + ".config", "consul-kv", "consul-kv.config")
        .anyMatch(part -> !file.bind(part + ".enabled", Boolean.class).orElseGet(() -> true));
  }

  /// Returns the imports of all property sources, without `optional:`.
  private List<String> imports() {
    var placeholders = new PropertySourcesPlaceholdersResolver(environment);
    return stream(ConfigurationPropertySources.get(environment))
        .flatMap(source ->
            new Binder(List.of(source), placeholders)
                    .bind("spring.config.import", Bindable.listOf(String.class))
                    .orElseGet(List::of)
                    .stream())
        .map(location -> location.strip().replaceFirst("^optional:", ""))
        .toList();
  }

  private List<Resource> bootstrapFiles() {
    String base = environment.getProperty("spring.cloud.bootstrap.name", "bootstrap");
    List<String> names = new ArrayList<>(List.of(base));
    Stream.of(environment.getActiveProfiles()).forEach(profile -> names.add(base + "-" + profile));
    List<String> locations =
        new ArrayList<>(List.of("classpath:/", "classpath:/config/", "file:./", "file:./config/"));
    for (String property : List.of("location", "additional-location")) {
      Binder.get(environment)
          .bind("spring.cloud.bootstrap." + property, Bindable.listOf(String.class))
          .ifBound(locations::addAll);
    }
    return locations.stream()
        .map(location -> location.replaceFirst("^optional:", ""))
        .map(location -> location.contains(":") ? location : "file:" + location)
        .flatMap(location ->
            location.endsWith("/")
                ? names.stream()
                    .flatMap(name ->
                        Stream.of(".properties", ".yml", ".yaml")
                            .map(extension -> location + name + extension))
                : Stream.of(location))
        .map(resources::getResource)
        .filter(Resource::isReadable)
        .toList();
  }

  private static List<PropertySource<?>> load(Resource file) {
    PropertySourceLoader loader =
        String.valueOf(file.getFilename()).endsWith(".properties")
            ? new PropertiesPropertySourceLoader()
            : new YamlPropertySourceLoader();
    try {
      return loader.load(file.getDescription(), file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file.getDescription(), e);
    }
  }

  private static List<String> consulNames(Iterable<ConfigurationPropertySource> sources) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(PREFIX);
    return stream(sources)
        .flatMap(source ->
            source instanceof IterableConfigurationPropertySource listed
                ? listed.stream()
                : Stream.empty())
        .filter(prefix::isAncestorOf)
        .map(ConfigurationPropertyName::toString)
        .distinct()
        .toList();
  }

  /// Whether the name, or that of the list or map that contains it, is in the table.
  private static boolean isKnown(String name, List<String> known) {
    for (var part = ConfigurationPropertyName.adapt(name, '.');
        !part.isEmpty();
        part = part.getParent()) {
      if (known.contains(letters(part.toString()))) {
        return true;
      }
    }
    return false;
  }

  /// An environment variable does not distinguish dots from hyphens.
  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }

  private static <T> Stream<T> stream(Iterable<T> elements) {
    return StreamSupport.stream(elements.spliterator(), false);
  }
}
