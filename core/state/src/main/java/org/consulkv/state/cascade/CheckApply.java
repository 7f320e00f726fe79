package org.consulkv.state.cascade;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.PendingChecks;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.jspecify.annotations.Nullable;

/// Applies changes to checks and invalidates the sessions that depend on them.
final class CheckApply {
  private CheckApply() {}

  /// What the writer of a check knows about its results. It decides whether a check that is
  /// critical without output is starting or has failed.
  enum Progress {
    /// A new check is starting, and a stored one that was not has failed.
    UNKNOWN,
    /// It has had no result since its agent started. That neither is a failure nor ends one.
    PENDING,
    /// A new process has registered it.
    RESTARTED,
    REPORTED
  }

  /// Adds or updates a check. An identical update changes nothing. A critical check invalidates the
  /// sessions that depend on it, unless it has only [lost its presence][PresenceOutput].
  ///
  /// @throws CatalogConflict if the node, or the service on it, does not exist
  static void put(Transaction txn, Check given) throws CatalogConflict {
    put(txn, given, Progress.UNKNOWN);
  }

  static void put(Transaction txn, Check given, Progress progress) throws CatalogConflict {
    if (txn.first(CatalogTables.NODE_NAME, given.node()).isEmpty()) {
      throw new CatalogConflict("Missing node registration");
    }
    Check check = given.completed("", null);
    if (!given.serviceId().isEmpty()) {
      Service service =
          txn.first(CatalogTables.SERVICE_ID, new NodeScopedId(given.node(), given.serviceId()))
              .orElseThrow(() -> new CatalogConflict("Missing service registration"));
      CatalogWork.of(txn).copy(service);
      check = given.completed(service.name(), service.tags());
    }
    long index = txn.index();
    Check old =
        txn.first(CatalogTables.CHECK_ID, new NodeScopedId(check.node(), check.id())).orElse(null);
    if (old == null) {
      txn.put(CatalogTables.CHECKS, check.withIndexes(index, index));
      markChanged(txn, check);
    } else if (!check.withIndexes(old.createIndex(), old.modifyIndex()).equals(old)) {
      txn.put(CatalogTables.CHECKS, check.withIndexes(old.createIndex(), index));
      markChanged(txn, check);
      if (!old.serviceId().equals(check.serviceId())
          || !old.serviceName().equals(check.serviceName())) {
        markChanged(txn, old);
      }
    }
    recordStatus(txn, old, check, progress);
    RefusalActivity.checkStored(txn, old, check);
    invalidateSessionsIfFailed(txn, check);
  }

  /// Sets the result of a stored check, with the effect on sessions that [#put] has.
  static void store(Transaction txn, Check old, String status, String output) {
    report(txn, old, status, output);
    invalidateSessionsIfFailed(txn, old.withResult(status, output));
  }

  private static void invalidateSessionsIfFailed(Transaction txn, Check check) {
    if (check.status().equals(Check.CRITICAL) && !hasOnlyLostPresence(check)) {
      invalidateSessions(txn, check);
    }
  }

  /// The alias checks of Consul's agents put a prefix before the output that they copy.
  private static boolean hasOnlyLostPresence(Check check) {
    return check.output().endsWith(PresenceOutput.LOST);
  }

  /// The history starts again if the check moves to a service of another name, whose readers may
  /// not see the former outputs.
  private static void recordStatus(
      Transaction txn, @Nullable Check old, Check check, Progress progress) {
    boolean continues = old != null && FoldedName.same(old.serviceName(), check.serviceName());
    CheckHistory before = continues ? historyOf(txn, check).orElse(null) : null;
    StatusHistory history = before == null ? StatusHistory.EMPTY : before.history();
    StatusHistory updated = history.after(txn.timeMillis(), check.status(), check.output());
    boolean wasStarting = before != null && before.isStarting();
    boolean awaitsResult =
        switch (progress) {
          case UNKNOWN -> old == null || wasStarting;
          case PENDING -> old == null || wasStarting || !old.status().equals(Check.CRITICAL);
          case RESTARTED -> true;
          case REPORTED -> false;
        };
    boolean isStarting = isStarting(txn, check, awaitsResult);
    if (old == null
        || !updated.equals(history)
        || !old.serviceId().equals(check.serviceId())
        || isStarting != wasStarting) {
      txn.put(
          CheckHistory.TABLE,
          new CheckHistory(
              check.node(), check.id(), check.serviceId(), updated, txn.index(), isStarting));
      CatalogActivity.checkChanged(
          txn,
          check,
          before == null ? "" : Transition.stateOf(history.status(), wasStarting),
          Transition.stateOf(check.status(), isStarting));
    }
  }

  /// @param awaitsResult whether the lack of an output means that it has not run yet
  private static boolean isStarting(Transaction txn, Check check, boolean awaitsResult) {
    return txn.version() >= StateVersion.ACTIVITY
        && check.status().equals(Check.CRITICAL)
        && (check.output().isEmpty() ? awaitsResult : Transition.reportsStart(check.output()));
  }

  private static Optional<CheckHistory> historyOf(Transaction txn, Check check) {
    return txn.first(CheckHistory.ID, new NodeScopedId(check.node(), check.id()));
  }

  /// The checks whose status follows a session.
  static List<Check> following(Transaction txn, Session session) {
    return session.name().isEmpty()
        ? List.of()
        : txn.all(
                CatalogTables.CHECK_SESSION,
                new NodeScopedId(session.node(), session.name()),
                WatchSet.NONE)
            .toList();
  }

  /// Sets the result of a stored check. The caller invalidates the sessions that depend on it.
  static void report(Transaction txn, Check old, String status, String output) {
    Check check = old.withResult(status, output);
    if (!check.equals(old)) {
      txn.put(CatalogTables.CHECKS, check.withIndexes(old.createIndex(), txn.index()));
      markChanged(txn, check);
    }
    if (!check.equals(old) || PendingChecks.isAmbiguous(check)) {
      recordStatus(txn, old, check, Progress.REPORTED);
    }
  }

  /// Removes a check and invalidates the sessions that depend on it.
  static void remove(Transaction txn, Check check) {
    String state = CatalogActivity.stateOf(txn, check);
    removeWithOwner(txn, check);
    CatalogActivity.checkRemoved(txn, check, state);
  }

  /// As [#remove], for a check whose instance or node is being removed.
  static void removeWithOwner(Transaction txn, Check listed) {
    // The end of a session may have changed the check since it was listed.
    Check check =
        txn.first(CatalogTables.CHECK_ID, new NodeScopedId(listed.node(), listed.id()))
            .orElseThrow();
    txn.remove(CatalogTables.CHECKS, check);
    historyOf(txn, check).ifPresent(row -> txn.remove(CheckHistory.TABLE, row));
    AgentlessApply.checkRemoved(txn, check);
    markChanged(txn, check);
    invalidateSessions(txn, check);
  }

  static List<Check> checksOn(StateView view, String node) {
    return view.prefix(CatalogTables.CHECK_ID, Index.nameKey(node), WatchSet.NONE).toList();
  }

  /// Advances the index of every service whose health includes the check.
  private static void markChanged(Transaction txn, Check check) {
    if (check.serviceId().isEmpty()) {
      ServiceApply.markServicesChangedOn(txn, check.node());
      return;
    }
    ServiceApply.markChanged(txn, check.serviceName());
    // A renamed service keeps its checks, which still have its old name.
    txn.first(CatalogTables.SERVICE_ID, new NodeScopedId(check.node(), check.serviceId()))
        .map(Service::name)
        .filter(name -> !FoldedName.same(name, check.serviceName()))
        .ifPresent(name -> ServiceApply.markChanged(txn, name));
  }

  private static void invalidateSessions(Transaction txn, Check check) {
    for (Session session : CatalogWork.of(txn).takeDependents(txn, check)) {
      SessionApply.invalidate(txn, session, SessionApply.Cause.CHECK_FAILED);
    }
  }
}
