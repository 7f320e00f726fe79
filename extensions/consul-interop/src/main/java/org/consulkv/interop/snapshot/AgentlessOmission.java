package org.consulkv.interop.snapshot;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;

/// Leaves the virtual node out of an export, as if it had been deregistered at the index of the
/// state. Consul would run none of its checks, so dead instances would stay passing, and sessions
/// that depend on them would keep their locks.
///
/// Threading: immutable after construction.
final class AgentlessOmission {
  private final Snapshot state;
  private final boolean applies;
  private final Map<SessionId, Session.Behavior> sessions = new HashMap<>();

  /// @param forServers false for records that are only read, which keep everything
  AgentlessOmission(Snapshot state, boolean forServers) {
    this.state = state;
    applies = forServers && AgentlessNode.of(state).isPresent();
    if (applies) {
      state
          .rows(SessionTable.TABLE)
          .forEach(session -> {
            if (omitsNode(session.node())) {
              sessions.put(session.id(), session.behavior());
            }
          });
    }
  }

  boolean omitsNode(String name) {
    return applies && AgentlessNode.hasName(name);
  }

  boolean omits(PreparedQuery query) {
    return !query.session().isEmpty()
        && SessionId.parse(query.session()).filter(sessions::containsKey).isPresent();
  }

  /// The key after the end of an omitted session; empty if that deletes it.
  Optional<KvEntry> remainderOf(KvEntry key) {
    Session.Behavior behavior = key.session().map(sessions::get).orElse(null);
    if (behavior == null) {
      return Optional.of(key);
    }
    return behavior == Session.Behavior.DELETE
        ? Optional.empty()
        : Optional.of(
            new KvEntry(
                key.key(),
                key.value(),
                key.flags(),
                key.lockIndex(),
                null,
                key.createIndex(),
                state.index()));
  }

  /// The keys that are deleted with an omitted session.
  List<KvTable.Tombstone> tombstones() {
    List<KvTable.Tombstone> deleted = new ArrayList<>();
    if (sessions.containsValue(Session.Behavior.DELETE)) {
      state
          .rows(KvTable.TABLE)
          .forEach(key -> {
            if (remainderOf(key).isEmpty()) {
              deleted.add(new KvTable.Tombstone(key.key(), state.index()));
            }
          });
    }
    return deleted;
  }

  /// Advances the indexes of what differs from the state, so that blocking queries see the change.
  void advance(Map<String, Long> indexes) {
    if (!applies) {
      return;
    }
    List<Table<?>> tables =
        sessions.isEmpty()
            ? List.of(CatalogTables.NODES, CatalogTables.SERVICES, CatalogTables.CHECKS)
            : List.of(
                CatalogTables.NODES,
                CatalogTables.SERVICES,
                CatalogTables.CHECKS,
                SessionTable.TABLE,
                KvTable.TABLE,
                QueryTable.TABLE);
    tables.forEach(table -> indexes.put(table.name(), state.index()));
    indexes.put(IndexNames.service(CatalogTables.LAST_INSTANCE_REMOVED), state.index());
    for (Service instance : instances()) {
      state
          .first(CatalogTables.CHANGE_SERVICE, instance.name(), WatchSet.NONE)
          .ifPresent(row -> indexes.put(IndexNames.service(row.service()), state.index()));
    }
  }

  private List<Service> instances() {
    return state
        .prefix(CatalogTables.SERVICE_ID, Index.nameKey(AgentlessNode.NAME), WatchSet.NONE)
        .toList();
  }

  void addTo(ConversionReport report) {
    if (!applies) {
      return;
    }
    omit(
        report,
        "agentless instances",
        "Consul would not run their checks; register them with agents",
        instances().size());
    omit(
        report,
        "agentless sessions",
        "their locks are released or deleted; clients must create new sessions",
        sessions.size());
    omit(
        report,
        "prepared queries",
        "they are deleted with their session",
        state.rows(QueryTable.TABLE).toList().stream().filter(this::omits).count());
  }

  private static void omit(ConversionReport report, String what, String why, long count) {
    if (count > 0) {
      report.omit(what, why, count);
    }
  }
}
