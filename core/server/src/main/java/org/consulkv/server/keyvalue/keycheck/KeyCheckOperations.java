package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.consulkv.server.discovery.catalog.AgentPermissions;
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
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations on the checks that keys bring with them.
public final class KeyCheckOperations {
  /// The length of the longest output, in UTF-16 units. It exceeds what a probe returns by default.
  public static final int MAX_OUTPUT_LENGTH = 6 * 1024;

  private static final int PAGE_BYTES = 512 * 1024;
  private static final int BYTES_PER_CHECK = 64;
  private static final Set<String> STATUSES = Set.of(Check.PASSING, Check.WARNING, Check.CRITICAL);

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
      return from.isEmpty() && currentDigest(context) == digest
          ? state.indexed(0, new AssignmentPage(false, List.of(), "", state.restoreIndex()))
          : state.indexed(state.index() + 1, page(context));
    }

    private long currentDigest(ReadContext context) {
      Snapshot state = context.snapshot();
      long sum = 0;
      TreeScan<BoundKey> rows = scan(context);
      for (Assignment check = next(state, rows, _ -> false);
          check != null;
          check = next(state, rows, _ -> false)) {
        sum += check.digest();
      }
      return sum;
    }

    private AssignmentPage page(ReadContext context) {
      Snapshot state = context.snapshot();
      TreeScan<BoundKey> rows = scan(context);
      Access access = KvPermissions.toSeeNames(context);
      Predicate<Key> named =
          key -> context.authorizer().allows(Resource.KEY, access, key.encoded());
      rows.skipTo(Index.nameKey(node, from));
      List<Assignment> checks = new ArrayList<>();
      long bytes = 0;
      Assignment check = next(state, rows, named);
      for (; check != null && bytes < PAGE_BYTES; check = next(state, rows, named)) {
        checks.add(check);
        bytes += BYTES_PER_CHECK + check.definition().length() + 3L * check.key().length();
      }
      return new AssignmentPage(
          true, checks, check == null ? "" : check.id(), state.restoreIndex());
    }

    private TreeScan<BoundKey> scan(ReadContext context) {
      return context
          .snapshot()
          .prefix(BindingTables.OWN_CHECK, Index.nameKey(node), context.watches());
    }

    private static @Nullable Assignment next(
        Snapshot state, TreeScan<BoundKey> rows, Predicate<Key> named) {
      for (BoundKey row = rows.next(); row != null; row = rows.next()) {
        OwnCheck own = row.binding().own();
        if (own != null && isProbed(row)) {
          return new Assignment(
              row.ownId(),
              own.type(),
              ValueTargets.definition(state, row),
              named.test(row.key()) ? KeyHealthLog.nameOf(row.key()) : "");
        }
      }
      return null;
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
          requireStatus(result.status());
        }
        requireShort(result.output());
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

    List<CheckResult> changes(Snapshot state) {
      return results.stream().filter(result -> isChange(state, result)).toList();
    }

    private boolean isChange(Snapshot state, CheckResult result) {
      return state
          .first(BindingTables.OWN_CHECK, new NodeScopedId(node, result.ownId()), WatchSet.NONE)
          .filter(row -> isProbed(row) && !isStored(state, row, result))
          .isPresent();
    }
  }

  /// The [id][BoundKey#ownId] of a key's TTL check; empty if it has none. An agent reads it for a
  /// presence request, so it has the permission and the priority of a heartbeat.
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
          .map(bound -> state.indexed(bound.index(), bound.hasTtlCheck() ? bound.ownId() : ""))
          .orElseGet(() -> state.indexed(state.lastIndex(BindingTables.BINDINGS), ""));
    }
  }

  /// Sets the status of a key's TTL check, and restarts its TTL. It runs on the leader.
  ///
  /// @param checkId the [TtlCheckId] that the key must have; empty for any
  /// @param age how long ago the status was observed. It is ignored if the leader has received a
  ///   heartbeat since then
  public record Heartbeat(Key key, String status, String note, String checkId, Duration age)
      implements Action<Void> {
    public Heartbeat(Key key, String status, String note) {
      this(key, status, note, "", Duration.ZERO);
    }

    /// The same heartbeat for one check of the key.
    public Heartbeat onlyFor(String id) {
      return new Heartbeat(key, status, note, id, age);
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
      requireStatus(status);
      requireShort(note);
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
      return context
          .capability(KeyCheckMaintenance.class)
          .heartbeat(bound, new CheckResult(bound.ownId(), status, note), age, context)
          .thenAccept(_ -> {});
    }
  }

  private static Permission toRunChecksOf(String node) {
    return node.equals(OwnCheck.SERVERS)
        ? Permission.of(Resource.NODE, Access.WRITE)
        : AgentPermissions.toWriteNode(node);
  }

  private static boolean isProbed(BoundKey row) {
    OwnCheck own = row.binding().own();
    return own != null && own.ttl().isZero();
  }

  /// Whether the key's own check has reported this result last.
  private static boolean isStored(Snapshot state, BoundKey bound, CheckResult result) {
    Key key = bound.key();
    return hasReported(state, key, result.statusFor(bound))
        && storedOutput(state, key).equals(result.output());
  }

  static String storedOutput(Snapshot state, Key key) {
    return state
        .first(BindingTables.OUTPUT_ID, key, WatchSet.NONE)
        .map(BindingTables.OwnOutput::output)
        .orElse("");
  }

  static boolean hasReported(Snapshot state, Key key, String status) {
    return state
        .first(BindingTables.STATUS_ID, key, WatchSet.NONE)
        .filter(row -> row.reported() && row.history().status().equals(status))
        .isPresent();
  }

  private static void requireStatus(String status) {
    if (!STATUSES.contains(status)) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "Invalid status: must be passing, warning or critical");
    }
  }

  private static void requireShort(String output) {
    if (output.length() > MAX_OUTPUT_LENGTH) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid output of a check: longer than " + MAX_OUTPUT_LENGTH + " characters");
    }
  }
}
