package org.consulkv.server.discovery.unwritten;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.peer.FailureGossip.Announcement;
import org.consulkv.state.Command;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.BindingTables.OwnStatus;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// The checks that gossip from one member may make critical: those of its own node in the catalog
/// except `serfHealth`, and the probes that it runs for keys. Checks that have failed already are
/// left out, so that they keep their output.
///
/// @param unchecked the node's services without a check, which only a removal takes out of
///   discovery
record NodeChecks(String node, List<Check> checks, List<KeyProbe> probes, List<Service> unchecked) {
  private static final String ADVICE =
      " in gossip, because it cannot write to the servers; run \"consul doctor\" on that agent";

  static final String FAILED = "The agent reports the failure of this check" + ADVICE;
  static final String DEREGISTERED = "The agent reports the removal of this service" + ADVICE;

  /// Deletes no key, because the agent could not report a recovery.
  private static final String PROBE_FAILED =
      KeyFailure.CANNOT_RUN + "it reports a failure" + ADVICE;

  /// @param index that of the last change of its binding or status
  record KeyProbe(String ownId, long index) {}

  /// Finds no checks unless the catalog has the member as an agent, with its name and its ID.
  static NodeChecks of(Snapshot state, Announcement member) {
    String node = member.name();
    if (!isAgent(state, member)) {
      return new NodeChecks(node, List.of(), List.of(), List.of());
    }
    List<Check> all = CatalogQueries.nodeChecks(state, WatchSet.NONE, node).value();
    return new NodeChecks(
        node,
        all.stream()
            .filter(check -> !FoldedName.same(check.id(), Check.SERF_HEALTH))
            .filter(check -> !isCritical(check) || FailureIds.hasOnlyLostPresence(check))
            .toList(),
        state.prefix(BindingTables.OWN_CHECK, Index.nameKey(node), WatchSet.NONE).stream()
            .flatMap(row -> probe(state, row).stream())
            .toList(),
        unchecked(state, node, all));
  }

  private static List<Service> unchecked(Snapshot state, String node, List<Check> checks) {
    Set<String> checked =
        checks.stream().map(it -> FoldedName.fold(it.serviceId())).collect(Collectors.toSet());
    return state.prefix(CatalogTables.SERVICE_ID, Index.nameKey(node), WatchSet.NONE).stream()
        .filter(it -> !checked.contains(FoldedName.fold(it.id())))
        .toList();
  }

  private static boolean isAgent(Snapshot state, Announcement member) {
    String node = member.name();
    return FoldedName.problem("node_name", node).isEmpty()
        && !AgentlessNode.hasName(node)
        && state
            .first(CatalogTables.NODE_NAME, node, WatchSet.NONE)
            .filter(row -> Ascii.same(row.id(), member.id()))
            .isPresent()
        && state
            .first(CatalogTables.CHECK_ID, new NodeScopedId(node, Check.SERF_HEALTH), WatchSet.NONE)
            .isPresent();
  }

  private static Optional<KeyProbe> probe(Snapshot state, BoundKey row) {
    Optional<OwnStatus> status = state.first(BindingTables.STATUS_ID, row.key(), WatchSet.NONE);
    return status
        .filter(it -> !row.hasTtlCheck() && !it.history().status().equals(Check.CRITICAL))
        .map(it -> new KeyProbe(row.ownId(), Math.max(row.index(), it.index())));
  }

  private static boolean isCritical(Check check) {
    return check.status().equals(Check.CRITICAL);
  }

  /// The index of the last change of one of these rows; 0 if there is none.
  long lastIndex() {
    return Stream.of(
            checks.stream().mapToLong(Check::modifyIndex),
            probes.stream().mapToLong(KeyProbe::index),
            unchecked.stream().mapToLong(Service::modifyIndex))
        .flatMapToLong(indexes -> indexes)
        .max()
        .orElse(0);
  }

  /// Returns the commands that make the named checks critical, and remove the named services that
  /// have none. Each row of the catalog has its own check-and-set, so that a concurrent write to
  /// one does not fail the others.
  ///
  /// @param askedIndex rows that were written after it may be newer than the IDs, and are skipped
  List<Command> fail(Set<Long> ids, long askedIndex) {
    List<Command> commands = new ArrayList<>();
    for (Check check : checks) {
      if (check.modifyIndex() <= askedIndex) {
        output(check, ids)
            .map(output -> check.withResult(Check.CRITICAL, output))
            .map(failed -> new TxnCommand(List.of(new TxnOp.CheckOp(CatalogVerb.CAS, failed))))
            .ifPresent(commands::add);
      }
    }
    for (Service service : unchecked) {
      if (service.modifyIndex() <= askedIndex
          && ids.contains(FailureIds.deregistered(service.id()))) {
        commands.add(new TxnCommand(List.of(new TxnOp.ServiceOp(CatalogVerb.DELETE_CAS, service))));
      }
    }
    List<CheckResult> results =
        probes.stream()
            .filter(it -> it.index() <= askedIndex && ids.contains(FailureIds.keyCheck(it.ownId())))
            .map(it -> new CheckResult(it.ownId(), Check.CRITICAL, PROBE_FAILED))
            .toList();
    if (!results.isEmpty()) {
      commands.add(new ExtendedKvCommand.Report(node, results));
    }
    return commands;
  }

  private static Optional<String> output(Check check, Set<Long> ids) {
    if (ids.contains(FailureIds.failed(check))) {
      return Optional.of(FAILED);
    }
    if (!check.serviceId().isEmpty() && ids.contains(FailureIds.deregistered(check.serviceId()))) {
      return Optional.of(DEREGISTERED);
    }
    return !isCritical(check) && ids.contains(FailureIds.lostPresence(check))
        ? Optional.of(PresenceOutput.LOST)
        : Optional.empty();
  }
}
