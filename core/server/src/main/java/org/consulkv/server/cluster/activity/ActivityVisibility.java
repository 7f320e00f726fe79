package org.consulkv.server.cluster.activity;

import java.util.stream.Stream;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.PastAccess;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Decides how much of a row a caller sees: as much as it could have read while the subject
/// existed. Whoever may read a key sees its status and its lock. The node and the reason need the
/// permission for its check or session. The rule `key_status` adds the status of every other key,
/// but never a reason, which may quote the value.
final class ActivityVisibility {
  private ActivityVisibility() {}

  static boolean seesAll(Authorizer caller, Access toSeeNames) {
    return caller.allows(Resource.KEY, toSeeNames)
        && Stream.of(Resource.NODE, Resource.SERVICE, Resource.SESSION, Resource.OPERATOR)
            .allMatch(resource -> caller.allows(resource, Access.READ));
  }

  /// Whether no row is visible, so that the log need not be read.
  static boolean seesNothing(Authorizer caller) {
    return !caller.allows(Resource.OPERATOR, Access.READ)
        && !seesStatusOfKeys(caller)
        && Stream.of(Resource.KEY, Resource.NODE, Resource.SERVICE)
            .noneMatch(resource -> caller.allowsAny(resource, Access.READ));
  }

  /// Without the rule, those for keys decide, which may require `list`.
  private static boolean seesStatusOfKeys(Authorizer caller) {
    return caller.allowsByRule(Resource.KEY_STATUS, Access.READ);
  }

  /// Returns null if the caller may not see the row at all.
  ///
  /// @param toSeeName the access that the caller needs to the key of a row
  static @Nullable Activity restrict(Authorizer caller, Activity row, Access toSeeName) {
    Subject subject = row.transition().subject();
    String node = subject.node();
    return switch (subject.kind()) {
      case CHECK, MAINTENANCE, INSTANCE, NODE, REFUSAL ->
          CatalogPermissions.mayReadCheck(caller, node, subject.service())
              ? withoutCredentials(row)
              : null;
      case KEY ->
          ofKey(
              caller,
              row,
              toSeeName,
              CatalogPermissions.mayReadNode(caller, ProbePermissions.governingNode(node)));
      case LOCK ->
          ofKey(caller, row, toSeeName, caller.allows(Resource.SESSION, Access.READ, node));
      case LEADER, VOTERS, RESTORE, OVERLOAD, STORAGE ->
          caller.allows(Resource.OPERATOR, Access.READ) ? row : null;
    };
  }

  /// The output of a key's own check may quote the value that the key had, so it follows
  /// [PastAccess]. A row does not say whether its check probed the value. It is known to quote no
  /// former one while the key has the same binding, which each new value of such a check replaces.
  static Activity withoutFormerValue(PastAccess access, Snapshot state, Activity row) {
    Transition change = row.transition();
    Subject subject = change.subject();
    if (subject.kind() != Subject.Kind.KEY
        || change.to().equals(Transition.REMOVED) // its reason is a fixed text
        || row.index() > access.hiddenUpTo(subject.key())
        || isOfPresentBinding(state, row)) {
      return row;
    }
    return new Activity(
        row.id(), row.index(), row.timeMillis(), row.isPriority(), change.because(""));
  }

  /// The agents of Consul report the whole URL of a check in its output.
  private static Activity withoutCredentials(Activity row) {
    Transition change = row.transition();
    String reason = StatusHistory.withoutSecrets(change.reason());
    if (reason.equals(change.reason())) {
      return row;
    }
    Transition shown = change.because(reason);
    return new Activity(row.id(), row.index(), row.timeMillis(), row.isPriority(), shown);
  }

  /// A restore keeps the rows, but replaces the bindings with older ones.
  private static boolean isOfPresentBinding(Snapshot state, Activity row) {
    return row.index() > state.restoreIndex()
        && state
            .first(BindingTables.ID, new Key(row.transition().subject().key()), WatchSet.NONE)
            .filter(bound -> bound.index() <= row.index())
            .isPresent();
  }

  private static @Nullable Activity ofKey(
      Authorizer caller, Activity row, Access toSeeName, boolean seesCause) {
    Transition change = row.transition();
    Subject subject = change.subject();
    if (caller.allows(Resource.KEY, toSeeName, subject.key())) {
      if (seesCause) {
        return withoutCredentials(row);
      }
    } else if (subject.kind() != Subject.Kind.KEY || !seesStatusOfKeys(caller)) {
      return null;
    }
    Transition visible =
        Transition.of(Subject.of(subject.kind(), "", subject.key()), change.from(), change.to())
            .asFailure(change.isFailure());
    return new Activity(row.id(), row.index(), row.timeMillis(), row.isPriority(), visible);
  }
}
