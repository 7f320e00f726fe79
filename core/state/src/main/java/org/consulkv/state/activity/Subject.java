package org.consulkv.state.activity;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The thing that a row of the activity log is about. It has the names that authorize the row,
/// because the thing itself may be gone. Names that do not apply to its kind are empty.
///
/// @param node for a key, the node that runs its check; for a lock, that of the session
/// @param key for [Kind#KEY], also the prefix of a deleted tree; for a refusal, the folder
public record Subject(
    Kind kind, String node, String service, String serviceId, String checkId, Bytes key)
    implements Comparable<Subject> {
  /// The kinds of subjects.
  public enum Kind {
    /// A check of an instance or of a node.
    CHECK,
    /// The maintenance mode of an instance or of a node.
    MAINTENANCE,
    INSTANCE,
    NODE,
    /// The own check of a key.
    KEY,
    LOCK,
    LEADER,
    VOTERS,
    RESTORE,
    /// A time in which a server has refused requests.
    OVERLOAD,
    /// A version of its configuration that an instance has refused.
    REFUSAL,
    /// The room for writes, in memory and on disk.
    STORAGE;

    /// Whether the subject is the cluster itself.
    public boolean isOfCluster() {
      return this == LEADER || this == VOTERS || this == RESTORE || this == STORAGE;
    }
  }

  /// A check, or the maintenance mode for which it stands.
  public static Subject of(Check check) {
    Kind kind = Check.isMaintenance(check.id()) ? Kind.MAINTENANCE : Kind.CHECK;
    return new Subject(
        kind, check.node(), check.serviceName(), check.serviceId(), check.id(), Bytes.EMPTY);
  }

  public static Subject of(Service instance) {
    return new Subject(
        Kind.INSTANCE, instance.node(), instance.name(), instance.id(), "", Bytes.EMPTY);
  }

  /// A subject without a service or key.
  public static Subject of(Kind kind, String node) {
    return of(kind, node, Bytes.EMPTY);
  }

  /// A key or a lock.
  public static Subject of(Kind kind, String node, Bytes key) {
    return new Subject(kind, node, "", "", "", key);
  }

  /// Keeps hash tables fast if many names have the same hash code.
  @Override
  public int compareTo(Subject other) {
    int order = kind.compareTo(other.kind);
    order = order != 0 ? order : node.compareTo(other.node);
    order = order != 0 ? order : service.compareTo(other.service);
    order = order != 0 ? order : serviceId.compareTo(other.serviceId);
    order = order != 0 ? order : checkId.compareTo(other.checkId);
    return order != 0 ? order : key.compareTo(other.key);
  }

  /// Whether both count against the same quota. All instances of a service share one, because a
  /// program that crashes in a loop may have another ID each time.
  boolean sharesQuotaWith(Subject other) {
    if (kind.isOfCluster() || other.kind.isOfCluster()) {
      return kind == other.kind;
    }
    return service.equals(other.service)
        && (!service.isEmpty()
            || (key.equals(other.key) && (!key.isEmpty() || node.equals(other.node))));
  }
}
