package org.consulkv.state.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The owner of locks. A session ends when it is destroyed, or is invalidated: when its TTL
/// expires, its node is removed, or one of its checks becomes critical or is removed.
///
/// @param node name of the node that it belongs to
/// @param lockDelay how long its keys cannot be locked again after it was invalidated
/// @param ttl the TTL as the client wrote it; empty if the session does not expire
/// @param checks ids from the deprecated field `Checks`: further checks of the node that it depends
///   on
/// @param nodeChecks ids of the node's checks that it depends on; null is reported as `null`
/// @param serviceChecks ids of service checks that it depends on; null is reported as `null`
/// @param owner null if it was created without ACLs, or by a release that stored none
public record Session(
    SessionId id,
    String name,
    String node,
    Duration lockDelay,
    Behavior behavior,
    String ttl,
    List<String> checks,
    @Nullable List<String> nodeChecks,
    @Nullable List<String> serviceChecks,
    @Nullable SessionOwner owner,
    long createIndex,
    long modifyIndex) {

  /// The effect of the session's end on the keys that it has locked.
  public enum Behavior {
    RELEASE("release"),
    DELETE("delete");

    private final String word;

    Behavior(String word) {
      this.word = word;
    }

    /// The name in the API.
    public String word() {
      return word;
    }
  }

  public Session {
    checks = List.copyOf(checks);
    nodeChecks = nodeChecks == null ? null : List.copyOf(nodeChecks);
    serviceChecks = serviceChecks == null ? null : List.copyOf(serviceChecks);
  }

  /// The ids of all checks that it depends on.
  public List<String> dependencies() {
    List<String> ids = new ArrayList<>(checks);
    ids.addAll(nodeChecks == null ? List.of() : nodeChecks);
    ids.addAll(serviceChecks == null ? List.of() : serviceChecks);
    return ids;
  }

  /// The same session with this index as CreateIndex and ModifyIndex.
  public Session createdAt(long index) {
    return new Session(
        id,
        name,
        node,
        lockDelay,
        behavior,
        ttl,
        checks,
        nodeChecks,
        serviceChecks,
        owner,
        index,
        index);
  }
}
