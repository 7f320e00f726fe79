package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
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
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;

/// Finds the largest folders and keys directly below a prefix. It counts only the keys that the
/// caller may list.
///
/// @param exactKeys the number of keys after which only the beginning of each further folder is
///   counted, so that a huge folder does not hide those behind it. After twice as many, the count
///   ends.
public record PrefixUsage(Key prefix, int exactKeys) implements Read<PrefixUsage.Report> {
  public static final int EXACT_KEYS = 1_000_000;
  static final int MAX_ROWS = 100;

  /// The rows that are kept take little memory with such names, however many are examined.
  private static final int SHORT_NAME_BYTES = 4096;

  /// The beginning of a folder is this fraction of `exactKeys`.
  private static final int SAMPLED_FOLDERS = 100;

  private static final Comparator<Row> SMALLEST_FIRST =
      Comparator.comparingLong(Row::bytes).thenComparing(Row::prefix, Comparator.reverseOrder());

  /// @param prefix a folder with its final slash, or a key
  /// @param bytes of the keys and their values
  /// @param partial whether it has more keys than were counted
  record Row(Key prefix, long keys, long bytes, boolean partial) {}

  /// The totals also include the rows that are too small to be listed.
  public record Report(long keys, long bytes, boolean partial, List<Row> prefixes) {
    private static final JsonMapping<Row> ROW =
        JsonMapping.of(Row.class)
            .computed("Prefix", TEXT, row -> row.prefix().text())
            .field("Keys")
            .field("Bytes")
            .field("Partial");

    public static final JsonMapping<Report> JSON =
        JsonMapping.of(Report.class)
            .field("Keys")
            .field("Bytes")
            .field("Partial")
            .field("Prefixes", ROW.list());
  }

  @Override
  public Permission permission(Context context) {
    return Permission.OPERATOR_READ;
  }

  @Override
  public ResultFilter<Report> filter() {
    return ResultFilter.whileReading(caller -> caller.allows(Resource.KEY, Access.LIST));
  }

  @Override
  public Indexed<Report> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    Authorizer caller = context.authorizer();
    Access access = KvPermissions.toSeeNames(context);
    if (!Permission.under(access, prefix).isGrantedBy(caller)) {
      context.reportHidden();
    }
    TreeScan<KvEntry> scan = state.prefix(KvTable.ID, prefix.encoded(), context.watches());
    var largest = new PriorityQueue<>(SMALLEST_FIRST);
    long allKeys = 0;
    long allBytes = 0;
    boolean anyPartial = false;
    KvEntry entry = caller.nextAllowed(scan, KvEntry::key, access);
    while (entry != null && allKeys < 2L * exactKeys) {
      Key child = child(entry.key().encoded());
      long maxKeys = Math.max(exactKeys - allKeys, Math.ceilDiv(exactKeys, SAMPLED_FOLDERS));
      long keys = 0;
      long bytes = 0;
      for (; entry != null && keys < maxKeys && contains(child, entry); keys++) {
        bytes += entry.keyBytes().length + entry.valueBytes().length;
        entry = caller.nextAllowed(scan, KvEntry::key, access);
      }
      boolean partial = entry != null && contains(child, entry);
      if (partial) {
        scan.skipTo(child.endOfPrefix().orElseThrow().encoded());
        entry = caller.nextAllowed(scan, KvEntry::key, access);
      }
      if (child.encoded().length() > SHORT_NAME_BYTES) {
        state.visitCopy(child.encoded());
      }
      largest.add(new Row(child, keys, bytes, partial));
      if (largest.size() > MAX_ROWS) {
        largest.remove();
      }
      allKeys += keys;
      allBytes += bytes;
      anyPartial |= partial;
    }
    List<Row> rows = largest.stream().sorted(SMALLEST_FIRST.reversed()).toList();
    return state.indexed(
        state.lastIndex(KvTable.TABLE),
        new Report(allKeys, allBytes, anyPartial || entry != null, rows));
  }

  /// The key up to the first slash after the prefix.
  private Key child(Bytes key) {
    for (int i = prefix.encoded().length(); i < key.length(); i++) {
      if (key.at(i) == '/') {
        return new Key(key.slice(0, i + 1));
      }
    }
    return new Key(key);
  }

  private boolean contains(Key child, KvEntry entry) {
    Bytes name = child.encoded();
    boolean isFolder =
        name.length() > prefix.encoded().length() && name.at(name.length() - 1) == '/';
    return isFolder ? entry.key().encoded().startsWith(name) : entry.key().equals(child);
  }
}
