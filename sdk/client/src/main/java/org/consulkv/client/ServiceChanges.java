package org.consulkv.client;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;

/// The changes of the healthy instances of a service, or all of them. No instance is both written
/// and deleted. No method blocks or contacts an agent.
///
/// @param index the index of the state that the changes lead to
/// @param reset whether `written` has all instances, which replace those that you know. This
///   happens at the start, after a restore, and if the agent does not have the changes that you
///   missed
/// @param written the instances that are new, have recovered or have changed. A change may concern
///   only their checks or their node
/// @param deleted the instances that were deregistered, fail, or have lost a required tag
public record ServiceChanges(
    long index, boolean reset, Map<Id, ServiceInstance> written, Set<Id> deleted) {
  /// Copies the collections.
  public ServiceChanges {
    written = HashCopies.of(written);
    deleted = HashCopies.of(deleted);
  }

  /// Identifies an instance in its datacenter.
  ///
  /// @param node the name of its node
  /// @param serviceId its [ServiceInstance#id], which is unique only on that node
  public record Id(String node, String serviceId) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return Comparator.comparing(Id::node).thenComparing(Id::serviceId).compare(this, other);
    }
  }
}
