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
/// is empty can serve no call, so callers use the former one for a grace period.
///
/// Instances that fail for one cause can leave in several updates. So the former list has all that
/// left within a second of the last one, which would otherwise get the whole load.
///
/// @param departed the instances that left within [#TOGETHER_NANOS] before the last change
record InstanceHistory(List<ServiceInstance> healthy, List<Departure> departed) {
  static final InstanceHistory EMPTY = new InstanceHistory(List.of(), List.of());

  private static final long TOGETHER_NANOS = TimeUnit.SECONDS.toNanos(1);

  record Departure(ServiceInstance instance, long nanos) {}

  /// Returns the history after an update. Another empty list does not extend the grace period.
  InstanceHistory then(List<ServiceInstance> next, long nowNanos) {
    if (next.equals(healthy)) {
      return this;
    }
    Set<List<Object>> present = new HashSet<>();
    next.forEach(instance -> present.add(identity(instance)));
    List<Departure> recent = new ArrayList<>(departed);
    healthy.forEach(instance -> recent.add(new Departure(instance, nowNanos)));
    recent.removeIf(
        it -> nowNanos - it.nanos() > TOGETHER_NANOS || present.contains(identity(it.instance())));
    return new InstanceHistory(next, List.copyOf(recent));
  }

  private static List<Object> identity(ServiceInstance instance) {
    return List.of(instance.id(), instance.host(), instance.port());
  }

  /// Returns how much longer the former instances stand in for an empty list; zero if they do not.
  Duration graceLeft(Duration gracePeriod, long nowNanos) {
    if (!healthy.isEmpty() || departed.isEmpty()) {
      return Duration.ZERO;
    }
    long emptyNanos = Math.max(0, nowNanos - departed.get(departed.size() - 1).nanos());
    return Duration.ofNanos(Math.max(0, TimeUnit.NANOSECONDS.convert(gracePeriod) - emptyNanos));
  }

  /// Returns the instances that get calls.
  List<ServiceInstance> candidates(Duration gracePeriod, long nowNanos) {
    return graceLeft(gracePeriod, nowNanos).isZero()
        ? healthy
        : departed.stream().map(Departure::instance).toList();
  }
}
