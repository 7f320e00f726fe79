package org.consulkv.state.cascade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Transaction;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionTable;

/// Caches the intermediate results of one command on the catalog. Its time then grows with the
/// number of its checks plus the rows of their node, and not with their product.
///
/// Threading: confined to the apply thread.
final class CatalogWork {
  private final Set<FoldedName> markedNodes = new HashSet<>();

  /// By node, then by check. No command on the catalog creates sessions.
  private final Map<FoldedName, Map<FoldedName, List<Session>>> dependents = new HashMap<>();

  private final Set<OrderedKey> endedNames = new HashSet<>();

  private final Set<OrderedKey> endedMaintenance = new HashSet<>();
  private long copiedBytes;

  static CatalogWork of(Transaction txn) {
    return txn.scratch(CatalogWork.class, CatalogWork::new);
  }

  /// Returns true at the first call for a node.
  boolean marksServicesOn(String node) {
    return markedNodes.add(FoldedName.of(node));
  }

  /// Returns true at the first call for a name of sessions on a node.
  boolean endsChecksOf(Session session) {
    return endedNames.add(
        OrderedKey.of(FoldedName.of(session.node()), FoldedName.of(session.name())));
  }

  /// Returns true at the first call for the instance or node of a check.
  boolean endsMaintenanceOf(Check check) {
    return endedMaintenance.add(
        OrderedKey.of(FoldedName.of(check.node()), FoldedName.of(check.serviceId())));
  }

  /// Returns the sessions that depend on a check, once. Some may have ended already.
  List<Session> takeDependents(Transaction txn, Check check) {
    if (AgentlessNode.is(txn, check.node())) {
      return CheckDependent.sessionsOf(txn, check.id());
    }
    List<Session> sessions =
        dependents
            .computeIfAbsent(FoldedName.of(check.node()), _ -> byCheck(txn, check.node()))
            .remove(FoldedName.of(check.id()));
    return sessions == null ? List.of() : sessions;
  }

  private static Map<FoldedName, List<Session>> byCheck(Transaction txn, String node) {
    Map<FoldedName, List<Session>> byCheck = new HashMap<>();
    txn.all(SessionTable.NODE, node, WatchSet.NONE)
        .forEach(session -> {
          for (String id : session.dependencies()) {
            byCheck.computeIfAbsent(FoldedName.of(id), _ -> new ArrayList<>()).add(session);
          }
        });
    return byCheck;
  }

  /// Counts the bytes that one more check copies from its service.
  ///
  /// @throws CatalogConflict if the command copies too much
  void copy(Service service) throws CatalogConflict {
    copiedBytes += service.bytesPerCheck();
    if (copiedBytes > CatalogApply.MAX_COPIED_BYTES) {
      throw new CatalogConflict("too many checks at once for a service with so many tags");
    }
  }
}
