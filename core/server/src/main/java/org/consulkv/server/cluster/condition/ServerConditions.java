package org.consulkv.server.cluster.condition;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// Describes the conditions that the log reports, with names instead of node ids. It needs no
/// leader.
///
/// Threading: thread-safe.
///
/// @param self this server's node id
/// @param names returns the name for a node id
public record ServerConditions(String self, LogHealth health, UnaryOperator<String> names) {
  /// Takes names from the pool, and otherwise from the catalog, because gossip does not report
  /// servers that failed before this one started. The last resort is the id with its address.
  public static ServerConditions of(
      String self, ReplicatedLog<?> log, ClusterMembers pool, Supplier<Snapshot> state) {
    return new ServerConditions(
        self,
        log.health(),
        id ->
            pool.members().stream()
                .filter(member -> member.server().isPresent() && member.id().equals(id))
                .map(ClusterMember::name)
                .findFirst()
                .or(() -> CatalogQueries.nodeById(state.get(), WatchSet.NONE, id).map(Node::name))
                .orElseGet(() -> withAddress(id, log.status())));
  }

  private static String withAddress(String id, LogStatus status) {
    return status.peers().stream()
        .filter(peer -> peer.id().equals(id) && !peer.address().isEmpty())
        .map(peer -> id + "@" + peer.address())
        .findFirst()
        .orElse(id);
  }

  /// The conditions of this server and of those that have reported one, by node id.
  public Map<String, ServerCondition> all() {
    Map<String, ServerCondition> all = new TreeMap<>(health.peers());
    all.put(self, health.condition());
    return all;
  }

  /// The servers that are not healthy, by node id.
  public Map<String, ConditionReport> degraded() {
    Map<String, ConditionReport> degraded = new TreeMap<>();
    all()
        .forEach((id, condition) -> {
          if (!condition.isHealthy()) {
            degraded.put(id, describe(id, condition));
          }
        });
    return degraded;
  }

  public ConditionReport describe(String id, ServerCondition condition) {
    return new ConditionReport(
        names.apply(id),
        condition.cause(),
        condition.detail(),
        absent(condition).stream().map(names).sorted().toList());
  }

  /// The ids of the awaited voters, without those that run and are damaged too: no one should be
  /// advised to start them.
  public List<String> absent(ServerCondition condition) {
    Map<String, ServerCondition> known = all();
    return condition.awaited().stream()
        .filter(id -> known.getOrDefault(id, ServerCondition.HEALTHY).hasValidState())
        .toList();
  }
}
