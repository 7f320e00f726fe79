package org.consulkv.registry.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.time.Durations;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.registry.local.SavedJson.Heartbeat;
import org.consulkv.registry.local.SavedJson.RestartState;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries the statuses of checks over a restart of the agent, so that it unlists no living
/// instance (ADR 0910). A check otherwise starts as critical.
///
/// - **After a graceful restart,** a check resumes with the result that the former process saved as
///   it stopped, if that is at most [AgentRestarts#LIMIT] old.
/// - **After a crash or a stop,** it resumes with its status in the catalog, but only if the node
///   was listed all the time. That is so if `serfHealth` is passing, with the ModifyIndex that the
///   former process saw last. The machine must not have rebooted either, which goes unnoticed on a
///   single server.
///
/// A TTL check that resumes gets one more TTL, from when the agent serves. Any other runs as soon
/// as it has also reached the servers, because its target may depend on that, as through a name in
/// DNS.
///
/// **A status is carried over only once,** or an agent that keeps restarting would list a dead
/// instance for ever. A saved result keeps its expiry until the check has a new one. The file is
/// deleted at the start, and then names the resumed checks that still have no result.
///
/// Threading: thread-safe; guarded by its own lock. Files and [Registrations] are used only by
/// callers that may block, and on the executor.
public final class CheckResumption implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final String FILE = "restart-state";

  /// Between the first probes, so that an agent with many checks does not run all together.
  private static final Duration PROBE_SPACING = Duration.ofMillis(5);

  /// The longest wait of resumed checks for the agent to reach its servers.
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Duration AWAITING_PERIOD = Duration.ofSeconds(1);

  private final LocalState state;
  private final Registrations registrations;
  private final @Nullable Path file;
  private final Clock clock;
  private final Executor blockingExecutor;
  private final PeriodicTask saving;
  private final RestartState former;

  /// The checks that this process has started with, until the first view of the catalog. Aliases
  /// come last, so that they see their targets resumed.
  private List<CheckDefinition> restored;

  private final List<CheckDefinition> resumed = new ArrayList<>();

  /// Those that wait for [#runPaused].
  private final List<CheckDefinition> paused = new ArrayList<>();

  private final CompletableFuture<Void> serving = new CompletableFuture<>();
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final String bootId;
  private boolean mayRun;
  private RestartState saved = RestartState.NONE;

  /// The ModifyIndex of `serfHealth` as last seen; 0 unless it is passing.
  private volatile long listedIndex;

  /// Reads and deletes the state of the former process, and resumes with its saved results. Call it
  /// after [Registrations#restore], and before anti-entropy starts. Blocks.
  ///
  /// @param directory the data directory; empty to carry nothing over
  public CheckResumption(
      LocalState state,
      Registrations registrations,
      Optional<Path> directory,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    this.state = state;
    this.registrations = registrations;
    this.clock = clock;
    this.blockingExecutor = blockingExecutor;
    file = directory.map(path -> path.resolve(FILE)).orElse(null);
    bootId = file == null ? "" : bootId();
    former = file == null ? RestartState.NONE : take(file);
    restored =
        state.checks().stream()
            .map(LocalCheck::definition)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparing(CheckDefinition::isAlias))
            .toList();
    Map<FoldedName, Heartbeat> results = savedResults();
    for (CheckDefinition check : restored) {
      Heartbeat result = results.get(FoldedName.of(check.id()));
      if (result != null) {
        // The file of the last heartbeat may lack those of the last moment.
        resume(check, result.status(), result.output(), /* overrides= */ check.ttl().isPositive());
      }
    }
    saving =
        new PeriodicTask("check_resumption", timers, Backoff.DEFAULT, _ -> saveIndex())
            .on(blockingExecutor);
    saving.startAfter(PeriodicTask.UNTIL_WOKEN);
    CompletableFuture<Void> ready = CompletableFuture.allOf(serving, connected);
    timers.after(MAX_PAUSE, () -> ready.complete(null));
    AsyncErrors.report(ready.thenRunAsync(this::runPaused, blockingExecutor));
  }

  /// Empty on other systems than Linux.
  private static String bootId() {
    try {
      return Files.readString(BOOT_ID).strip();
    } catch (IOException _) {
      return "";
    }
  }

  /// Call it when the agent's HTTP and DNS ports are open.
  public void agentServes() {
    // No heartbeat could arrive until now, so the time of the start is no evidence of a failure.
    registrations.restartTtls();
    serving.complete(null);
  }

  private synchronized void runPaused() {
    mayRun = true;
    for (int i = 0; i < paused.size() && saving.isStarted(); i++) {
      registrations.runResumed(paused.get(i), Durations.multiply(PROBE_SPACING, i + 1));
    }
    paused.clear();
  }

  private static RestartState take(Path file) {
    try {
      byte[] content = Files.readAllBytes(file);
      DurableFiles.delete(file);
      return SavedJson.restartState(SavedJson.verified(content));
    } catch (NoSuchFileException _) {
      return RestartState.NONE;
    } catch (IOException | SyntaxException | IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e.getMessage())
          .log("ignoring the saved statuses of checks");
      return RestartState.NONE;
    }
  }

  /// Those that have not expired. One that would be valid for too long has an unknown age.
  private Map<FoldedName, Heartbeat> savedResults() {
    Map<FoldedName, Heartbeat> results = new HashMap<>();
    for (Heartbeat result : former.results()) {
      long leftSeconds = result.expires() - clock.now().getEpochSecond();
      if (leftSeconds > 0 && leftSeconds <= AgentRestarts.LIMIT.toSeconds() + 1) {
        results.put(FoldedName.of(result.checkId()), result);
      }
    }
    return results;
  }

  /// An alias may have mirrored the initial status of its target by now, and is evaluated again.
  private void resume(CheckDefinition check, CheckStatus status, String output, boolean overrides) {
    resumed.add(check);
    if (registrations.resume(check, status, output, overrides || check.isAlias())) {
      paused.add(check);
    }
  }

  /// Whether the former process has stopped for a graceful restart.
  public boolean followsGracefulRestart() {
    return former.isGraceful();
  }

  /// Takes each view of the catalog before anti-entropy compares it, and returns it unchanged.
  public CompletableFuture<CatalogView> observe(CatalogView view) {
    long index =
        view.checks().stream()
            .filter(it -> FoldedName.same(it.id(), Check.SERF_HEALTH))
            .filter(it -> it.status().equals(Check.PASSING))
            .mapToLong(Check::modifyIndex)
            .findFirst()
            .orElse(0);
    // An empty view may be that of a token which is not set yet.
    if (index == listedIndex && (index != 0 || view.node().isEmpty())) {
      connected.complete(null);
      return CompletableFuture.completedFuture(view);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          resumeFrom(view, index);
          listedIndex = index;
          connected.complete(null);
          saving.wake();
          return view;
        },
        blockingExecutor);
  }

  private synchronized void resumeFrom(CatalogView view, long index) {
    List<CheckDefinition> candidates = restored;
    restored = List.of();
    if (index == 0
        || index != former.listedIndex()
        || !bootId.equals(former.bootId())
        || candidates.isEmpty()) {
      return;
    }
    Map<FoldedName, Check> inCatalog = new HashMap<>();
    view.checks().forEach(check -> inCatalog.put(FoldedName.of(check.id()), check));
    resumed.forEach(check -> inCatalog.remove(FoldedName.of(check.id())));
    for (String id : former.unconfirmed()) {
      inCatalog.remove(FoldedName.of(id));
    }
    Set<FoldedName> recent =
        registrations.withHeartbeatUntil(clock.now().minus(AgentRestarts.LIMIT));
    for (CheckDefinition check : candidates) {
      FoldedName id = FoldedName.of(check.id());
      Check listed = inCatalog.get(id);
      if (listed != null
          && FoldedName.same(listed.serviceId(), check.serviceId())
          && (!check.ttl().isPositive() || recent.contains(id))) {
        CheckStatus.of(listed.status()).ifPresent(it -> resume(check, it, listed.output(), false));
      }
    }
    if (mayRun) {
      runPaused();
    }
  }

  /// The IDs of the resumed checks that have had no result since.
  private List<String> unconfirmed() {
    resumed.removeIf(check -> state.check(check.id()).isEmpty() || state.hasResult(check.id()));
    return resumed.stream().map(CheckDefinition::id).toList();
  }

  private synchronized CompletableFuture<Duration> saveIndex() {
    if (saving.isStarted()) {
      save(new RestartState(listedIndex, bootId, unconfirmed(), false, List.of()));
    }
    return CompletableFuture.completedFuture(
        resumed.isEmpty() ? PeriodicTask.UNTIL_WOKEN : AWAITING_PERIOD);
  }

  /// Saves the present results for the next process. Call it when no heartbeat can arrive any more.
  /// Blocks.
  public synchronized void saveForRestart() {
    saving.close();
    long expires = clock.now().plus(AgentRestarts.LIMIT).getEpochSecond();
    List<Heartbeat> results = new ArrayList<>(unconfirmedResults());
    Set<String> unconfirmed = HashTables.copyOf(unconfirmed());
    for (LocalCheck local : state.checks()) {
      Check check = local.check();
      // An initial status that is critical says nothing, and must not end a grace period.
      if (local.definition() != null
          && !unconfirmed.contains(check.id())
          && (state.hasResult(check.id()) || !check.status().equals(Check.CRITICAL))) {
        CheckStatus.of(check.status())
            .ifPresent(it -> results.add(new Heartbeat(check.id(), it, check.output(), expires)));
      }
    }
    save(new RestartState(listedIndex, bootId, unconfirmed(), true, results));
  }

  /// The results of the former process that are still the latest, with their old expiry.
  private List<Heartbeat> unconfirmedResults() {
    Map<FoldedName, Heartbeat> earlier = savedResults();
    return unconfirmed().stream()
        .map(id -> earlier.get(FoldedName.of(id)))
        .filter(Objects::nonNull)
        .toList();
  }

  private void save(RestartState content) {
    if (file == null || content.equals(saved)) {
      return;
    }
    saved = content;
    try {
      DurableFiles.writeSecret(
          file, out -> out.write(SavedJson.withChecksum(SavedJson.restartState(content))));
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e.getMessage())
          .log("failed to save the statuses of checks; they will start as critical");
    }
  }

  /// Passes on the results of the former process, as after a start that has failed. Blocks.
  @Override
  public synchronized void close() {
    List<Heartbeat> results = unconfirmedResults();
    if (saving.isStarted() && !results.isEmpty()) {
      save(new RestartState(listedIndex, bootId, unconfirmed(), true, results));
    }
    saving.close();
  }
}
