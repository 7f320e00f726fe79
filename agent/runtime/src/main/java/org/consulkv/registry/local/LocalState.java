package org.consulkv.registry.local;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.net.Ascii;
import org.consulkv.ports.Clock;
import org.consulkv.registry.local.CatalogItem.OfCheck;
import org.consulkv.registry.local.CatalogItem.OfNode;
import org.consulkv.registry.local.CatalogItem.OfService;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.PendingChecks;
import org.jspecify.annotations.Nullable;

/// The services and checks of this agent in memory, and which of them differ from the catalog. As
/// there, ids are compared by their [FoldedName].
///
/// Threading: guarded by its own lock, which is not held while listeners run. The methods that
/// every heartbeat calls read without it.
public final class LocalState implements CheckListener {
  private volatile Node node;
  private final Clock clock;
  private final DeferredOutputs deferrals;
  private final AgentTokens tokens;
  private final LocalChangeNotifier changes = new LocalChangeNotifier();
  private final NavigableMap<String, LocalService> services = new TreeMap<>(FoldedName.ORDER);
  private final NavigableMap<String, LocalCheck> checks =
      new ConcurrentSkipListMap<>(FoldedName.ORDER);
  private final Map<String, Set<String>> checksOf = new TreeMap<>(FoldedName.ORDER);
  private final Map<String, Long> criticalSinceNanos = new TreeMap<>(FoldedName.ORDER);

  /// The checks that have had a result. The others may be critical, although nothing has failed.
  private final Set<String> withResult = new TreeSet<>(FoldedName.ORDER);

  private final UnsyncedItems unsynced = new UnsyncedItems();
  private final UnlistedFailures unlisted = new UnlistedFailures(this::checksOf, unsynced);

  /// The token of each TTL check's last authorized heartbeat, as its caller sent it. It is never
  /// saved, and is used only to write that check.
  private final Map<String, String> heartbeatTokens = new ConcurrentSkipListMap<>(FoldedName.ORDER);

  /// A check as it should be in the catalog.
  ///
  /// @param tokens those that may be tried, in this order
  /// @param hasFailed whether it is critical for a reason, and not only for lack of a first result
  public record CheckWrite(Check check, List<String> tokens, boolean hasFailed) {
    /// Without the tokens, because the text may be logged.
    @Override
    public String toString() {
      return "CheckWrite[" + check + "]";
    }
  }

  /// @param node this agent's node, as it should be in the catalog
  /// @param tokens with which the catalog is written
  public LocalState(Node node, Clock clock, DeferredOutputs deferrals, AgentTokens tokens) {
    this.node = node;
    unsynced.add(new OfNode(node.name()));
    this.clock = clock;
    this.deferrals = deferrals;
    this.tokens = tokens;
  }

  public Node node() {
    return node;
  }

  /// Replaces the node's data. Its name must stay the same.
  public void node(Node newer) {
    synchronized (this) {
      if (!node.equals(newer)) {
        node = newer;
        unsynced.add(new OfNode(newer.name()));
      }
    }
    changes.unsynced();
  }

  /// Notifies listeners of changes.
  public LocalChangeNotifier changes() {
    return changes;
  }

  public synchronized List<LocalService> services() {
    return List.copyOf(services.values());
  }

  public synchronized Optional<LocalService> service(String id) {
    return Optional.ofNullable(services.get(id));
  }

  public synchronized List<LocalCheck> checks() {
    return List.copyOf(checks.values());
  }

  /// Takes no lock, because every TTL heartbeat calls it.
  public Optional<LocalCheck> check(String id) {
    return Optional.ofNullable(checks.get(id));
  }

  /// The checks of a service, or of the node for the empty id, in the order of their ids.
  public synchronized List<LocalCheck> checksOf(String serviceId) {
    return idsOf(serviceId).stream().flatMap(id -> check(id).stream()).toList();
  }

  /// The checks of a service and of the node that have had a result; empty if there is no such
  /// service.
  public synchronized Optional<List<Check>> results(String serviceId) {
    if (!services.containsKey(serviceId)) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.concat(checksOf("").stream(), checksOf(serviceId).stream())
            .filter(check -> check.definition() == null || withResult.contains(check.id()))
            .map(LocalCheck::check)
            .toList());
  }

  /// Records that the status with which a check is added is a result of an earlier process.
  synchronized void resultRestored(String checkId) {
    withResult.add(checkId);
  }

  synchronized boolean hasResult(String checkId) {
    return withResult.contains(checkId);
  }

  /// Gives a check the status that it had before a restart, which does not count as a result. Its
  /// output may be newer than the catalog's, and is written with the usual delay.
  ///
  /// @param overrides whether it also replaces a result
  /// @return false if the check was removed or registered again, or has had a result by now
  @SuppressWarnings("ReferenceEquality") // an equal definition registered anew is another one
  boolean resume(CheckDefinition definition, CheckStatus status, String output, boolean overrides) {
    String id = definition.id();
    synchronized (this) {
      LocalCheck old = checks.get(id);
      if (old == null || old.definition() != definition || (hasResult(id) && !overrides)) {
        return false;
      }
      LocalCheck check = old.with(status.text(), output);
      checks.put(id, check);
      updateCriticalSince(check);
      if (status != CheckStatus.CRITICAL) {
        boolean _ = deferrals.defer(id, () -> outputDue(id));
      }
    }
    changes.checksOf(definition.serviceId());
    return true;
  }

  private Set<String> idsOf(String serviceId) {
    return checksOf.getOrDefault(serviceId, Set.of());
  }

  /// Adds a service or replaces its definition, and adds the given checks. Existing checks keep
  /// their status, unless another process has taken the service over.
  ///
  /// @param replacesChecks whether to remove the service's other checks
  /// @return the ids of the removed checks
  Set<String> put(LocalService service, List<LocalCheck> newChecks, boolean replacesChecks) {
    Set<String> removed = new TreeSet<>(FoldedName.ORDER);
    synchronized (this) {
      LocalService old = services.put(service.id(), service);
      unsynced.cancelRemoval(new OfService(service.id()), check -> checks.containsKey(check.id()));
      if (old == null
          || !old.service().equals(service.service())
          || !old.token().equals(service.token())) {
        unsynced.addChanged(new OfService(service.id()), old == null);
      }
      if (replacesChecks) {
        removed.addAll(idsOf(service.id()));
        newChecks.forEach(check -> removed.remove(check.id()));
        removed.forEach(id -> remove(id, service.token()));
      }
      if (old != null && !old.service().name().equals(service.service().name())) {
        rename(service);
        if (!FoldedName.same(old.service().name(), service.service().name())) {
          unsynced.markOutdated(new OfService(service.id()), old.service().name());
        }
      }
      boolean restarts = old != null && service.holder().succeeds(old.holder());
      newChecks.forEach(check -> add(check, restarts));
    }
    changes.services(Set.of(service.id()));
    changes.checksOf(service.id());
    changes.unsynced();
    return removed;
  }

  private void rename(LocalService service) {
    for (String id : idsOf(service.id())) {
      checks.computeIfPresent(id, (_, check) -> check.named(service.service().name()));
      unsynced.add(new OfCheck(id));
    }
  }

  /// Adds a check or replaces its definition. An existing check keeps its status.
  ///
  /// @return false if its service does not exist
  boolean put(LocalCheck check) {
    synchronized (this) {
      if (!check.serviceId().isEmpty() && !services.containsKey(check.serviceId())) {
        return false;
      }
      // A saved check may have a former name of its service.
      add(check.named(ownerOf(check)), /* restarts= */ false);
    }
    changes.checksOf(check.serviceId());
    changes.unsynced();
    return true;
  }

  /// The name of a check's service; empty for a check of the node.
  private String ownerOf(LocalCheck check) {
    LocalService service = services.get(check.serviceId());
    return service == null ? check.check().serviceName() : service.service().name();
  }

  private void add(LocalCheck given, boolean restarts) {
    LocalCheck old = checks.get(given.id());
    LocalCheck check =
        old == null || restarts ? given : given.with(old.check().status(), old.check().output());
    if (restarts) {
      withResult.remove(check.id());
    }
    checks.put(check.id(), check);
    if (old != null && !FoldedName.same(old.serviceId(), check.serviceId())) {
      heartbeatTokens.remove(check.id());
      boolean _ = unlisted.remove(check.id());
      removeFromService(old);
    }
    checksOf
        .computeIfAbsent(check.serviceId(), _ -> new TreeSet<>(FoldedName.ORDER))
        .add(check.id());
    CheckDefinition definition = check.definition();

    if (definition != null
        && definition.gracePeriod().isPositive()
        && (old == null
            || old.definition() == null
            || !definition.definesSameCheck(old.definition()))) {
      // The time until the deregistration starts when the grace period ends.
      criticalSinceNanos.put(check.id(), clock.nanos() + definition.gracePeriod().toNanos());
    }
    updateCriticalSince(check);
    if (old == null || !old.check().equals(check.check()) || !old.token().equals(check.token())) {
      unsynced.addChanged(new OfCheck(check.id()), old == null);
    }
  }

  /// Removes a service with its checks.
  ///
  /// @param caller the token of the caller who removes it; empty for none
  /// @return the ids of these checks; empty if there is no such service
  Optional<Set<String>> removeService(String id, String caller) {
    Set<String> removed;
    synchronized (this) {
      LocalService service = services.remove(id);
      if (service == null) {
        return Optional.empty();
      }
      removed = new TreeSet<>(idsOf(id));
      removed.forEach(check -> remove(check, caller));
      unsynced.addRemoved(
          new OfService(id),
          service.service().name(),
          removalTokens(plan().token(service), caller));
      removed.forEach(check -> unsynced.implyRemoval(new OfCheck(check), new OfService(id)));
    }
    changes.services(Set.of(id));
    changes.checksOf(id);
    changes.unsynced();
    return Optional.of(removed);
  }

  /// @return whether the check existed
  boolean removeCheck(String id, String caller) {
    LocalCheck check;
    synchronized (this) {
      check = checks.get(id);
      if (check == null) {
        return false;
      }
      remove(id, caller);
    }
    changes.checksOf(check.serviceId());
    changes.unsynced();
    return true;
  }

  private List<String> removalTokens(String ofRegistration, String caller) {
    return Stream.of(ofRegistration, tokens.registration(caller, false)).distinct().toList();
  }

  private void remove(String id, String caller) {
    LocalCheck check = checks.remove(id);
    if (check != null) {
      removeFromService(check);
      withResult.remove(id);
      criticalSinceNanos.remove(id);
      if (Check.isMaintenance(id)) {
        maintenanceEnded(check.serviceId());
      }
      deferrals.cancel(id);
      heartbeatTokens.remove(id);
      boolean _ = unlisted.remove(id);
      unsynced.addRemoved(
          new OfCheck(id), ownerOf(check), removalTokens(plan().token(check), caller));
    }
  }

  private void removeFromService(LocalCheck check) {
    Set<String> ids = idsOf(check.serviceId());
    if (ids.contains(check.id()) && ids.remove(check.id()) && ids.isEmpty()) {
      checksOf.remove(check.serviceId());
    }
  }

  /// Updates the result of a check. A new status is written to the catalog at once, new output
  /// alone after a delay. The result of a replaced definition is ignored.
  @Override
  public void report(CheckDefinition definition, CheckStatus status, String output) {
    update(definition, status, output);
  }

  @Override
  public void reportInGracePeriod(CheckDefinition definition, String output) {
    update(definition, null, output);
  }

  /// @param status null to keep the status
  @SuppressWarnings("ReferenceEquality") // an equal definition registered anew is another one
  private void update(CheckDefinition definition, @Nullable CheckStatus status, String output) {
    String id = definition.id();
    String serviceId;
    boolean deferred;
    synchronized (this) {
      LocalCheck old = checks.get(id);
      if (old == null || old.definition() != definition) {
        return;
      }
      boolean isFirstResult = status != null && withResult.add(id);
      String newStatus = status == null ? old.check().status() : status.text();
      boolean sameStatus = old.check().status().equals(newStatus);
      boolean failsInSilence = isFirstResult && PendingChecks.isAmbiguous(old.check());
      if (sameStatus && old.check().output().equals(output) && !failsInSilence) {
        return;
      }
      LocalCheck check = old.with(newStatus, output);
      checks.put(id, check);
      updateCriticalSince(check);
      serviceId = check.serviceId();
      if (!sameStatus) {
        boolean _ = unlisted.remove(id);
      }
      // These outputs limit what a failure does, so the servers must know of them.
      boolean sameEffect =
          GraceOutput.matches(old.check().output()) == GraceOutput.matches(output)
              && StartingOutput.matches(old.check().output()) == StartingOutput.matches(output)
              && PresenceOutput.matches(old.check().output()) == PresenceOutput.matches(output);
      // A check starts as critical without output, so its first failure is no change of status.
      boolean firstReason = old.check().output().isEmpty() && !newStatus.equals(Check.PASSING);
      deferred =
          sameStatus && sameEffect && !firstReason && deferrals.defer(id, () -> outputDue(id));
      if (!deferred) {
        deferrals.cancel(id);
        unsynced.add(new OfCheck(id));
      }
    }
    changes.checksOf(serviceId);
    if (!deferred) {
      changes.unsynced();
    }
  }

  private void outputDue(String id) {
    synchronized (this) {
      if (!deferrals.endDelay(id) || !checks.containsKey(id)) {
        return;
      }
      unsynced.add(new OfCheck(id));
    }
    changes.unsynced();
  }

  private void updateCriticalSince(LocalCheck check) {
    if (check.check().status().equals(CheckStatus.CRITICAL.text())
        && !PresenceOutput.matches(check.check().output())) {
      criticalSinceNanos.putIfAbsent(check.id(), clock.nanos());
    } else {
      criticalSinceNanos.remove(check.id());
    }
  }

  /// Whether this agent has neither a service nor a check.
  public synchronized boolean isEmpty() {
    return services.isEmpty() && idsOf("").isEmpty();
  }

  /// Whether a critical check will deregister its service unless it recovers.
  synchronized boolean awaitsDeregistration() {
    return criticalSinceNanos.keySet().stream().map(checks::get).anyMatch(this::deregisters);
  }

  private boolean deregisters(@Nullable LocalCheck check) {
    return check != null
        && check.deregisterAfter().isPositive()
        && !check.serviceId().isEmpty()
        && !checks.containsKey(Check.NODE_MAINTENANCE)
        && !checks.containsKey(Check.SERVICE_MAINTENANCE + check.serviceId());
  }

  /// Starts the time of each critical check again, from its next run.
  synchronized void restartCriticalTimes() {
    long nowNanos = clock.nanos();
    criticalSinceNanos.replaceAll((id, sinceNanos) -> restarted(id, sinceNanos, nowNanos));
  }

  /// The time in maintenance mode does not count towards a deregistration.
  ///
  /// @param serviceId empty for the node
  private void maintenanceEnded(String serviceId) {
    long nowNanos = clock.nanos();
    for (String check : serviceId.isEmpty() ? checks.keySet() : idsOf(serviceId)) {
      criticalSinceNanos.computeIfPresent(
          check, (id, sinceNanos) -> restarted(id, sinceNanos, nowNanos));
    }
  }

  private long restarted(String id, long sinceNanos, long nowNanos) {
    long nextNanos =
        nowNanos
            + check(id).map(LocalCheck::definition).map(it -> it.interval().toNanos()).orElse(0L);
    return nextNanos - sinceNanos > 0 ? nextNanos : sinceNanos; // a grace period may end later
  }

  /// The names of the services with a check that has been critical for too long, by their ids.
  ///
  /// @param overdue the time that must have passed since then
  synchronized Map<String, String> servicesToDeregister(Duration overdue) {
    Map<String, String> names = new TreeMap<>(FoldedName.ORDER);
    long nowNanos = clock.nanos();
    criticalSinceNanos.forEach((id, sinceNanos) -> {
      LocalCheck check = checks.get(id);
      if (check != null
          && deregisters(check)
          && Duration.ofNanos(nowNanos - sinceNanos)
                  .minus(check.deregisterAfter())
                  .compareTo(overdue)
              > 0) {
        names.put(check.serviceId(), ownerOf(check));
      }
    });
    return names;
  }

  /// The changes that would update the catalog, as far as differences are known.
  public synchronized List<SyncStep> steps() {
    return unsynced.isEmpty() ? List.of() : plan().steps(this::idsOf);
  }

  /// Returns those of [#steps] that must be completed before the others; usually none.
  public synchronized List<SyncStep> firstSteps() {
    return unsynced.isEmpty() ? List.of() : plan().nodeFirst();
  }

  /// The token with which a check is written to the catalog, and with which it reads its target if
  /// it is an alias. Empty if only the configuration defines the check and its service, without a
  /// token: the agent then acts for its operator and not for a caller.
  synchronized Optional<String> callerToken(LocalCheck check) {
    LocalService service = services.get(check.serviceId());
    boolean ofOperator =
        check.origin() == Origin.LOCAL
            && check.token().isEmpty()
            && (service == null || service.token().isEmpty());
    return ofOperator ? Optional.empty() : Optional.of(plan().token(check));
  }

  private SyncPlan plan() {
    return new SyncPlan(node, services, checks, withResult, unsynced, unlisted, tokens);
  }

  /// Records that a step is about to be sent.
  ///
  /// @return false if it must be left out, because one of its services or checks no longer needs a
  ///   change. That has requested another round
  public synchronized boolean beginSending(SyncStep step) {
    if (step.covers().keySet().stream()
        .anyMatch(item -> !(item instanceof OfNode) && unsynced.version(item) == null)) {
      return false;
    }
    step.covers().keySet().forEach(unsynced::markSent);
    return true;
  }

  /// Records that an earlier process may have written the present services and checks.
  synchronized void markRestored() {
    unsynced.markAllSent();
  }

  /// Records that the catalog has this version of an item.
  public void markSynced(CatalogItem item, long version) {
    boolean affectsOthers;
    synchronized (this) {
      unsynced.markSynced(item, version);
      affectsOthers = item instanceof OfCheck && unlisted.remove(item.id());
    }
    if (affectsOthers) {
      changes.unsynced();
    }
  }

  /// Records that the servers have refused this version of an item. Rounds leave it out until it
  /// changes, until the next comparison, or until [#retryRefused].
  ///
  /// @return whether its write before that was not refused
  public synchronized boolean markRefused(CatalogItem item, long version) {
    return unsynced.markRefused(item, version);
  }

  /// Lets the next round write the refused items again.
  public synchronized void retryRefused() {
    unsynced.resume();
  }

  /// The number of services and checks whose last write the servers have refused.
  public synchronized int refusedCount() {
    return unsynced.refusedCount();
  }

  /// Whether the servers have refused the last write of a check, with every token.
  public boolean isRefused(String checkId) {
    return unsynced.isRefused(new OfCheck(checkId));
  }

  /// Records the token of an authorized heartbeat. Call it before the status changes, so that the
  /// write of that status can use it.
  ///
  /// @return whether the previous heartbeat had another one
  public boolean heartbeatAuthorized(Check check, String token) {
    if (token.equals(heartbeatTokens.get(check.id()))) {
      return false;
    }
    synchronized (this) {
      LocalCheck current = checks.get(check.id());
      if (current == null
          || current.definition() == null
          || !current.definition().ttl().isPositive()
          || !FoldedName.same(current.serviceId(), check.serviceId())) {
        return false;
      }
      heartbeatTokens.put(check.id(), token);
      return true;
    }
  }

  /// Requests another write of a check now, if its last one was refused.
  ///
  /// @return whether it was
  public boolean retryIfRefused(String checkId) {
    synchronized (this) {
      if (!checks.containsKey(checkId) || !isRefused(checkId)) {
        return false;
      }
      unsynced.add(new OfCheck(checkId));
    }
    changes.unsynced();
    return true;
  }

  /// Returns how to write a check by itself; empty if it was removed.
  public synchronized Optional<CheckWrite> checkWrite(String id) {
    return check(id)
        .map(local -> {
          Check published = unlisted.published(local);
          Stream<String> ofHeartbeat =
              Optional.ofNullable(heartbeatTokens.get(id)).stream()
                  .map(it -> tokens.registration(it, false));
          return new CheckWrite(
              published,
              Stream.concat(Stream.of(plan().token(local)), ofHeartbeat).distinct().toList(),
              hasFailed(local) || !published.equals(local.check()));
        });
  }

  /// A probe is critical until its first result, which says nothing about an instance that the
  /// catalog lists from before a restart. A TTL check is critical because it lacks a heartbeat.
  private boolean hasFailed(LocalCheck check) {
    CheckDefinition definition = check.definition();
    return check.check().status().equals(Check.CRITICAL)
        && (definition == null || definition.ttl().isPositive() || withResult.contains(check.id()));
  }

  /// Whether the agent's token may write the status of a check that is not critical. The status
  /// must be the result of a probe, because a heartbeat has a token of its own. And the catalog
  /// must have the instance's address, and the failures of its other checks.
  public synchronized boolean mayRecover(String checkId) {
    LocalCheck check = checks.get(checkId);
    CheckDefinition definition = check == null ? null : check.definition();
    return definition != null
        && !definition.ttl().isPositive()
        && withResult.contains(checkId)
        && outdatedName(definition.serviceId()).isEmpty()
        && checksOf(definition.serviceId()).stream().noneMatch(this::hasUnreportedFailure);
  }

  private boolean hasUnreportedFailure(LocalCheck check) {
    var item = new OfCheck(check.id());
    return hasFailed(check) && unsynced.version(item) != null && !unsynced.isWithdrawn(item);
  }

  /// Returns the `FailureIds` of the failed checks and deregistered services that the catalog may
  /// still show as healthy. A check that is critical for lack of a first result has not failed.
  public synchronized LongStream unwrittenFailures() {
    return unsynced.failures(
        id -> check(id).filter(it -> it.definition() == null || hasResult(id)));
  }

  /// Records that the catalog lacks a failed check of a service; see [UnlistedFailures].
  ///
  /// @return the other checks of the service, as critical; empty if the check has not failed, or
  ///   has only lost its presence, which must not end the sessions of other checks
  public Optional<List<Check>> markUnlisted(String checkId) {
    Optional<List<Check>> others;
    synchronized (this) {
      others =
          check(checkId)
              .filter(it -> hasFailed(it) && !PresenceOutput.matches(it.check().output()))
              .map(unlisted::add);
    }
    changes.unsynced();
    return others;
  }

  /// The tokens of a removed item's registration, and of the caller who has removed it.
  public synchronized List<String> removalTokens(CatalogItem item) {
    return unsynced.removalTokens(item);
  }

  /// The name of a service's entry in the catalog, if that has a former name, address or port.
  public synchronized Optional<String> outdatedName(String serviceId) {
    return unsynced.outdatedName(new OfService(serviceId));
  }

  /// Records that the agent's token has taken an unsynced item out of discovery.
  public synchronized void markWithdrawn(CatalogItem item) {
    unsynced.markWithdrawn(item);
  }

  /// Whether [#markWithdrawn] was called since the item was last changed or compared.
  public synchronized boolean isWithdrawn(CatalogItem item) {
    return unsynced.isWithdrawn(item);
  }

  /// The secret of the agent's own token.
  public String agentToken() {
    return tokens.agent();
  }

  /// Compares the local state with the catalog and records the differences. If a service allows it,
  /// tags that were changed in the catalog are kept.
  ///
  /// The catalog may have another machine under this node's name. Then this agent registers itself,
  /// but does not change the other machine's services and checks.
  ///
  /// @return whether to compare again after this agent was registered
  public boolean compare(CatalogView found) {
    boolean isOurs = found.node().filter(this::belongsToOther).isEmpty();
    CatalogView catalog = isOurs ? found : new CatalogView(Optional.empty(), List.of(), List.of());
    Set<String> takenTags;
    synchronized (this) {
      catalog.services().forEach(service -> unsynced.markSent(new OfService(service.id())));
      catalog.checks().forEach(check -> unsynced.markSent(new OfCheck(check.id())));
      takenTags =
          new CatalogDiff(node, services, checks, unsynced, unlisted, deferrals).with(catalog);
    }
    changes.services(takenTags);
    return !isOurs;
  }

  private boolean belongsToOther(Node found) {
    return !found.id().isEmpty() && !Ascii.same(found.id(), node.id());
  }
}
