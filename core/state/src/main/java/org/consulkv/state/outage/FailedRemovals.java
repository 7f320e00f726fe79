package org.consulkv.state.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// Replays the activity log, and finds the services and keys that were removed while a check had
/// failed, and have not been healthy since.
///
/// The row of an instance names a critical check of its own. It says nothing of maintenance mode,
/// of the checks of the node, or of checks that were removed just before, so the replay
/// [follows][ReplayedHealth] their rows. If one command removes several instances of a service, one
/// failure among them is enough.
///
/// Maintenance mode hides an outage, so it counts only while it is certain. Its end may have no row
/// after a restore.
///
/// The row of a key is the removal of its check. It is superseded by the row of a healthy key in
/// the same folder.
///
/// Threading: confined to one thread.
final class FailedRemovals {
  private final Snapshot state;
  private final Map<FoldedName, Outage> services = new LinkedHashMap<>();

  /// By folder, and then by key.
  private final Map<Bytes, Map<Bytes, Outage>> keys = new LinkedHashMap<>();

  private final Map<FoldedName, ReplayedHealth> nodes = new HashMap<>();

  /// The instances that the latest command has removed without a known failure. The row of their
  /// node may follow, and name one.
  private final List<Activity> justRemoved = new ArrayList<>();

  private long restoreIndex;

  FailedRemovals(Snapshot state) {
    this.state = state;
  }

  /// Whether a row can start an outage. A log without such rows needs no replay.
  static boolean isRemoval(Activity row) {
    Transition change = row.transition();
    Subject.Kind kind = change.subject().kind();
    return (kind == Subject.Kind.INSTANCE && change.to().equals(Transition.DEREGISTERED))
        || (kind == Subject.Kind.KEY && change.to().equals(Transition.REMOVED));
  }

  /// Call it in the order of the ids.
  void add(Activity row) {
    if (!justRemoved.isEmpty() && justRemoved.getFirst().index() != row.index()) {
      justRemoved.clear();
    }
    Transition change = row.transition();
    switch (change.subject().kind()) {
      case MAINTENANCE ->
          ownerOf(change.subject()).isInMaintenance = change.to().equals(Transition.ON);
      case CHECK -> addCheck(row);
      case INSTANCE -> addInstance(row);
      case NODE -> addNode(row);
      case KEY -> addKey(row);
      case RESTORE -> addRestore(row);
      case LOCK, LEADER, VOTERS, OVERLOAD, REFUSAL, STORAGE -> {}
    }
  }

  Stream<Outage> all() {
    return Stream.concat(
        services.values().stream(), keys.values().stream().flatMap(it -> it.values().stream()));
  }

  Collection<Outage> ofServices() {
    return services.values();
  }

  /// By folder, and then by key.
  Map<Bytes, Map<Bytes, Outage>> ofKeys() {
    return keys;
  }

  /// Whether a present instance is healthy, or has been since the removal. Call it after the last
  /// row.
  boolean hasRecovered(Outage outage, Service instance, long nowMillis) {
    ReplayedHealth health = ownerOf(Subject.of(instance));
    health.observeNode(node(instance.node()));
    boolean isHealthy = !health.isTornDown(nowMillis);
    for (String owner : List.of("", instance.id())) {
      var id = new NodeScopedId(instance.node(), owner);
      for (Check check : state.all(CatalogTables.CHECK_NODE_SERVICE, id, WatchSet.NONE).toList()) {
        String now = Transition.stateOf(check.status(), CheckHistory.isStarting(state, check));
        isHealthy &= ReplayedHealth.isHealthy(now) || Check.isMaintenance(check.id());
        if (now.equals(Transition.STARTING) && !owner.isEmpty()) {
          health.wasStarting(check.id());
        }
      }
    }
    return isHealthy || health.healthyAt().filter(outage::isBefore).isPresent();
  }

  private ReplayedHealth node(String name) {
    return nodes.computeIfAbsent(FoldedName.of(name), _ -> new ReplayedHealth());
  }

  private ReplayedHealth ownerOf(Subject subject) {
    ReplayedHealth node = node(subject.node());
    return subject.serviceId().isEmpty()
        ? node
        : node.instances.computeIfAbsent(
            FoldedName.of(subject.serviceId()), _ -> new ReplayedHealth());
  }

  private void addCheck(Activity row) {
    Subject subject = row.transition().subject();
    ReplayedHealth node = node(subject.node());
    ReplayedHealth owner = ownerOf(subject);
    if (row.transition().isFailure()) { // which no check is in maintenance mode
      owner.isInMaintenance = false;
      node.isInMaintenance = false;
    }
    owner.addCheck(row, subject.serviceId().isEmpty() ? null : node, row.index() == restoreIndex);
  }

  private void addRestore(Activity row) {
    restoreIndex = row.index();
    boolean isListed = row.transition().reason().endsWith(Transition.ALL_CHANGES_FOLLOW);
    nodes.values().forEach(node -> node.restore(isListed));
    if (!isListed) {
      assumeRestoredNodeChecks(row);
    }
  }

  /// A check was restored to the state from which its next row leads, or else to its present one.
  private void assumeRestoredNodeChecks(Activity restore) {
    Set<NodeScopedId> known = new HashSet<>();
    for (var rows = Activity.after(state, restore.id(), WatchSet.NONE); rows.hasNext(); ) {
      Transition next = rows.next().transition();
      Subject subject = next.subject();
      if (subject.kind() == Subject.Kind.RESTORE) {
        return;
      }
      if (subject.kind() == Subject.Kind.CHECK
          && subject.serviceId().isEmpty()
          && known.add(new NodeScopedId(subject.node(), subject.checkId()))) {
        node(subject.node()).assume(subject.checkId(), next.from());
      }
    }
    for (CheckHistory check : state.everything(CheckHistory.OF_NODE, WatchSet.NONE).toList()) {
      String now = Transition.stateOf(check.history().status(), check.isStarting());
      if (now.equals(Check.CRITICAL)
          && !Check.isMaintenance(check.id())
          && !known.contains(new NodeScopedId(check.node(), check.id()))) {
        node(check.node()).assume(check.id(), now);
      }
    }
  }

  private void addInstance(Activity row) {
    Transition change = row.transition();
    Subject subject = change.subject();
    ReplayedHealth node = node(subject.node());
    if (!change.to().equals(Transition.DEREGISTERED)) {
      node.instances.remove(FoldedName.of(subject.serviceId()));
      ownerOf(subject).registeredIndex = row.index();
      return;
    }
    ReplayedHealth instance = ownerOf(subject);
    node.instances.remove(FoldedName.of(subject.serviceId()));
    if (change.from().equals(Transition.STARTING)) {
      instance.someCheckWasStarting();
    } else if (change.reason().isEmpty()) {
      instance.observe(row, node);
    }
    Optional<Activity> healthyAt = instance.healthyAt();
    services.computeIfPresent(
        FoldedName.of(subject.service()),
        (_, known) -> healthyAt.filter(known::isBefore).isPresent() ? null : known);

    if (!instance.isInMaintenance && !node.isInMaintenance) {
      failureOf(change, instance.removedCriticalCheck(row.timeMillis()).or(node::criticalCheck))
          .ifPresentOrElse(reason -> addFailure(row, reason), () -> justRemoved.add(row));
    }
  }

  /// @param check counts if the row of the removal names none
  private static Optional<String> failureOf(Transition removal, Optional<String> check) {
    return removal.reason().isEmpty()
        ? check.map(id -> "check " + id + " was critical")
        : Optional.of(removal.reason());
  }

  private void addNode(Activity row) {
    String name = row.transition().subject().node();
    Optional<String> failure =
        failureOf(row.transition(), node(name).removedCriticalCheck(row.timeMillis()));
    if (failure.isPresent()) {
      justRemoved.stream()
          .filter(removal -> FoldedName.same(name, removal.transition().subject().node()))
          .forEach(removal -> addFailure(removal, failure.get()));
    }
    if (row.index() != restoreIndex) { // a restore lists all instances before their nodes
      justRemoved.clear();
    }
    nodes.remove(FoldedName.of(name));
  }

  private void addFailure(Activity row, String reason) {
    services.merge(
        FoldedName.of(row.transition().subject().service()),
        outage(row, reason),
        (known, next) -> known.isBefore(row) ? next : known);
  }

  private void addKey(Activity row) {
    Transition change = row.transition();
    Bytes key = change.subject().key();
    Map<Bytes, Outage> folder = keysBeside(key);
    if (ReplayedHealth.isHealthy(change.to())) {
      folder.values().removeIf(known -> known.precedes(row));
    } else if (ReplayedHealth.isHealthy(change.from())) {
      folder.values().removeIf(known -> known.isBefore(row));
    } else if (change.to().equals(Transition.REMOVED) && change.from().equals(Check.CRITICAL)) {
      String reason = change.reason().isEmpty() ? "its check was critical" : change.reason();
      folder.merge(key, outage(row, reason), (known, next) -> known.precedes(row) ? next : known);
    }
  }

  private Map<Bytes, Outage> keysBeside(Bytes key) {
    int end = key.length();
    while (end > 0 && key.at(end - 1) != '/') {
      end--;
    }
    return keys.computeIfAbsent(key.slice(0, end), _ -> new LinkedHashMap<>());
  }

  private static Outage outage(Activity row, String reason) {
    Transition change = row.transition().because(reason);
    return new Outage(new Activity(row.id(), row.index(), row.timeMillis(), false, change));
  }
}
