package org.consulkv.spring;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.client.ConsulClient;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.util.StringUtils;

/// The settings of a client. Our properties override those of Spring Cloud Consul, which override
/// the environment variables. An empty value counts as absent.
///
/// Threading: immutable.
final class ClientSettings {
  /// The purpose of a client. Spring Cloud Consul has a token for each.
  enum Use {
    CONFIG("config.token"),
    DISCOVERY("discovery.token");

    /// The name of the derived token. Applications cannot set it.
    final String token;

    Use(String token) {
      this.token = token;
    }
  }

  private final List<URI> addresses;
  private final Optional<String> token;
  private final Optional<Path> tokenFile;
  private final Optional<String> datacenter;
  private final Optional<Duration> timeout;
  private final Optional<Path> stateDirectory;
  private final List<String> refusals;

  ClientSettings(StarterSettings settings, Use use) {
    Bindable<List<URI>> uris = Bindable.listOf(URI.class);
    Bindable<String> text = Bindable.of(String.class);
    addresses =
        settings
            .explicit("addresses", uris)
            .filter(list -> !list.isEmpty())
            .or(() -> settings.derived("addresses", uris))
            .orElse(List.of());
    token =
        settings
            .explicit("token", text)
            .filter(StringUtils::hasText)
            .or(() -> settings.derived(use.token, text));
    tokenFile = settings.get("token-file", text).filter(StringUtils::hasText).map(Path::of);
    datacenter = settings.get("datacenter", text);
    timeout = settings.get("timeout", Bindable.of(Duration.class));
    stateDirectory = settings.get("state-directory", text).map(Path::of);
    refusals = settings.translation().refusals();
  }

  boolean hasStateDirectory() {
    return stateDirectory.isPresent();
  }

  /// Returns a builder with these settings.
  ///
  /// @throws IllegalArgumentException if the client would lack a protection that is configured
  ConsulClient.Builder builder() {
    if (!refusals.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", refusals));
    }
    ConsulClient.Builder builder = ConsulClient.builderFromEnvironment();
    if (!addresses.isEmpty()) {
      builder.addresses(addresses);
    }
    tokenFile.ifPresentOrElse(builder::tokenFile, () -> token.ifPresent(builder::token));
    datacenter.ifPresent(builder::datacenter);
    timeout.ifPresent(builder::timeout);
    stateDirectory.ifPresent(builder::stateDirectory);
    return builder;
  }
}
