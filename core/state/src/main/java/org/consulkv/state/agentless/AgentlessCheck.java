package org.consulkv.state.agentless;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;

/// How the leader runs a check of the virtual node. Its status is in the catalog, so a result
/// changes this row only if it is the first, or opens a presence request. A maintenance check has
/// no such row.
///
/// @param registeredIndex distinguishes it from earlier registrations with the same id
/// @param reported false until it has a result
/// @param presence the id of its latest presence request; empty if there is none
/// @param holder the same for all checks of an instance
public record AgentlessCheck(
    Definition definition,
    long registeredIndex,
    boolean reported,
    String presence,
    InstanceHolder holder,
    long index) {
  /// Starts each [#registration]. No id of a key's own check does.
  public static final String REGISTRATION_PREFIX = "agentless:";

  public static final Index<AgentlessCheck, String> ID =
      Index.unique("id", AgentlessCheck::id, Index::nameKey);

  /// The checks that wait for heartbeats.
  public static final Index<AgentlessCheck, String> TTL =
      Index.sparseUnique(
          "ttl",
          row -> Optional.of(row.id()).filter(_ -> !row.definition.isProbed()),
          Index::nameKey);

  /// The checks that the leader probes.
  public static final Index<AgentlessCheck, String> PROBED =
      Index.sparseUnique(
          "probed",
          row -> Optional.of(row.id()).filter(_ -> row.definition.isProbed()),
          Index::nameKey);

  public static final Table<AgentlessCheck> TABLE =
      Table.of(36, AgentlessCodec.AGENTLESS_CHECK, AgentlessCheck::index, ID, TTL, PROBED);

  /// A check as it was registered.
  ///
  /// @param id unique in the datacenter
  /// @param interval as the catalog shows it; empty for a TTL check
  /// @param timeout likewise
  /// @param own the same form in which a key stores its own check; it may have secrets
  /// @param deregisterAfter how long it may be critical before its instance is removed; zero for
  ///   the leader's default
  /// @param outputMaxSize the longest output of a heartbeat in bytes; zero for the agent's limit
  public record Definition(
      String id,
      String name,
      String notes,
      String serviceId,
      String interval,
      String timeout,
      OwnCheck own,
      Duration deregisterAfter,
      int outputMaxSize) {
    public boolean isProbed() {
      return own.ttl().isZero();
    }

    /// The memory that it needs on the leader while it is probed; zero for a TTL check.
    public long probeBytes() {
      return isProbed() ? OwnCheck.probeBytes(own.definition()) : 0;
    }

    /// Its row in the catalog before the first result.
    public Check initialRow() {
      return new Check(
          AgentlessNode.NAME,
          id,
          name,
          own.initialStatus(),
          notes,
          "",
          serviceId,
          "",
          null,
          own.type(),
          interval,
          timeout,
          0,
          Check.Definition.NONE,
          0,
          0);
    }
  }

  public String id() {
    return definition.id();
  }

  /// Identifies this registration of the check. A result names it, so that one that arrives late
  /// does not count for a successor.
  public String registration() {
    return REGISTRATION_PREFIX + registeredIndex + ":" + id();
  }

  /// The id of the check that a [#registration] names.
  public static String idOf(String registration) {
    return registration.substring(registration.indexOf(':', REGISTRATION_PREFIX.length()) + 1);
  }

  /// Empty if the check was removed or registered again.
  public static Optional<AgentlessCheck> find(StateView view, String registration) {
    return view.first(ID, idOf(registration), WatchSet.NONE)
        .filter(row -> row.registration().equals(registration));
  }

  /// Returns the holder of an instance. One without checks has none.
  public static InstanceHolder holderOf(StateView view, String serviceId) {
    return ofInstance(view, serviceId)
        .map(AgentlessCheck::holder)
        .findFirst()
        .orElse(InstanceHolder.NONE);
  }

  /// Returns the rows of the checks of an instance.
  public static Stream<AgentlessCheck> ofInstance(StateView view, String serviceId) {
    return view
        .all(CatalogTables.CHECK_NODE_SERVICE, AgentlessNode.scoped(serviceId), WatchSet.NONE)
        .toList()
        .stream()
        .flatMap(check -> view.first(ID, check.id(), WatchSet.NONE).stream());
  }

  /// Its row in the catalog.
  public Optional<Check> row(StateView view) {
    return view.first(CatalogTables.CHECK_ID, AgentlessNode.scoped(id()), WatchSet.NONE);
  }

  /// The status to store for a result; see [CheckResult#status].
  public String statusFor(CheckResult result) {
    return result.status().isEmpty() ? definition.own().initialStatus() : result.status();
  }
}
