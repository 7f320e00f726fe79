package org.consulkv.spring;

import org.apache.commons.logging.Log;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ConsulException;
import org.consulkv.client.KvPrefixes;
import org.consulkv.client.KvSnapshot;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;

/// Reads the keys of an import before the application context exists. Its client ends here, so a
/// start that fails leaves nothing running. [ConfigRefresher] follows the changes.
final class ConfigLoader implements ConfigDataLoader<ConfigImport> {
  private final Log log;

  ConfigLoader(DeferredLogFactory logs) {
    log = logs.getLog(ConfigLoader.class);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, ConfigImport resource) {
    if (!resource.isEnabled) {
      return ConfigData.EMPTY;
    }
    var keys = new ImportedKeys(resource, read(resource));
    // As profile-specific sources, they also override files such as application-dev.yml.
    return new ConfigData(
        keys.sources(),
        ConfigData.Option.PROFILE_SPECIFIC,
        ConfigData.Option.IGNORE_IMPORTS,
        ConfigData.Option.IGNORE_PROFILES);
  }

  private @Nullable KvSnapshot read(ConfigImport resource) {
    try (ConsulClient client =
        resource.client.builder().onError(error -> log.warn(error.getMessage())).build()) {
      KvPrefixes prefixes = client.kv().prefixes(resource.layout.prefixes());
      KvSnapshot latest = prefixes.snapshot();
      KvSnapshot usable =
          latest.isSaved() ? prefixes.saved(ConfigRefresher.STARTED).orElse(latest) : latest;
      if (!usable.entries().equals(latest.entries())) {
        log.warn(
            "starting with an older configuration, that of the last successful start; the later"
                + " changes will be applied before the application is ready: import="
                + resource);
      }
      return usable;
    } catch (ConsulException e) {
      if (!resource.isRequired) {
        log.warn("starting without the configuration of " + resource + ": " + e.getMessage());
        return null;
      }
      String problem = "cannot read the configuration of " + resource + ": " + e.getMessage();
      throw new IllegalStateException(problem + ". " + advice(e, resource.client), e);
    }
  }

  private static String advice(ConsulException error, ClientSettings settings) {
    if (error.kind() == ConsulException.Kind.DENIED
        && !error.errorKind().equals("unverified-token")) {
      return "Set consul-kv.token or consul-kv.token-file to a token that may read these keys";
    }
    return "Start the agent, or check consul-kv.addresses and CONSUL_HTTP_ADDR. "
        + (settings.hasStateDirectory()
            ? "consul-kv.state-directory has no usable copy of these folders: it gets one when the"
                + " application runs with an agent. To start without the keys,"
            : "To start during an outage, set consul-kv.state-directory, or")
        + " import optional:consul-kv:";
  }
}
