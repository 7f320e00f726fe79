package org.consulkv.node.outage;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.file.FileErrors;
import org.consulkv.config.AgentConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.acl.RemoteTokens;
import org.consulkv.node.lifecycle.AgentDependencies;
import org.consulkv.node.lifecycle.DataDirectory;
import org.consulkv.node.local.LocalState;
import org.consulkv.node.metrics.CounterMetric;
import org.consulkv.node.metrics.GaugeMetric;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.router.Cluster;
import org.consulkv.node.view.LastKnownPolicy;
import org.consulkv.node.view.Views;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles the last known answers of a client agent, and saves them in the background.
///
/// Threading: thread-safe.
public final class LastKnown implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.last_known");

  /// Even after a crash, the file has what was asked a minute earlier.
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);

  /// A disk that hangs must not keep the agent from stopping.
  private static final int LAST_SAVE_SECONDS = 5;

  private final LocalInstances local;
  private final OutageLog log;
  private final LastAnswers answers;
  private final Optional<SavedAnswers> saved;
  private final PeriodicTask saving;

  private LastKnown(
      AgentConfig config,
      AgentDependencies dependencies,
      Cluster cluster,
      Views views,
      LocalState state,
      Metrics metrics) {
    Clock clock = dependencies.clock();
    local = new LocalInstances(state, config.node().datacenter());
    log = new OutageLog(metrics.counter(CounterMetric.LAST_KNOWN_ANSWERS));
    var tokens = new TokenLifetimes(secret -> RemoteTokens.lifeLeft(cluster, secret), clock::nanos);
    answers =
        new LastAnswers(
            maxAge(config),
            tokens,
            views::timeline,
            HeapShare.LAST_ANSWERS::bytes,
            clock,
            dependencies.timers(),
            log::served);
    views.correctLastKnownBy(new LocalOverlay(local, log::served));
    metrics.gauge(GaugeMetric.LAST_KNOWN_ENTRIES, answers::size);
    saved =
        file(dependencies)
            .map(file ->
                new SavedAnswers(
                    file,
                    config.node().datacenter(),
                    dependencies.identity().nodeId(),
                    config.lastKnown().keyPrefixes(),
                    tokens,
                    answers,
                    views,
                    clock));
    saving =
        PeriodicTask.every(
                "last_known",
                dependencies.timers(),
                SAVE_INTERVAL,
                () -> {
                  log.checkEnd(cluster.router().serversInReach());
                  save();
                })
            .on(Thread::startVirtualThread);
  }

  /// Restores the saved answers. If this agent keeps none, deletes those of an earlier run.
  ///
  /// @return empty for a server, and without `last_known.enabled`
  public static Optional<LastKnown> start(
      AgentConfig config,
      AgentDependencies dependencies,
      Cluster cluster,
      Optional<Views> views,
      LocalState state,
      Metrics metrics) {
    if (views.isEmpty() || !config.lastKnown().enabled()) {
      file(dependencies).ifPresent(LastKnown::delete);
      return Optional.empty();
    }
    var started = new LastKnown(config, dependencies, cluster, views.get(), state, metrics);
    started.saved.ifPresent(SavedAnswers::restore);
    started.saving.startAfter(SAVE_INTERVAL);
    return Optional.of(started);
  }

  private static Duration maxAge(AgentConfig config) {
    var policy = LastKnownPolicy.of(config.lastKnown().maxAge(), config.acl());
    return Collections.min(List.of(policy.maxAge(), policy.maxAuthorizedAge()));
  }

  private static Optional<LastKnownFile> file(AgentDependencies dependencies) {
    return dependencies.identity().directory().map(DataDirectory::path).map(LastKnownFile::new);
  }

  private static void delete(LastKnownFile file) {
    try {
      file.delete();
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file.path())
          .addKeyValue("error", FileErrors.describe(e))
          .log("failed to delete the saved last known answers");
    }
  }

  /// The answers to reads that have no view.
  public LastAnswers answers() {
    return answers;
  }

  public LocalInstances local() {
    return local;
  }

  private void save() {
    try {
      if (saved.isPresent()) {
        saved.get().save();
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("error", FileErrors.describe(e))
          .log("failed to save the last known answers");
    }
  }

  /// Saves the answers once more.
  @Override
  public void close() {
    saving.close();
    if (saved.isPresent()) {
      CompletableFuture.runAsync(AsyncErrors.reporting(this::save), Thread::startVirtualThread)
          .completeOnTimeout(null, LAST_SAVE_SECONDS, TimeUnit.SECONDS)
          .join();
    }
  }
}
