package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The healthy instances of a service, and those that it had just before it lost them all.
///
/// When an agent crashes, all its instances leave discovery although they still serve. A list that
/// is empty can serve no call, so callers use the former one for a grace period, [#without] those
/// that are known to be down.
///
/// Instances that fail for one cause can leave in several updates. So the former list has all that
/// left within a second of the last one, which would otherwise get the whole load.
///
/// @param healthy the instances of `listed`
/// @param departed the instances that left within [#TOGETHER_NANOS] before the last change
record InstanceHistory(
    List<ListedInstance> listed, List<ServiceInstance> healthy, List<Departure> departed) {
  static final InstanceHistory EMPTY = new InstanceHistory(List.of(), List.of(), List.of());

  private static final long TOGETHER_NANOS = TimeUnit.SECONDS.toNanos(1);

  record Departure(ListedInstance row, long nanos) {}

  /// Returns the history after an update. Another empty list does not extend the grace period.
  InstanceHistory then(List<ListedInstance> next, long nowNanos) {
    if (next.equals(listed)) {
      return this;
    }
    Set<String> present = new HashSet<>();
    next.forEach(instance -> present.add(identity(instance)));
    List<Departure> recent = new ArrayList<>(departed);
    listed.forEach(instance -> recent.add(new Departure(instance, nowNanos)));
    recent.removeIf(
        it -> nowNanos - it.nanos() > TOGETHER_NANOS || present.contains(identity(it.row())));
    return new InstanceHistory(
        next, next.stream().map(ListedInstance::instance).toList(), List.copyOf(recent));
  }

  /// The former instances if no healthy one remains; otherwise none.
  List<ListedInstance> standIns() {
    return healthy.isEmpty() ? departed.stream().map(Departure::row).toList() : List.of();
  }

  /// Forgets former instances.
  InstanceHistory without(Set<ListedInstance> down) {
    return down.isEmpty()
        ? this
        : new InstanceHistory(
            listed, healthy, departed.stream().filter(it -> !down.contains(it.row())).toList());
  }

  /// Neither a port nor a host contains a space.
  private static String identity(ListedInstance row) {
    ServiceInstance instance = row.instance();
    return instance.port() + " " + instance.host() + " " + instance.id();
  }

  /// Returns how much longer the former instances stand in for an empty list; zero if they do not.
  Duration graceLeft(Duration gracePeriod, long nowNanos) {
    if (!healthy.isEmpty() || departed.isEmpty()) {
      return Duration.ZERO;
    }
    long emptyNanos = Math.max(0, nowNanos - departed.getLast().nanos());
    return Duration.ofNanos(Math.max(0, TimeUnit.NANOSECONDS.convert(gracePeriod) - emptyNanos));
  }

  /// Returns the instances that get calls.
  List<ServiceInstance> candidates(Duration gracePeriod, long nowNanos) {
    return graceLeft(gracePeriod, nowNanos).isZero()
        ? healthy
        : standIns().stream().map(ListedInstance::instance).toList();
  }
}
