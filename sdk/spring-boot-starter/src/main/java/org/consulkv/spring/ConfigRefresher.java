package org.consulkv.spring;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.client.ConfigStatus;
import org.consulkv.client.ConfigTracker;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ConsulException;
import org.consulkv.client.KvEntry;
import org.consulkv.client.KvPrefixes;
import org.consulkv.client.KvSnapshot;
import org.consulkv.protocol.http.Durations;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/// Applies changed keys to the running application, as a whole or not at all.
///
/// One watch covers all imports, so a transaction is one state. Each state takes these steps:
///
/// 1. It is parsed, and tried by the [ConfigValidator]. A failure leaves the application untouched.
/// 2. It replaces the property sources, and the [BeanRefresher] passes it to the beans.
/// 3. If a bean fails in step 2 for a reason that no trial shows, such as its `@PostConstruct`
///    method, step 2 is repeated with the previous state. The cause may be temporary, so the state
///    is tried again with back-off, until another one arrives.
///
/// **Saved states.** A refresh creates only some beans, so a state that it accepts can still fail a
/// start. The state directory therefore has two states of each import: [#STARTED], with which the
/// application has started, and the latest accepted one. Without an agent, [ConfigLoader] starts
/// with the first, and this class applies the second when the start has ended. The application thus
/// repeats what it has survived before.
///
/// Threading: guarded by the lock of Spring Cloud's `ContextRefresher`, so a refresh never overlaps
/// one through `/actuator/refresh`. Any thread may read the status.
final class ConfigRefresher
    implements SmartLifecycle, ApplicationListener<ApplicationEvent>, Ordered {
  /// The label of the saved state with which the application has started.
  static final String STARTED = "started ";

  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration LAST_RETRY = Duration.ofMinutes(5);

  /// An application whose runner never returns is never ready. It counts as started after this.
  private static final Duration START_TIME = Duration.ofMinutes(1);

  private final ConfigurableApplicationContext context;
  private final ConfigEnvironment environment;
  private final BeanRefresher beans;
  private final List<ImportedKeys> atStart;

  /// Null unless the application follows changes.
  private final @Nullable ConfigTracker tracker;

  @SuppressWarnings("CollidingKeys") // the program chooses its imports
  private final Map<ConfigImport, ImportedKeys> unwatched = new HashMap<>();

  private volatile List<ImportedKeys> accepted;
  private volatile @Nullable Session session;
  private boolean hasStarted;

  /// The last state that the watch has reported.
  private @Nullable KvSnapshot latest;

  /// The properties whose reversal has failed, so that beans may have either value.
  private Set<String> unsettled = Set.of();

  /// What runs between [#start] and [#stop].
  private record Session(ConsulClient client, ScheduledExecutorService timer) {
    KvPrefixes keysOf(List<ImportedKeys> imports) {
      return client.kv().prefixes(prefixes(imports).toList());
    }
  }

  ConfigRefresher(ConfigurableApplicationContext context) {
    this.context = context;
    environment = new ConfigEnvironment(context);
    beans = new BeanRefresher(context);
    atStart = environment.imports();
    accepted = atStart.stream().filter(keys -> keys.resource.isWatched).toList();
    atStart.stream()
        .filter(keys -> !keys.resource.isWatched)
        .forEach(keys -> unwatched.put(keys.resource, keys));
    if (accepted.isEmpty()) {
      tracker = null;
    } else {
      Stream<String> main = Stream.of(accepted.get(0).resource.layout.mainPrefix());
      tracker = new ConfigTracker(Stream.concat(main, prefixes(accepted)).distinct().toList());
      noteLoaded(true);
    }
  }

  /// Returns what the application runs and refuses; empty unless it follows changes.
  Optional<ConfigTracker> tracker() {
    return Optional.ofNullable(tracker);
  }

  private boolean isWatching() {
    return tracker != null;
  }

  private ConfigStatus.@Nullable Refusal refusal() {
    return tracker == null ? null : tracker.get().refusal();
  }

  private void noteLoaded(boolean hasNewSettings) {
    if (tracker != null) {
      KvSnapshot loaded = accepted.get(0).snapshot;
      tracker.loaded(entries(accepted), loaded == null ? 0 : loaded.index(), hasNewSettings);
    }
  }

  private void noteRefused(KvSnapshot state, String key, String reason) {
    if (tracker != null) {
      tracker.refused(state.entries(), state.index(), key, reason);
    }
  }

  @Override
  public void start() {
    Optional<ClientSettings> settings =
        Stream.concat(accepted.stream(), atStart.stream())
            .map(keys -> keys.resource.client)
            .filter(it -> isWatching() || it.hasStateDirectory())
            .findFirst();
    if (settings.isEmpty()) {
      return;
    }
    var threads = new CustomizableThreadFactory("consul-kv-config-");
    threads.setDaemon(true);
    var started =
        new Session(
            settings.get().builder().onError(ConfigRefresher::log).build(),
            Executors.newSingleThreadScheduledExecutor(threads));
    locked(() -> latest = null); // so that a refused state is tried again
    session = started;
    after(START_TIME, this::started);
    if (isWatching()) {
      started.keysOf(accepted).follow(entries(accepted), state -> locked(() -> reported(state)));
    }
  }

  @Override
  public void stop() {
    Session stopped = session;
    session = null;
    if (stopped != null) {
      locked(stopped.timer()::shutdownNow); // so that it interrupts no refresh
      stopped.client().close();
    }
  }

  @Override
  public boolean isRunning() {
    return session != null;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof ApplicationReadyEvent ready
        && context.equals(ready.getApplicationContext())) {
      locked(this::started);
    } else if (event instanceof EnvironmentChangeEvent
        && !event.getSource().equals(context.getEnvironment())) {
      locked(this::restore);
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  /// Spring Cloud's own refresh loads all imports again, without a trial, and keeps the layers that
  /// have disappeared. In an outage it loads the keys of the last start. This corrects all that
  /// before any bean is bound.
  private void restore() {
    for (ImportedKeys keys : environment.imports()) {
      if (keys.snapshot != null && !keys.snapshot.isSaved()) {
        unwatched.replace(keys.resource, keys);
      }
    }
    List<ImportedKeys> state =
        Stream.concat(accepted.stream(), unwatched.values().stream()).toList();
    if (!state.isEmpty()) {
      environment.install(environment.with(state), state);
    }
  }

  private void started() {
    Session current = session;
    if (hasStarted || current == null) {
      return;
    }
    hasStarted = true;
    for (ImportedKeys keys : atStart) {
      if (keys.snapshot != null) {
        save(keys, STARTED);
      } else if (current.keysOf(List.of(keys)).saved(STARTED).isEmpty()) {
        current.keysOf(List.of(keys)).save(STARTED, new KvSnapshot(List.of(), 0, false));
      }
    }
    Stream.concat(accepted.stream(), unwatched.values().stream())
        .filter(keys -> keys.snapshot != null && !keys.snapshot.isSaved())
        .forEach(keys -> save(keys, KvPrefixes.LATEST));
    if (latest == null) {
      applySavedChanges(current);
    }
  }

  private void applySavedChanges(Session current) {
    try {
      List<ImportedKeys> next =
          accepted.stream()
              .map(keys ->
                  current
                      .keysOf(List.of(keys))
                      .saved(KvPrefixes.LATEST)
                      .filter(_ -> keys.snapshot != null && keys.snapshot.isSaved())
                      .map(saved -> new ImportedKeys(keys.resource, saved))
                      .orElse(keys))
              .toList();
      Set<String> names = apply(next);
      noteLoaded(false);
      if (!names.isEmpty()) {
        StarterLog.warn(
            "the application has started with an older configuration, and has applied the saved"
                + " changes since. Beans that a refresh does not reach keep the older values until"
                + " a start with an agent: changed="
                + names);
      }
    } catch (RuntimeException e) {
      log(new Refused("the saved changes do not apply: " + reason(e)));
    }
  }

  private void reported(KvSnapshot state) {
    ConfigStatus.Refusal last = refusal();
    boolean isRefused =
        last != null
            && latest != null
            && latest.index() == last.index()
            && latest.entries().equals(state.entries());
    latest = state;
    if (last != null && isRefused) {
      noteRefused(state, last.key(), last.reason());
    } else {
      attempt(state, FIRST_RETRY);
    }
  }

  /// @param retry the time until the next attempt, if a bean fails
  private void attempt(KvSnapshot state, Duration retry) {
    try {
      Set<String> names =
          apply(accepted.stream().map(it -> new ImportedKeys(it.resource, state)).toList());
      accepted.forEach(keys -> save(keys, KvPrefixes.LATEST));
      noteLoaded(!names.isEmpty());
      if (!names.isEmpty()) {
        StarterLog.LOG.log(System.Logger.Level.INFO, "configuration refreshed changed=" + names);
      }
    } catch (RuntimeException e) {
      String reason = reason(e);
      // The default of a placeholder may be a secret, and more people can read the publication.
      String published = reason.replaceAll("(\\$\\{[^:}]*):[^}]*", "$1");
      noteRefused(state, "", published);
      boolean retries = e instanceof BeanFailure;
      log(new Refused(reason + (retries ? " retry_in=" + retry.toSeconds() + "s" : "")));
      if (retries) {
        Duration next = Durations.min(retry.multipliedBy(2), LAST_RETRY);
        after(
            retry,
            () ->
                Optional.ofNullable(latest)
                    .filter(it -> it.entries().equals(state.entries()) && refusal() != null)
                    .ifPresent(it -> attempt(it, next)));
      }
    }
  }

  /// Returns the names of the properties that have changed.
  ///
  /// @throws IllegalArgumentException if a value cannot be decrypted
  /// @throws Refused if the application keeps the previous state
  private Set<String> apply(List<ImportedKeys> next) {
    List<ImportedKeys> previous = accepted;
    Set<String> names = new TreeSet<>(unsettled);
    for (int i = 0; i < next.size(); i++) {
      previous.get(i).differences(next.get(i)).forEach(names::add);
    }
    if (entries(previous).equals(entries(next)) && names.isEmpty()) {
      accepted = next;
      return names;
    }
    ConfigurableEnvironment before = environment.copy();
    ConfigurableEnvironment after = environment.with(next);
    List<String> problems =
        names.isEmpty() ? List.of() : new ConfigValidator(context).problems(after, before);
    if (!problems.isEmpty()) {
      throw new Refused(String.join("; ", problems) + " changed=" + names);
    }
    BeanRefresher.Change change = beans.change(names, before, after);
    environment.install(after, next);
    if (!names.isEmpty()) {
      refresh(change, before);
    }
    accepted = next;
    return names;
  }

  /// Catches everything, because Kotlin throws checked exceptions, and a missing class an `Error`.
  private void refresh(BeanRefresher.Change change, ConfigurableEnvironment before) {
    unsettled = Set.of();
    try {
      beans.refresh(change);
    } catch (Throwable failure) {
      environment.install(before, accepted);
      try {
        change.formerValues().restore();
        beans.refresh(change);
      } catch (Throwable again) {
        unsettled = change.names();
        StarterLog.LOG.log(System.Logger.Level.DEBUG, "the reversal failed", again);
      }
      StarterLog.LOG.log(System.Logger.Level.DEBUG, "the refresh failed", failure);
      throw new BeanFailure(ConfigValidator.describe(failure) + " changed=" + change.names());
    }
  }

  private static String reason(RuntimeException failure) {
    return failure instanceof Refused || failure instanceof IllegalArgumentException
        ? String.valueOf(failure.getMessage())
        : ConfigValidator.describe(failure);
  }

  private void save(ImportedKeys keys, String label) {
    Session current = session;
    if (current != null && keys.snapshot != null) {
      current.keysOf(List.of(keys)).save(label, keys.snapshot);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failure
  private void after(Duration delay, Runnable step) {
    Session current = session;
    if (current == null) {
      return;
    }
    Runnable reporting =
        () -> {
          try {
            locked(step);
          } catch (RuntimeException e) {
            log(e);
          }
        };
    current.timer().schedule(reporting, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void locked(Runnable step) {
    ContextRefresher refresher = context.getBeanProvider(ContextRefresher.class).getIfUnique();
    Object lock = refresher == null ? this : refresher;
    synchronized (lock) {
      step.run();
    }
  }

  private static Stream<String> prefixes(List<ImportedKeys> imports) {
    return imports.stream().flatMap(keys -> keys.resource.layout.prefixes().stream());
  }

  @SuppressWarnings("CollidingKeys") // each table has the entries of one key
  private static List<KvEntry> entries(List<ImportedKeys> imports) {
    return imports.stream()
        .flatMap(keys -> keys.entries().stream())
        .collect(Collectors.groupingBy(KvEntry::key, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(ofKey -> ofKey.stream().distinct())
        .toList();
  }

  private static void log(RuntimeException error) {
    StarterLog.warn(
        "keeping the last good configuration: " + error.getMessage(),
        error instanceof Refused || error instanceof ConsulException ? null : error);
  }

  /// A state of the keys that the application cannot use.
  private static class Refused extends RuntimeException {
    Refused(String reason) {
      super(reason);
    }
  }

  /// A refusal that a later attempt may not repeat.
  private static final class BeanFailure extends Refused {
    BeanFailure(String reason) {
      super(reason);
    }
  }
}
