package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.BASE64;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Reads the next entries below a prefix with their values, so that a browser can copy or export a
/// folder of any size in parts. An empty list is the end.
///
/// @param after the last key of the previous batch; empty for the first
public record EntryBatch(Key prefix, Key after) implements Read<List<EntryBatch.Row>> {
  private static final int MAX_ENTRIES = 2000;
  private static final long MAX_BYTES = 2L << 20;

  /// @param health null for a key without checks
  public record Row(KvEntry entry, Duration ttl, KeyHealthJson.@Nullable KeyReport health) {
    /// The flags are a string, because the numbers of JavaScript have only 53 bits.
    public static final JsonMapping<Row> JSON =
        JsonMapping.of(Row.class)
            .computed("Key", TEXT, row -> row.entry.key().text())
            .computed("Value", BASE64, row -> row.entry.value())
            .computed("Flags", TEXT, row -> Long.toUnsignedString(row.entry.flags()))
            .field("ModifyIndex", "entry.modifyIndex")
            .computed("Locked", FLAG, row -> row.entry.session().isPresent())
            .field("TTL", OMIT_EMPTY)
            .field("Health", KeyHealthJson.KEY_REPORT, OMIT_NULL);
  }

  @Override
  public Permission permission(Context context) {
    return KvPermissions.list(context, prefix);
  }

  @Override
  public ResultFilter<List<Row>> filter() {
    return HealthVisibility.FULL.whileReading();
  }

  @Override
  public Indexed<List<Row>> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    if (!context.authorizer().allows(Resource.KEY, Access.READ)) {
      context.reportHidden();
    }
    TreeScan<KvEntry> scan = state.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    scan.skipTo(after.successor().encoded());
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    VisibleHealth health = VisibleHealth.under(context, prefix);
    while (rows.size() < MAX_ENTRIES && bytes < MAX_BYTES) {
      KvEntry entry = context.authorizer().nextReadable(scan);
      if (entry == null) {
        break;
      }
      Key key = entry.key();
      KeyHealthJson.KeyReport report = health.hasChecks(key) ? health.full(key) : null;
      bytes += entry.value().length() + (report == null ? 0 : KeyHealthJson.bytes(report));
      rows.add(new Row(entry, KvQueries.details(state, key).ttl(), report));
    }
    return health.indexed(state.indexed(KvQueries.watch(state, context.watches(), prefix), rows));
  }
}
