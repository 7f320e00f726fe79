package org.consulkv.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.SourceSettings;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `auto_reload_config`: reloads after files have changed and then stayed the same for one
/// interval, so that a certificate and its key are read together. Polls, because notifications miss
/// network file systems and the replaced symbolic links of Kubernetes volumes.
///
/// Threading: thread-safe; the object's lock guards its state, and is held during a reload.
final class AutoReload implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final SourceSettings sources;
  private final Timers timers;
  private final Executor blocking;
  private boolean enabled;

  /// The versions of the files at the last reload, and at the last check.
  private Map<String, String> applied;

  private Map<String, String> seen;

  /// Notes the versions of the files, so that changes during the agent's start are not missed.
  AutoReload(LoadedConfig loaded, Timers timers, Executor blocking) {
    this.timers = timers;
    this.blocking = blocking;
    sources = loaded.sources();
    enabled = loaded.config().process().autoReload();
    applied = enabled ? versions(loaded.config()) : Map.of();
    seen = applied;
  }

  /// Does nothing without `auto_reload_config`.
  synchronized void start(Supplier<AgentConfig> config, Runnable reload) {
    if (enabled) {
      var _ = timers.after(INTERVAL, () -> blocking.execute(() -> check(config, reload)));
    }
  }

  private synchronized void check(Supplier<AgentConfig> config, Runnable reload) {
    if (!enabled) {
      return;
    }
    Map<String, String> previous = seen;
    try {
      seen = versions(config.get());
      if (seen.equals(previous) && !seen.equals(applied)) {
        applied = seen;
        LOG.info("reloading the configuration because a file has changed");
        reload.run();
      }
    } catch (AgentException e) {
      LOG.warn("keeping the configuration until a file changes again"); // the reload logged why
    } finally {
      start(config, reload);
    }
  }

  private Map<String, String> versions(AgentConfig config) {
    Map<String, String> versions = new HashMap<>();
    try {
      sources.files().forEach(file -> add(file, versions));
    } catch (ConfigException e) {
      versions.put("", String.valueOf(e.getMessage()));
    }
    Stream.concat(
            Stream.of(config.https(), config.rpcTls().certificates()).flatMap(AutoReload::files),
            config.watches().stream().map(watch -> watch.tokenFile()))
        .filter(name -> !name.isEmpty())
        .forEach(name -> add(Path.of(name), versions));
    return versions;
  }

  private static Stream<String> files(TlsConfig tls) {
    return Stream.of(tls.certFile(), tls.keyFile(), tls.caFile(), tls.caPath());
  }

  /// Adds a file, or the files of a directory. An error counts as a version, too.
  private static void add(Path path, Map<String, String> versions) {
    try (Stream<Path> files = Files.isDirectory(path) ? Files.list(path) : Stream.of(path)) {
      for (Path file : files.toList()) {
        var found = Files.readAttributes(file, BasicFileAttributes.class);
        String key = String.valueOf(found.fileKey());
        versions.put(
            file.toString(), List.of(key, found.size(), found.lastModifiedTime()).toString());
      }
    } catch (IOException | UncheckedIOException e) {
      versions.put(path.toString(), e.toString());
    }
  }

  /// Waits for a reload in progress, and starts no further one.
  @Override
  public synchronized void close() {
    enabled = false;
  }
}
