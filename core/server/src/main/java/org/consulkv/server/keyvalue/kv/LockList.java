package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.FenceTable;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionQueries;

/// Lists the locks below a prefix that are held or [revoked][RevokedLock], in the order of their
/// keys. Only the leader knows their waiters, and no watch reports a change of those.
public record LockList(Key prefix) implements Read<LockList.Report> {
  static final int MAX_ROWS = 1_000;

  /// Callers choose the names of keys and sessions, so these have a limit too.
  static final int MAX_NAME_BYTES = 256 << 10;

  /// @param fence 0 if it is revoked
  /// @param name that of the session; empty, like its node, if that has ended or is not readable
  record Row(
      Key key,
      boolean isRevoked,
      SessionId session,
      long fence,
      String name,
      String node,
      int waiters) {}

  /// @param truncated whether the caller may read further locks
  public record Report(List<Row> locks, boolean truncated) {
    private static final JsonMapping<Row> ROW =
        JsonMapping.of(Row.class)
            .computed("Key", TEXT, row -> row.key().text())
            .computed("Status", TEXT, row -> row.isRevoked() ? "revoked" : "held")
            .computed("Session", TEXT, row -> row.session().text())
            .field("Fence", OMIT_EMPTY)
            .field("Name", OMIT_EMPTY)
            .field("Node", OMIT_EMPTY)
            .field("Waiters");

    public static final JsonMapping<Report> JSON =
        JsonMapping.of(Report.class).field("Locks", ROW.list()).field("Truncated");
  }

  @Override
  public Placement placement() {
    return Placement.LEADER;
  }

  @Override
  public Permission permission(Context context) {
    return KvPermissions.list(context, prefix);
  }

  @Override
  public ResultFilter<Report> filter() {
    return ResultFilter.whileReading(caller ->
        caller.allows(Resource.KEY, Access.READ) && caller.allows(Resource.SESSION, Access.READ));
  }

  @Override
  public Indexed<Report> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    Authorizer caller = context.authorizer();
    if (!KvPermissions.read(prefix, true).isGrantedBy(caller)) {
      context.reportHidden();
    }
    TreeScan<FenceTable.Fence> allHeld =
        state.prefix(FenceTable.ID, prefix.encoded(), WatchSet.NONE);
    TreeScan<RevokedLock> allRevoked =
        state.prefix(RevokedLock.ID, prefix.encoded(), WatchSet.NONE);
    FenceTable.Fence held = caller.nextAllowed(allHeld, FenceTable.Fence::key, Access.READ);
    RevokedLock revoked = caller.nextAllowed(allRevoked, RevokedLock::key, Access.READ);
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    while (rows.size() < MAX_ROWS && bytes < MAX_NAME_BYTES) {
      Row row;
      if (held != null && (revoked == null || held.key().compareTo(revoked.key()) <= 0)) {
        SessionId holder =
            state
                .first(KvTable.ID, held.key(), WatchSet.NONE)
                .flatMap(KvEntry::session)
                .orElseThrow();
        row = row(context, held.key(), false, holder, held.token());
        held = caller.nextAllowed(allHeld, FenceTable.Fence::key, Access.READ);
      } else if (revoked != null) {
        row = row(context, revoked.key(), true, revoked.session(), 0);
        revoked = caller.nextAllowed(allRevoked, RevokedLock::key, Access.READ);
      } else {
        break;
      }
      rows.add(row);
      bytes += row.key().encoded().length() + row.name().length() + row.node().length();
    }
    return new Indexed<>(
        state.index(), new Report(List.copyOf(rows), held != null || revoked != null));
  }

  private static Row row(
      ReadContext context, Key key, boolean isRevoked, SessionId id, long fence) {
    Optional<Session> stored = SessionQueries.info(context.snapshot(), WatchSet.NONE, id).value();
    Optional<Session> readable =
        stored.filter(it -> context.authorizer().allows(Resource.SESSION, Access.READ, it.node()));
    if (stored.isPresent() && readable.isEmpty()) {
      context.reportHidden();
    }
    return new Row(
        key,
        isRevoked,
        id,
        fence,
        readable.map(Session::name).orElse(""),
        readable.map(Session::node).orElse(""),
        context.capability(LockQueues.class).waiting(key));
  }
}
