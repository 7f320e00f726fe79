package org.consulkv.state.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.GoDuration;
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
/// @param stopTime null unless it [is self-fencing][#isSelfFencing]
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
    long modifyIndex,
    @Nullable Duration stopTime) {
  /// The clocks of the holder and the leader may differ in their rate by this part.
  private static final int DRIFT_DIVISOR = 20;

  /// Time for a holder's timer to fire.
  private static final Duration MARGIN = Duration.ofMillis(250);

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

  /// An ordinary session.
  public Session(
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
    this(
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
        createIndex,
        modifyIndex,
        null);
  }

  /// Whether its holder stops trusting its locks one TTL after it has sent its last successful
  /// renewal, and has stopped its work [#stopTime] later.
  public boolean isSelfFencing() {
    return stopTime != null;
  }

  /// The time from a renewal until it expires; zero if it never does. Consul's clients count on
  /// twice the TTL.
  public Duration lifetime() {
    Duration trusted = ttl.isEmpty() ? Duration.ZERO : GoDuration.parse(ttl);
    if (stopTime == null) {
      return trusted.plus(trusted);
    }
    long nanos = trusted.plus(stopTime).toNanos();
    return MARGIN.plusNanos(nanos + nanos / DRIFT_DIVISOR);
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
    return copy(id, owner, index);
  }

  /// A new session with the same settings.
  public Session successor(SessionId newId, @Nullable SessionOwner creator) {
    return copy(newId, creator, 0);
  }

  private Session copy(SessionId newId, @Nullable SessionOwner creator, long index) {
    return new Session(
        newId,
        name,
        node,
        lockDelay,
        behavior,
        ttl,
        checks,
        nodeChecks,
        serviceChecks,
        creator,
        index,
        index,
        stopTime);
  }
}
