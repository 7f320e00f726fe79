package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.server.discovery.checks.TtlMonitor;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.keyvalue.kv.KvPermissions;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;

/// The operations on the checks that keys bring with them.
public final class KeyCheckOperations {
  private KeyCheckOperations() {}

  /// The checks that the agent of a node has to run. Definitions may have secrets, so it needs the
  /// permission with which they are registered.
  ///
  /// No index says when the checks of one node last changed, so the agent states what it has. The
  /// result's index is above that of the state exactly if that differs. A blocking query therefore
  /// passes the current index.
  ///
  /// @param digest see [Assignment#digest]
  /// @param from see [AssignmentPage#next]; empty for the first page
  public record Assigned(String node, long digest, String from) implements Read<AssignmentPage> {
    @Override
    public Permission permission(Context context) {
      return toRunChecksOf(node);
    }

    @Override
    public ResultFilter<AssignmentPage> filter() {
      return ResultFilter.whileReading(caller -> caller.allows(Resource.KEY, Access.LIST));
    }

    @Override
    public Indexed<AssignmentPage> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      if (from.isEmpty()
          && checks(context, _ -> false).mapToLong(Assignment::digest).sum() == digest) {
        return state.indexed(0, AssignmentPage.unchanged(state));
      }
      Access access = KvPermissions.toSeeNames(context);
      Predicate<Key> named =
          key -> context.authorizer().allows(Resource.KEY, access, key.encoded());
      return state.indexed(state.index() + 1, AssignmentPage.of(checks(context, named), state));
    }

    private Stream<Assignment> checks(ReadContext context, Predicate<Key> named) {
      return KeyChecks.probesOf(node, context.snapshot(), from, context.watches(), named);
    }
  }

  /// Stores the results of an agent. Those that change nothing are not logged, so an agent may
  /// repeat them. Those for TTL checks are skipped, because a heartbeat needs `key:write`.
  public record Report(String node, List<CheckResult> results) implements Action<Void> {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false;
    }

    @Override
    public void validate() {
      for (CheckResult result : results) {
        if (!result.status().isEmpty()) {
          ResultValidator.requireStatus(result.status());
        }
        ResultValidator.requireShort(result.output());
      }
    }

    @Override
    public Permission permission(Context context) {
      return toRunChecksOf(node);
    }

    @Override
    public List<String> resources() {
      return List.of("node:" + node);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      context.capability(SilentAgents.class).heard(node);
      List<CheckResult> changes = changes(context.snapshot());
      if (changes.isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      context.limiter().admitEssentialWrite(context.caller());
      return context
          .proposer()
          .automatic()
          .propose(new ExtendedKvCommand.Report(node, changes), context.caller().id())
          .thenAccept(_ -> {});
    }

    private List<CheckResult> changes(Snapshot state) {
      return results.stream()
          .filter(result ->
              KeyChecks.probeOf(node, state, result.ownId())
                  .filter(check -> check.isChangedBy(result, state))
                  .isPresent())
          .toList();
    }
  }

  /// The [id][BoundKey#ownId] of a key's TTL check; empty if it has none. An agent reads it for a
  /// presence request, so it has the permission and the priority of a heartbeat, and its index
  /// covers the last opening of one.
  public record TtlCheckId(Key key) implements Read<String> {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return KvPermissions.write(key, false);
    }

    @Override
    public ResultFilter<String> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<String> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state
          .first(BindingTables.ID, key, context.watches())
          .map(bound ->
              state.indexed(
                  Math.max(bound.index(), KeyChecks.presenceIndex(state, key)),
                  bound.hasTtlCheck() ? bound.ownId() : ""))
          .orElseGet(() -> state.indexed(state.lastIndex(BindingTables.BINDINGS), ""));
    }
  }

  /// Sets the status of a key's TTL check, and restarts its TTL. It runs on the leader.
  ///
  /// @param checkId the [TtlCheckId] that the key must have; empty for any
  /// @param age see [Beat]
  /// @param request see [Beat]
  public record Heartbeat(
      Key key,
      String status,
      String note,
      String checkId,
      Duration age,
      String request,
      long readIndex,
      boolean abandoned)
      implements Action<Void> {
    public Heartbeat(Key key, String status, String note) {
      this(key, "", Beat.of(status, note));
    }

    public Heartbeat(Key key, String checkId, Beat beat) {
      this(
          key,
          beat.status(),
          beat.output(),
          checkId,
          beat.age(),
          beat.request(),
          beat.readIndex(),
          beat.abandoned());
    }

    public Beat beat() {
      return new Beat(status, note, request, age, readIndex, abandoned);
    }

    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false;
    }

    @Override
    public void validate() {
      KvPermissions.requireName(key);
      beat().validate();
    }

    @Override
    public Permission permission(Context context) {
      return KvPermissions.write(key, false);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      BoundKey bound =
          context
              .snapshot()
              .first(BindingTables.ID, key, WatchSet.NONE)
              .filter(it -> it.hasTtlCheck() && (checkId.isEmpty() || checkId.equals(it.ownId())))
              .orElseThrow(() ->
                  new ApiException(
                      ErrorKind.NOT_FOUND, "The key does not exist or has no TTL check"));
      return context.capability(TtlMonitor.class).heartbeat(KeyChecks.of(bound), beat(), context);
    }
  }

  private static Permission toRunChecksOf(String node) {
    return node.equals(OwnCheck.SERVERS)
        ? Permission.of(Resource.NODE, Access.WRITE)
        : AgentPermissions.toWriteNode(node);
  }
}
