package org.consulkv.registry.local;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.Definitions;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.Sidecar;
import org.consulkv.config.definition.Sidecar.SidecarPorts;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.registry.local.SavedJson.Heartbeat;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.MeshValidator;
import org.consulkv.server.discovery.catalog.RegistrationValidator;
import org.consulkv.server.discovery.conflict.InstanceHolders;
import org.consulkv.server.discovery.conflict.Replacement;
import org.consulkv.server.discovery.conflict.Replacements;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers services and checks with this agent. It updates the local state, the saved files and
/// the running checks together.
///
/// Threading: changes of definitions are serialized by its own lock and may block on files;
/// [#heartbeat] does neither.
public final class Registrations {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final LocalState state;
  private final CheckRunners runners;
  private final CheckSettings settings;
  private final RegistrationBudget budget;
  private final RegistrationLog log;
  private final @Nullable RegistrationFiles files;
  private final @Nullable HeartbeatStore heartbeats;

  private final Replacements replacements;
  private SidecarPorts sidecarPorts = SidecarPorts.DEFAULT;
  private ProxyDefaults defaults = ProxyDefaults.NONE;
  private Runnable onProxy = () -> {};
  private volatile Consumer<String> onCheckRemoved = _ -> {};

  /// The registrations that an earlier process saved; only set while they are being restored.
  private SavedState savedState = SavedState.NONE;

  /// @param directory the data directory; empty to save nothing
  /// @param blockingExecutor runs writes to files
  public Registrations(
      LocalState state,
      CheckRunners runners,
      CheckSettings settings,
      Optional<Path> directory,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    this.state = state;
    this.runners = runners;
    this.settings = settings;
    replacements = Replacements.ofAgent(clock);
    log = new RegistrationLog(clock, timers);
    budget =
        new RegistrationBudget(
            state, new Account(HeapShare.REGISTRATIONS::bytes), settings.outputMaxSize());
    files = directory.map(path -> new RegistrationFiles(path, state.node().name())).orElse(null);
    heartbeats =
        files == null
            ? null
            : new HeartbeatStore(
                files, id -> state.check(id).isPresent(), clock, timers, blockingExecutor);
  }

  /// Registers a valid service and the sidecar that it defines. As in Consul, an earlier sidecar
  /// stays until the service is deregistered.
  ///
  /// @param replacesChecks whether to remove the service's checks that are not defined here
  /// @throws ApiException if this agent does not allow such checks, or has no free port for the
  ///   sidecar
  public void register(ServiceDefinition definition, Origin origin, boolean replacesChecks) {
    register(definition, origin, replacesChecks, Registrant.UNKNOWN);
  }

  /// @throws ApiException also if a later process [holds][InstanceHolder] the service
  public synchronized void register(
      ServiceDefinition definition, Origin origin, boolean replacesChecks, Registrant registrant) {
    Optional<ServiceDefinition> sidecar =
        definition.sidecar().map(it -> it.toDefinition(definition, port(definition.service(), it)));
    definition.checks().forEach(check -> requireAllowed(check, origin));
    sidecar.ifPresent(it -> it.checks().forEach(check -> requireAllowed(check, origin)));
    if (origin == Origin.REMOTE) {
      budget.admit(Stream.concat(Stream.of(definition), sidecar.stream()).toList());
    }
    put(definition, origin, replacesChecks, false, registrant);
    sidecar.ifPresent(it -> put(it, origin, replacesChecks, true, Registrant.UNKNOWN));
  }

  /// The port of a sidecar. An existing sidecar keeps its port, so that registering it again
  /// changes nothing.
  private int port(Service parent, Sidecar sidecar) {
    if (!sidecar.needsPort()) {
      return sidecar.service().port();
    }
    String id = Sidecar.idFor(parent.id());
    Set<Integer> used = new HashSet<>(Set.of(parent.port()));
    List<LocalService> services = new ArrayList<>(state.services());
    services.addAll(savedState.services());
    for (LocalService other : services) {
      int port = other.service().port();
      if (FoldedName.same(other.id(), id) && sidecarPorts.contains(port)) {
        return port;
      }
      used.add(port);
    }
    return sidecarPorts.free(used).orElseThrow(() -> noPort(sidecarPorts));
  }

  static ApiException noPort(SidecarPorts ports) {
    return new ApiException(
        ErrorKind.BAD_REQUEST,
        "Invalid SidecarService: no port is free from ports.sidecar_min_port ("
            + ports.min()
            + ") to ports.sidecar_max_port ("
            + ports.max()
            + ")");
  }

  private void put(
      ServiceDefinition definition,
      Origin origin,
      boolean replacesChecks,
      boolean isSidecar,
      Registrant registrant) {
    Service registered = definition.service().toBuilder().node(state.node().name()).build();
    Optional<LocalService> before = state.service(registered.id());
    InstanceHolder former = before.map(LocalService::holder).orElse(InstanceHolder.NONE);
    InstanceHolder holder =
        former
            .after(
                registrant,
                before.filter(it -> InstanceHolder.moves(it.service(), registered)).isPresent())
            .orElseThrow(() -> InstanceHolders.replaced(registered.id()));
    LocalService service =
        new LocalService(registered, definition.token(), origin, isSidecar)
            .heldBy(holder)
            .withDefaults(defaults);
    if (MeshValidator.isProxyOrGateway(registered)) {
      onProxy.run();
    }
    List<LocalCheck> checks = new ArrayList<>();
    for (CheckDefinition check : definition.checks()) {
      LocalCheck defined = LocalCheck.of(registered.node(), check, registered, true, origin);
      checks.add(
          withSavedState(check.token().isEmpty() ? defined.withToken(service.token()) : defined));
    }
    before.ifPresent(old -> replaceToken(old, service.token()));
    if (files != null && heartbeats != null && before.isPresent() && holder.succeeds(former)) {
      for (LocalCheck check : checks) {
        heartbeats.forget(check.id());
        files.removeHeartbeat(check.id());
      }
    }
    boolean dropsChecks = !replacesChecks && holder.dropsChecksOf(former);
    if (dropsChecks || (replacesChecks && registrant.id() != 0)) {
      // A program that registers itself must not end the maintenance of an operator.
      state
          .check(Check.SERVICE_MAINTENANCE + service.id())
          .filter(it -> dropsChecks || !Maintenance.isRestart(it.check()))
          .ifPresent(checks::add);
    }
    if (files != null) {
      if (origin == Origin.REMOTE) {
        // In this order, a full disk or a crash never leaves a service without its checks.
        checks.forEach(files::save);
        files.save(service);
      } else {
        files.removeService(service.id());
      }
    }
    List<LocalCheck> toRun = checks.stream().filter(this::isNew).toList();
    Optional<Replacement> replacement =
        origin == Origin.REMOTE ? replacementBy(registered) : Optional.empty();
    state.put(service, checks, replacesChecks || dropsChecks).forEach(this::stop);
    if (before.filter(old -> old.service().equals(service.service())).isEmpty()) {
      log.registered(registered);
    }
    toRun.forEach(this::run);
    replacement.ifPresent(replacements::add);
  }

  private Optional<Replacement> replacementBy(Service next) {
    List<Check> checks = state.checksOf(next.id()).stream().map(LocalCheck::check).toList();
    return state
        .service(next.id())
        .flatMap(old -> Replacement.of(state.node(), old.service(), checks, next));
  }

  /// The passing instances that registrations through the API have replaced.
  public Replacements replacements() {
    return replacements;
  }

  /// Passes the new token of a service on to the checks that shared its old one.
  private void replaceToken(LocalService old, String token) {
    for (LocalCheck check : state.checksOf(old.id())) {
      if (check.token().equals(old.token()) && !check.token().equals(token)) {
        LocalCheck changed = check.withToken(token);
        if (files != null && check.origin() == Origin.REMOTE) {
          files.save(changed);
        }
        state.put(changed);
      }
    }
  }

  /// Runs the check of a caller's permissions and its change without another change in between.
  public synchronized void authorized(Runnable authorization, Runnable change) {
    authorization.run();
    change.run();
  }

  /// @param listener called whenever there is a proxy, which needs [#defaults]
  public synchronized void onProxy(Runnable listener) {
    onProxy = listener;
    if (state.services().stream().anyMatch(it -> MeshValidator.isProxyOrGateway(it.service()))) {
      listener.run();
    }
  }

  /// @param listener receives the id of each check that is deregistered or replaced, and must not
  ///   block
  public void onCheckRemoved(Consumer<String> listener) {
    onCheckRemoved = listener;
  }

  /// Applies the cluster's current defaults to all proxies.
  public synchronized void defaults(ProxyDefaults newer) {
    defaults = newer;
    for (LocalService service : state.services()) {
      LocalService changed = service.withDefaults(newer);
      if (!changed.equals(service)) {
        state.put(changed, List.of(), false);
      }
    }
  }

  /// Registers a valid check.
  ///
  /// @throws ApiException if its service does not exist, or this agent does not allow such checks
  public synchronized void register(CheckDefinition definition, Origin origin) {
    requireAllowed(definition, origin);
    Service service = null;
    if (!definition.serviceId().isEmpty()) {
      service =
          state
              .service(definition.serviceId())
              .map(LocalService::service)
              .orElseThrow(
                  () -> refused("ServiceID \"" + definition.serviceId() + "\" does not exist"));
    }
    LocalCheck check =
        withSavedState(LocalCheck.of(state.node().name(), definition, service, false, origin));
    if (origin == Origin.REMOTE) {
      budget.admit(check);
      if (files != null) {
        files.save(check);
      }
    }
    boolean isNew = isNew(check);
    if (state.check(check.id()).isEmpty()) {
      log.registeredCheck(check.id());
    }
    state.put(check);
    if (isNew) {
      run(check);
    }
  }

  /// @throws ApiException if this agent does not allow such checks
  void requireAllowed(CheckDefinition check, Origin origin) {
    reservedIdProblem(check.id(), check.serviceId())
        .ifPresent(problem -> {
          throw new ApiException(ErrorKind.BAD_REQUEST, problem);
        });
    settings
        .refusal(check, origin)
        .ifPresent(why -> {
          throw refused(why);
        });
  }

  private static Optional<String> reservedIdProblem(String id, String serviceId) {
    return FoldedName.same(id, Check.SERF_HEALTH)
        ? Optional.of("CheckID \"" + id + "\" is reserved for the servers")
        : RegistrationValidator.reservedIdProblem(id, serviceId);
  }

  /// Adds the saved status to a check that is being restored. An unchanged check from a file keeps
  /// its definition object, so that it continues to run undisturbed.
  private LocalCheck withSavedState(LocalCheck check) {
    LocalCheck old = state.check(check.id()).orElse(null);
    Heartbeat last = savedState.validHeartbeat(check);
    if (old == null && last != null) {
      state.resultRestored(check.id());
      return check.with(last.status().text(), last.output());
    }
    return check.origin() == Origin.LOCAL
            && old != null
            && Objects.equals(check.definition(), old.definition())
        ? new LocalCheck(check.check(), old.definition(), check.token(), check.origin())
        : check;
  }

  /// Whether the check is not running with this definition object yet.
  @SuppressWarnings("ReferenceEquality") // results count for the definition they were run with
  private boolean isNew(LocalCheck check) {
    return state.check(check.id()).map(old -> old.definition() != check.definition()).orElse(true);
  }

  private void run(LocalCheck check) {
    if (check.definition() != null) {
      onCheckRemoved.accept(check.id()); // it may replace one
      String output = state.check(check.id()).map(it -> it.check().output()).orElse("");
      runners.start(check.definition());
      runners.resumeOutput(check.id(), output);
    }
  }

  private void stop(String checkId) {
    runners.stop(checkId);
    onCheckRemoved.accept(checkId);
    if (files != null && heartbeats != null) {
      heartbeats.forget(checkId);
      files.removeCheck(checkId);
    }
  }

  /// Removes a service with its checks and its sidecar. Does nothing if it does not exist.
  public void deregisterService(String id) {
    deregisterService(id, "");
  }

  /// @param token the caller's, which writes the removal if no other token may
  public synchronized void deregisterService(String id, String token) {
    if (files != null) {
      files.removeService(id);
    }
    Optional<Set<String>> checks = state.removeService(id, token);
    if (checks.isEmpty()) {
      LOG.atWarn().addKeyValue("service", id).log("failed to deregister service: not registered");
      return;
    }
    checks.get().forEach(this::stop);
    log.deregisteredService(id);
    state
        .service(Sidecar.idFor(id))
        .filter(LocalService::isSidecar)
        .ifPresent(sidecar -> deregisterService(sidecar.id(), token));
  }

  /// Removes a check. Does nothing if it does not exist.
  public void deregisterCheck(String id) {
    deregisterCheck(id, "");
  }

  /// @param token as for [#deregisterService(String, String)]
  public synchronized void deregisterCheck(String id, String token) {
    if (state.removeCheck(id, token)) {
      stop(id);
      log.deregisteredCheck(id);
    }
  }

  /// Enables or disables maintenance mode of the node. Enabling it again keeps the first reason.
  public synchronized void maintainNode(boolean enable, String reason, String token) {
    maintain(enable, LocalCheck.maintenance(state.node().name(), null, reason, token));
  }

  /// Enables or disables maintenance mode of a service.
  ///
  /// @throws ApiException if the service does not exist
  public synchronized void maintainService(String id, boolean enable, String reason, String token) {
    LocalService service =
        state
            .service(id)
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.NOT_FOUND, "No service registered with ID \"" + id + "\""));
    maintain(enable, LocalCheck.maintenance(state.node().name(), service.service(), reason, token));
  }

  /// Makes a change that the leader has authorized.
  ///
  /// @throws ApiException if this agent has no such instance of the authorized service
  public synchronized void maintain(Maintenance.Change change) {
    String id = change.serviceId();
    if (id.isEmpty()) {
      maintainNode(change.enable(), change.reason(), LocalCheck.FROM_LEADER);
    } else if (state
        .service(id)
        .filter(it -> FoldedName.same(it.service().name(), change.serviceName()))
        .isPresent()) {
      maintainService(id, change.enable(), change.reason(), LocalCheck.FROM_LEADER);
    } else {
      throw new ApiException(ErrorKind.NOT_FOUND, "No service registered with ID \"" + id + "\"");
    }
  }

  private void maintain(boolean enable, LocalCheck check) {
    if (!Maintenance.changes(
        state.check(check.id()).map(LocalCheck::check), enable, check.check())) {
      return;
    }
    if (!enable) {
      deregisterCheck(
          check.id(), check.token().equals(LocalCheck.FROM_LEADER) ? "" : check.token());
    } else {
      budget.admit(check);
      if (files != null) {
        files.save(check);
      }
      state.put(check);
      log.registeredCheck(check.id());
    }
  }

  /// Updates the status of a TTL check.
  ///
  /// @return false if there is no TTL check with this id
  public boolean heartbeat(String checkId, CheckStatus status, String output) {
    if (!runners.heartbeat(checkId, status, output)) {
      return false;
    }
    saveHeartbeat(checkId, status);
    return true;
  }

  /// As [#heartbeat(String, CheckStatus, String)], for a process that must hold the service.
  ///
  /// @throws ApiException if it does not, or if the check is being replaced
  public boolean heartbeat(String checkId, CheckStatus status, String output, long registrant) {
    // Read before the holder, so that the result cannot count for a successor.
    CheckDefinition check = state.check(checkId).map(LocalCheck::definition).orElse(null);
    if (registrant == 0 || check == null || !check.ttl().isPositive()) {
      return heartbeat(checkId, status, output);
    }
    requireHolder(check.serviceId(), registrant);
    if (!runners.heartbeat(check, status, output)) {
      throw new ApiException(ErrorKind.NOT_FOUND, "the check was deregistered or replaced");
    }
    saveHeartbeat(checkId, status);
    return true;
  }

  /// @param registrant 0 for any
  /// @throws ApiException if another process holds the service
  public void requireHolder(String serviceId, long registrant) {
    if (registrant != 0) {
      state
          .service(serviceId)
          .ifPresent(it -> InstanceHolders.require(it.holder(), registrant, serviceId));
    }
  }

  /// Reports a [lost presence][PresenceOutput], unless the check was removed or registered again.
  public void presenceLost(CheckDefinition check) {
    if (runners.heartbeat(check, CheckStatus.CRITICAL, PresenceOutput.LOST)) {
      saveHeartbeat(check.id(), CheckStatus.CRITICAL);
    }
  }

  private void saveHeartbeat(String checkId, CheckStatus status) {
    if (heartbeats != null) {
      state
          .check(checkId)
          .filter(check -> check.definition() != null)
          .ifPresent(check ->
              heartbeats.save(
                  checkId,
                  status,
                  check.check().output(),
                  Objects.requireNonNull(check.definition()).ttl()));
    }
  }

  /// Registers what the configuration defines and what an earlier process saved; called once.
  ///
  /// @throws ApiException if a definition cannot be registered; others may be registered by then
  public synchronized void restore(Definitions definitions, Clock clock) {
    savedState =
        files == null ? SavedState.NONE : SavedState.of(files, clock.now().getEpochSecond());
    sidecarPorts = definitions.sidecarPorts();
    DefinitionReload definitionReload = new DefinitionReload(state, this);
    definitionReload.requireAllowed(definitions);
    definitionReload.define(definitions);
    if (files != null) {
      definitionReload.restore(savedState, definitions, files);
    }
    savedState = SavedState.NONE;
    state.markRestored();
  }

  /// Applies a new configuration and removes what it no longer defines. Without a data directory,
  /// this also removes what was registered through the API.
  ///
  /// @throws ApiException if a definition cannot be registered; nothing changes then
  public synchronized void reload(Definitions definitions) {
    DefinitionReload definitionReload = new DefinitionReload(state, this);
    definitionReload.requireAllowed(definitions);
    sidecarPorts = definitions.sidecarPorts();
    definitionReload.removeOthers(definitions, files == null);
    definitionReload.define(definitions);
  }

  /// Registers a saved check. If this agent does not allow such checks, it is critical and does not
  /// run: without it, its service would pass.
  ///
  /// @return false if a check with its id exists, or its service does not exist
  boolean restore(LocalCheck saved) {
    LocalCheck check =
        Optional.ofNullable(saved.definition())
            .flatMap(definition -> settings.refusal(definition, Origin.LOCAL))
            .map(saved::unableToRun)
            .orElseGet(() -> withSavedState(saved));
    if (reservedIdProblem(check.id(), check.serviceId()).isPresent()
        || state.check(check.id()).isPresent()
        || !state.put(check)) {
      return false;
    }
    run(check);
    return true;
  }

  /// Gives a check its status from before a restart; see [LocalState#resume]. A TTL starts again.
  /// Any other check stops until [#runResumed].
  ///
  /// @return whether it has stopped
  synchronized boolean resume(
      CheckDefinition check, CheckStatus status, String output, boolean overrides) {
    if (!state.resume(check, status, output, overrides) || GraceOutput.matches(output)) {
      return false;
    }
    if (check.ttl().isPositive()) {
      runResumed(check, check.ttl());
      return false;
    }
    runners.stop(check.id());
    return true;
  }

  /// Runs a check from its present status, unless it was removed or registered again.
  ///
  /// @param within the time by which it is probed
  @SuppressWarnings("ReferenceEquality") // an equal definition registered anew is another one
  synchronized void runResumed(CheckDefinition check, Duration within) {
    state
        .check(check.id())
        .filter(it -> it.definition() == check)
        .map(LocalCheck::check)
        .ifPresent(it -> {
          runners.start(check, within, CheckStatus.of(it.status()).orElse(null));
          runners.resumeOutput(check.id(), it.output());
        });
  }

  void restartTtls() {
    runners.restartTtls();
  }

  /// The checks whose saved heartbeat was still valid at this time. Reads files.
  Set<FoldedName> withHeartbeatUntil(Instant time) {
    return (files == null ? List.<Heartbeat>of() : files.heartbeats())
        .stream()
            .filter(heartbeat -> heartbeat.expires() >= time.getEpochSecond())
            .map(heartbeat -> FoldedName.of(heartbeat.checkId()))
            .collect(Collectors.toSet());
  }

  /// Returns an action that restores the services and checks that are registered now, also in a
  /// restarted agent. Unchanged checks continue to run; TTL checks that are passing now get a
  /// heartbeat.
  public synchronized Consumer<Registrations> checkpoint() {
    List<LocalService> services = state.services();
    List<LocalCheck> checks = state.checks();
    return target -> target.resetTo(services, checks);
  }

  private synchronized void resetTo(List<LocalService> services, List<LocalCheck> checks) {
    for (LocalService service : state.services()) {
      if (!services.contains(service) && state.service(service.id()).isPresent()) {
        deregisterService(service.id());
      }
    }
    for (LocalCheck check : state.checks()) {
      if (checks.stream().noneMatch(saved -> saved.id().equals(check.id()) && !isNew(saved))) {
        deregisterCheck(check.id());
      }
    }
    for (LocalService service : services) {
      if (state.service(service.id()).isEmpty()) {
        state.put(service, List.of(), false);
        if (files != null && service.origin() == Origin.REMOTE) {
          files.save(service);
        }
      }
    }
    for (LocalCheck check : checks) {
      if (restore(check) && files != null && check.origin() == Origin.REMOTE) {
        files.save(check);
      }
      if (check.check().status().equals(CheckStatus.PASSING.text())) {
        heartbeat(check.id(), CheckStatus.PASSING, check.check().output());
      }
    }
  }
}
