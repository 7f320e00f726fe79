package org.consulkv.state.cascade;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Transaction;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCheck.Definition;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessCommand.Register;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.agentless.CheckFailure;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionTable;

/// Applies the commands for agentless instances. None of them visits other instances of the virtual
/// node.
public final class AgentlessApply {
  private AgentlessApply() {}

  public static Outcome apply(Transaction txn, AgentlessCommand command) {
    return switch (command) {
      case Register register -> register(txn, register);
      case AgentlessCommand.Deregister deregister -> deregister(txn, deregister);
      case AgentlessCommand.Report report -> {
        report.results().forEach(result -> store(txn, result, report.presence()));
        yield AgentlessOutcome.DONE;
      }
      case AgentlessCommand.RemoveFailed remove -> removeFailed(txn, remove.failures());
    };
  }

  private static Outcome register(Transaction txn, Register register) {
    String id =
        register
            .service()
            .map(Service::id)
            .or(() -> register.checks().stream().map(Definition::serviceId).findFirst())
            .orElse("");
    Optional<Service> claimed =
        register.service().filter(_ -> txn.version() >= StateVersion.AGENTLESS_CLAIMS);
    Optional<Service> obstacle =
        claimed.flatMap(next -> Claim.obstacle(txn, next, register.registrant()));
    if (obstacle.isPresent()) {
      Claim.of(txn, id).refuse(txn, register.host());
      return new AgentlessOutcome.Taken(id, obstacle.get().address());
    }

    Optional<Service> stored = txn.first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(id));
    boolean moved =
        stored
            .flatMap(old -> register.service().filter(next -> InstanceHolder.moves(old, next)))
            .isPresent();
    InstanceHolder former = AgentlessCheck.holderOf(txn, id);
    InstanceHolder holder = former.after(register.registrant(), moved).orElse(null);
    if (holder == null) {
      return new AgentlessOutcome.Replaced(id);
    }
    Transaction.Savepoint before = txn.savepoint();
    long bytesBefore = probeBytes(txn);
    try {
      createNode(txn, register.datacenter());
      if (register.service().isPresent()) {
        putService(
            txn, register, holder, register.replacesChecks() || holder.dropsChecksOf(former));
      }
      for (Definition check : register.checks()) {
        putCheck(txn, check, holder, moved || holder.succeeds(former));
      }
    } catch (CatalogConflict conflict) {
      txn.rollback(before);
      return new Outcome.Failed(conflict.reason());
    }
    if (probeBytes(txn) > Math.max(bytesBefore, register.probeLimitBytes())) {
      txn.rollback(before);
      return new AgentlessOutcome.TooManyProbes();
    }

    if (claimed.isPresent()) {
      String address = claimed.get().address();
      boolean isElsewhere =
          stored.filter(old -> !FoldedName.same(old.address(), address)).isPresent();
      Claim.of(txn, id).accept(txn, register.host(), isElsewhere);
    }
    return AgentlessOutcome.DONE;
  }

  static void createNode(Transaction txn, String datacenter) throws CatalogConflict {
    if (AgentlessNode.of(txn).isPresent()) {
      return;
    }
    if (txn.first(CatalogTables.NODE_NAME, AgentlessNode.NAME).isPresent()) {
      throw new CatalogConflict(
          "an ordinary node has the reserved name "
              + AgentlessNode.NAME
              + "; remove it with /v1/catalog/deregister");
    }
    NodeApply.put(txn, AgentlessNode.row(datacenter));
    txn.put(AgentlessNode.TABLE, new AgentlessNode(0, txn.index()));
  }

  /// Prepares the removal of the virtual node from the catalog.
  ///
  /// @throws CatalogConflict if that would remove an instance or a session with it
  static void releaseNode(Transaction txn) throws CatalogConflict {
    Bytes ofNode = Index.nameKey(AgentlessNode.NAME);
    if (txn.prefix(CatalogTables.SERVICE_ID, ofNode, WatchSet.NONE).next() != null
        || txn.all(SessionTable.NODE, AgentlessNode.NAME, WatchSet.NONE).next() != null) {
      throw new CatalogConflict(
          "the node "
              + AgentlessNode.NAME
              + " cannot be removed while it holds agentless instances or sessions; deregister the"
              + " instances by their ServiceID");
    }
    if (txn.version() < StateVersion.REMOVABLE_VIRTUAL_NODE) {
      throw new CatalogConflict(
          "the node "
              + AgentlessNode.NAME
              + " cannot be removed before the upgrade is finalized; run \"consul operator upgrade"
              + " finalize\"");
    }
    txn.remove(AgentlessNode.TABLE, AgentlessNode.of(txn).orElseThrow());
  }

  /// @param dropsChecks whether to remove the checks that the command does not define
  private static void putService(
      Transaction txn, Register register, InstanceHolder holder, boolean dropsChecks)
      throws CatalogConflict {
    Service service = register.service().orElseThrow().toBuilder().node(AgentlessNode.NAME).build();
    ServiceApply.put(txn, service);
    for (Check check : checksOf(txn, service.id())) {
      if (register.checks().stream().anyMatch(it -> FoldedName.same(it.id(), check.id()))) {
        continue;
      }
      if (dropsChecks && !Check.isMaintenance(check.id())) {
        CheckApply.remove(txn, check);
      } else {
        CheckApply.put(txn, check); // copies the new name and tags
        txn.first(AgentlessCheck.ID, check.id())
            .filter(row -> !row.holder().equals(holder))
            .ifPresent(row ->
                txn.put(
                    AgentlessCheck.TABLE,
                    new AgentlessCheck(
                        row.definition(), txn.index(), row.reported(), "", holder, txn.index())));
      }
    }
  }

  private static Outcome deregister(Transaction txn, AgentlessCommand.Deregister command) {
    String id = command.serviceId();
    InstanceHolder holder = AgentlessCheck.holderOf(txn, id);
    boolean isRival =
        !holder.is(command.registrant())
            && Claim.of(txn, id).rivalryOf(command.host()) != Claim.Rivalry.NONE;
    return holder.admits(command.registrant()) && !isRival
        ? CatalogApply.apply(
            txn, new CatalogCommand.Deregister(AgentlessNode.NAME, id, "", command.serviceName()))
        : AgentlessOutcome.DONE;
  }

  /// A probe that stays the same is not restarted, because a program that repeats its registration
  /// would otherwise stay in its grace period. A TTL check always gets a new registration, which
  /// ends the presence requests for the old one.
  ///
  /// The row of a critical check is always written, which ends its [CheckFailure]. A program that
  /// has just restarted would otherwise be removed before its next probe, and never learn of it.
  private static void putCheck(
      Transaction txn, Definition definition, InstanceHolder holder, boolean restarts)
      throws CatalogConflict {
    Optional<Check> stored =
        txn.first(CatalogTables.CHECK_ID, AgentlessNode.scoped(definition.id()));
    requireRoom(txn, definition, stored);
    Optional<AgentlessCheck> old = txn.first(AgentlessCheck.ID, definition.id());
    boolean continues =
        !restarts
            && stored.isPresent()
            && old.filter(it -> it.definition().equals(definition)).isPresent();
    CheckApply.put(
        txn,
        continues ? stored.orElseThrow() : definition.initialRow(),
        continues ? CheckApply.Progress.UNKNOWN : CheckApply.Progress.RESTARTED);
    if (!continues || !definition.isProbed()) {
      boolean reported = continues && old.orElseThrow().reported();
      txn.put(
          AgentlessCheck.TABLE,
          new AgentlessCheck(definition, txn.index(), reported, "", holder, txn.index()));
      addProbeBytes(
          txn, definition.probeBytes() - old.map(it -> it.definition().probeBytes()).orElse(0L));
    } else if (stored.orElseThrow().status().equals(Check.CRITICAL)) {
      AgentlessCheck row = old.orElseThrow();
      txn.put(
          AgentlessCheck.TABLE,
          new AgentlessCheck(
              definition,
              row.registeredIndex(),
              row.reported(),
              row.presence(),
              holder,
              txn.index()));
    }
  }

  /// A check never moves to another instance, as it would on an agent: the first instance would be
  /// left without a check, and so be passing for ever.
  private static void requireRoom(Transaction txn, Definition definition, Optional<Check> stored)
      throws CatalogConflict {
    if (stored.filter(it -> !FoldedName.same(it.serviceId(), definition.serviceId())).isPresent()) {
      throw new CatalogConflict(
          "another agentless instance has a check with the ID \""
              + definition.id()
              + "\"; leave CheckID out, or make it unique in the datacenter");
    }
    if (definition.serviceId().isEmpty()) {
      throw new CatalogConflict("the check has no ServiceID");
    }
    if (stored.isEmpty() && checksOf(txn, definition.serviceId()).size() >= Register.MAX_CHECKS) {
      throw new CatalogConflict(
          "an agentless instance may have at most " + Register.MAX_CHECKS + " checks");
    }
  }

  private static List<Check> checksOf(Transaction txn, String serviceId) {
    return txn.all(CatalogTables.CHECK_NODE_SERVICE, AgentlessNode.scoped(serviceId), WatchSet.NONE)
        .toList();
  }

  /// @param opened empty to keep the stored presence request
  private static void store(Transaction txn, CheckResult result, String opened) {
    AgentlessCheck check = AgentlessCheck.find(txn, result.ownId()).orElse(null);
    if (check == null) {
      return;
    }
    check
        .row(txn)
        .ifPresent(row -> CheckApply.store(txn, row, check.statusFor(result), result.output()));
    String presence = opened.isEmpty() ? check.presence() : opened;
    if (!check.reported() || !presence.equals(check.presence())) {
      txn.put(
          AgentlessCheck.TABLE,
          new AgentlessCheck(
              check.definition(),
              check.registeredIndex(),
              true,
              presence,
              check.holder(),
              txn.index()));
    }
  }

  private static Outcome removeFailed(Transaction txn, List<CheckFailure> failures) {
    List<String> removed = new ArrayList<>();
    for (CheckFailure failure : failures) {
      txn.first(CatalogTables.CHECK_ID, AgentlessNode.scoped(failure.checkId()))
          .filter(check -> CheckFailure.of(txn, check).equals(Optional.of(failure)))
          .filter(check ->
              txn.version() < StateVersion.MAINTENANCE_STOPS_REMOVAL
                  || !CheckFailure.isInMaintenance(txn, check))
          .ifPresent(check -> {
            CatalogApply.removeService(txn, check.node(), check.serviceId());
            removed.add(check.serviceId());
          });
    }
    return new AgentlessOutcome.Removed(removed);
  }

  /// Removes the definition of a check that has left the catalog, by whichever command.
  static void checkRemoved(Transaction txn, Check check) {
    if (AgentlessNode.is(txn, check.node())) {
      txn.first(AgentlessCheck.ID, check.id())
          .ifPresent(row -> {
            txn.remove(AgentlessCheck.TABLE, row);
            addProbeBytes(txn, -row.definition().probeBytes());
          });
    }
  }

  private static long probeBytes(Transaction txn) {
    return AgentlessNode.of(txn).map(AgentlessNode::probeBytes).orElse(0L);
  }

  private static void addProbeBytes(Transaction txn, long bytes) {
    if (bytes != 0) {
      txn.put(AgentlessNode.TABLE, new AgentlessNode(probeBytes(txn) + bytes, txn.index()));
    }
  }
}
