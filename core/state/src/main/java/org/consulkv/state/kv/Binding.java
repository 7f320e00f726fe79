package org.consulkv.state.kv;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.jspecify.annotations.Nullable;

/// The checks that decide the health of a key.
///
/// @param checks checks in the catalog; they need not exist
/// @param own null if the key has no check of its own
/// @param deleteAfter how long the key may be critical before it is deleted; zero for no limit
public record Binding(List<CheckRef> checks, @Nullable OwnCheck own, Duration deleteAfter) {
  /// A key without checks. Writing it removes a binding.
  public static final Binding NONE = new Binding(List.of(), null, Duration.ZERO);

  public static final int MAX_CHECKS = 16;

  /// Names a check of a node or of a service.
  ///
  /// @param onlyService null if the check may belong to any service. Otherwise a check of another
  ///   service counts as missing, because the caller that named it might not be allowed to read it.
  public record CheckRef(String node, String id, @Nullable String onlyService)
      implements Comparable<CheckRef> {
    public CheckRef(String node, String id) {
      this(node, id, null);
    }

    @Override
    public int compareTo(CheckRef other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// A check that exists only for its key, and is not in the catalog.
  ///
  /// @param node the node whose agent runs it, or [#SERVERS]
  /// @param type `http`, `tcp`, `grpc` or `ttl`
  /// @param target the URL or address, for display; empty for a TTL check
  /// @param definition the JSON of the agent's definition of a check; servers only store it
  /// @param ttl zero unless the type is `ttl`
  /// @param initialStatus the status before the first result
  /// @param gracePeriod that of the definition; zero for none
  public record OwnCheck(
      String node,
      String type,
      String target,
      Bytes definition,
      Duration ttl,
      String initialStatus,
      Duration gracePeriod) {
    /// In place of a node: the check runs on whichever server leads.
    public static final String SERVERS = "";

    /// The usual memory of a running probe with its connection, its output and a short definition.
    public static final int PROBE_BYTES = 12 << 10;

    private static final int SHORT_DEFINITION_BYTES = 256;

    /// A parsed definition is this many times as large as its JSON if it has many short headers.
    private static final int DEFINITION_FACTOR = 16;

    /// A check without a grace period.
    public OwnCheck(
        String node,
        String type,
        String target,
        Bytes definition,
        Duration ttl,
        String initialStatus) {
      this(node, type, target, definition, ttl, initialStatus, Duration.ZERO);
    }

    /// The memory of a running probe. Servers add it up when they apply commands, so another
    /// estimate needs a new state version.
    public static long probeBytes(Bytes definition) {
      return PROBE_BYTES
          + (long) DEFINITION_FACTOR * Math.max(0, definition.length() - SHORT_DEFINITION_BYTES);
    }

    public boolean isOfServers() {
      return node.equals(SERVERS);
    }

    /// Whether one agent probes, so that the result is only as good as the health of its node.
    public boolean dependsOnNode() {
      return !isOfServers() && ttl.isZero();
    }

    /// Whether it only waits for heartbeats, so that no agent or server connects anywhere for it.
    public boolean isTtl() {
      return ttl.isPositive();
    }

    public OwnCheck withNode(String other) {
      return new OwnCheck(other, type, target, definition, ttl, initialStatus, gracePeriod);
    }
  }

  public Binding {
    checks = List.copyOf(checks);
  }

  public boolean isEmpty() {
    return checks.isEmpty() && own == null;
  }
}
