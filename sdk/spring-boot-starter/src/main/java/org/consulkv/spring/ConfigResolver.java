package org.consulkv.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.spring.ConfigLayout.Format;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.PropertyPlaceholderHelper;
import org.springframework.util.StringUtils;

/// Resolves `consul-kv:` and `consul-kv:/folder;/other` in `spring.config.import`.
final class ConfigResolver implements ConfigDataLocationResolver<ConfigImport> {
  static final String PREFIX = "consul-kv:";

  @Override
  public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation at) {
    return at.hasPrefix(PREFIX);
  }

  /// Returns nothing, because the folders depend on the profiles, which are known only later.
  @Override
  public List<ConfigImport> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of();
  }

  @Override
  public List<ConfigImport> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    Binder binder = context.getBinder();
    var settings = new StarterSettings(binder);
    Format format = setting(binder, "format", Bindable.of(Format.class), Format.KEY_VALUE);
    String folders = location.getNonPrefixedValue(PREFIX);
    var layout =
        new ConfigLayout(
            folders.isEmpty() ? defaultContexts(binder) : listedContexts(folders),
            folders.isEmpty() ? profiles.getAccepted() : List.of(),
            text(binder, "profile-separator", ","),
            format,
            text(binder, "data-key", "data"),
            isInPlainFile(context));
    return List.of(
        new ConfigImport(
            layout,
            new ConfigDocuments(
                profiles.getAccepted(),
                platform(binder),
                text -> withoutPlaceholders(text, binder)),
            new ClientSettings(settings, ClientSettings.Use.CONFIG),
            settings.isOn("enabled") && settings.isOn("config.enabled"),
            !location.isOptional() && isOn(binder, "fail-fast"),
            isOn(binder, "watch.enabled")));
  }

  /// Spring Boot moves the profile-specific sources of an import to the front only if a file
  /// without a profile has the import. So that decides the order of Spring Cloud Consul's folders.
  private static boolean isInPlainFile(ConfigDataLocationResolverContext context) {
    return context.getParent() != null
        && !(context.getParent() instanceof StandardConfigDataResource file
            && file.getProfile() != null);
  }

  private static String withoutPlaceholders(String text, Binder binder) {
    return new PropertyPlaceholderHelper("${", "}", ":", '\\', true)
        .replacePlaceholders(
            text,
            name -> {
              char separator = name.contains(".") ? '.' : '_';
              return binder
                  .bind(ConfigurationPropertyName.adapt(name, separator), Bindable.of(String.class))
                  .orElse(null);
            });
  }

  private static CloudPlatform platform(Binder binder) {
    var environment = new StandardEnvironment();
    return Stream.concat(
            Stream.of(CloudPlatform.values()).filter(it -> it.isEnforced(binder)),
            Stream.of(CloudPlatform.values()).filter(it -> it.isDetected(environment)))
        .findFirst()
        .orElse(CloudPlatform.NONE);
  }

  private static List<String> defaultContexts(Binder binder) {
    String shared = text(binder, "default-context", "application");
    String application =
        binder.bind("spring.application.name", String.class).orElseGet(() -> shared);
    List<String> names =
        Stream.of(shared, text(binder, "name", application))
            .map(ConfigResolver::withoutSlashes)
            .filter(StringUtils::hasText)
            .distinct()
            .toList();
    List<String> single = List.of(text(binder, "prefix", "config"));
    List<String> contexts = new ArrayList<>();
    for (String prefix : setting(binder, "prefixes", Bindable.listOf(String.class), single)) {
      names.forEach(name -> contexts.add(withoutSlashes(withoutSlashes(prefix) + "/" + name)));
    }
    if (contexts.isEmpty()) {
      throw new IllegalArgumentException(
          "consul-kv.config.prefixes is empty: name a folder, or / for the root");
    }
    return List.copyOf(contexts);
  }

  private static List<String> listedContexts(String folders) {
    List<String> contexts =
        Stream.of(folders.split(";", -1)).map(ConfigResolver::withoutSlashes).toList();
    if (!folders.startsWith("/") || folders.startsWith("//") || contexts.contains("")) {
      throw new IllegalArgumentException(
          "invalid spring.config.import "
              + PREFIX
              + folders
              + ": write consul-kv: or consul-kv:/FOLDER;/FOLDER, and set the agent's address in"
              + " consul-kv.addresses");
    }
    return contexts;
  }

  private static String withoutSlashes(String folder) {
    return folder.replaceAll("^/+|/+$", "");
  }

  private static boolean isOn(Binder binder, String name) {
    return setting(binder, name, Bindable.of(Boolean.class), true);
  }

  private static String text(Binder binder, String name, String fallback) {
    return setting(binder, name, Bindable.of(String.class), fallback);
  }

  /// Returns our property, or else that of Spring Cloud Consul with the same name.
  private static <T> T setting(Binder binder, String name, Bindable<T> type, T fallback) {
    return new StarterSettings(binder).get("config." + name, type).orElse(fallback);
  }
}
