package org.consulkv.state.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.Check;

/// Replays the activity log, and finds the services and keys whose latest event is a removal while
/// a check had failed.
///
/// The row of an instance names a critical check of its own, but not one that is starting. It says
/// nothing of maintenance mode or of the checks of the node, so the replay follows their rows. If
/// one command removes several instances of a service, one failure among them is enough.
///
/// Maintenance mode hides an outage, so it counts only while it is certain. Its end may have no row
/// after a restore.
///
/// The row of a key is the removal of its check. It is superseded by a later row of that key, and
/// by one of a healthy key in the same folder, which has replaced it.
///
/// Threading: confined to one thread.
final class FailedRemovals {
  private final Map<FoldedName, Outage> services = new LinkedHashMap<>();

  /// By folder, and then by key.
  private final Map<Bytes, Map<Bytes, Outage>> keys = new LinkedHashMap<>();

  /// By node, the ids of the instances in maintenance mode, and the empty id for the node itself.
  private final Map<FoldedName, Set<FoldedName>> inMaintenance = new HashMap<>();

  /// By node, the ids of its own checks that are critical.
  private final Map<FoldedName, Set<String>> criticalChecks = new HashMap<>();

  /// The instances that the latest command has removed without a known failure. The row of their
  /// node may follow, and name one.
  private final List<Activity> justRemoved = new ArrayList<>();

  /// Adds an outage that was found earlier. Call it before the first row.
  void assume(Outage outage) {
    Subject subject = outage.subject();
    BinaryOperator<Outage> later = (a, b) -> a.precedes(b.removal()) ? b : a;
    if (outage.isOfKey()) {
      keysBeside(subject.key()).merge(subject.key(), outage, later);
    } else {
      services.merge(FoldedName.of(subject.service()), outage, later);
    }
  }

  /// Call it in the order of the ids.
  void add(Activity row) {
    if (!justRemoved.isEmpty() && justRemoved.getFirst().index() != row.index()) {
      justRemoved.clear();
    }
    switch (row.transition().subject().kind()) {
      case MAINTENANCE -> addMaintenance(row.transition());
      case CHECK -> addCheck(row.transition());
      case INSTANCE -> addInstance(row);
      case NODE -> addNode(row.transition());
      case KEY -> addKey(row);
      case RESTORE -> inMaintenance.clear();
      case LOCK, LEADER, VOTERS, OVERLOAD, REFUSAL -> {}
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

  private void addMaintenance(Transition change) {
    Subject subject = change.subject();
    update(
        inMaintenance,
        subject.node(),
        FoldedName.of(subject.serviceId()),
        change.to().equals(Transition.ON));
  }

  private void addCheck(Transition change) {
    Subject subject = change.subject();
    if (change.isFailure()) { // which no check is in maintenance mode
      update(inMaintenance, subject.node(), FoldedName.of(subject.serviceId()), false);
      update(inMaintenance, subject.node(), FoldedName.of(""), false);
    }
    if (subject.serviceId().isEmpty()) {
      update(criticalChecks, subject.node(), subject.checkId(), change.to().equals(Check.CRITICAL));
    }
  }

  private static <T> void update(
      Map<FoldedName, Set<T>> byNode, String node, T element, boolean isPresent) {
    Set<T> set = byNode.computeIfAbsent(FoldedName.of(node), _ -> new LinkedHashSet<>());
    var _ = isPresent ? set.add(element) : set.remove(element);
  }

  private void addInstance(Activity row) {
    Transition change = row.transition();
    Subject subject = change.subject();
    var service = FoldedName.of(subject.service());
    boolean isRemoval = change.to().equals(Transition.DEREGISTERED);
    Outage known = services.get(service);
    if (known != null
        && known.precedes(row)
        && !(isRemoval && known.removal().index() == row.index())) {
      services.remove(service);
    }
    if (!isRemoval) {
      return;
    }

    var node = FoldedName.of(subject.node());
    Set<FoldedName> excused = inMaintenance.get(node);
    if (excused != null
        && (excused.remove(FoldedName.of(subject.serviceId()))
            || excused.contains(FoldedName.of("")))) {
      return;
    }
    Set<String> ofNode = criticalChecks.getOrDefault(node, Set.of());
    if (!change.reason().isEmpty()) {
      addFailure(row, change.reason());
    } else if (!ofNode.isEmpty()) {
      addFailure(row, "check " + ofNode.iterator().next() + " was critical");
    } else {
      justRemoved.add(row);
    }
  }

  private void addNode(Transition change) {
    String node = change.subject().node();
    for (Activity row : justRemoved) {
      if (!change.reason().isEmpty() && FoldedName.same(node, row.transition().subject().node())) {
        addFailure(row, change.reason());
      }
    }
    justRemoved.clear();
    inMaintenance.remove(FoldedName.of(node));
    criticalChecks.remove(FoldedName.of(node));
  }

  private void addFailure(Activity row, String reason) {
    services.putIfAbsent(FoldedName.of(row.transition().subject().service()), outage(row, reason));
  }

  private void addKey(Activity row) {
    Transition change = row.transition();
    Bytes key = change.subject().key();
    Map<Bytes, Outage> folder = keysBeside(key);
    if (change.to().equals(Check.PASSING) || change.to().equals(Check.WARNING)) {
      folder.values().removeIf(known -> known.precedes(row));
    } else {
      folder.computeIfPresent(key, (_, known) -> known.precedes(row) ? null : known);
    }
    if (change.to().equals(Transition.REMOVED) && change.from().equals(Check.CRITICAL)) {
      String reason = change.reason().isEmpty() ? "its check was critical" : change.reason();
      folder.putIfAbsent(key, outage(row, reason));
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
