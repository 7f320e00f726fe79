package org.consulkv.faults.workload;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv.ReadResult;
import org.jspecify.annotations.Nullable;

/// Collects the responses to all clients and detects contradictions. Every change writes a unique
/// value, so a value identifies its change:
///
/// - A ModifyIndex belongs to one value: no index is assigned twice, not even after a restart.
/// - A value has one ModifyIndex: no change is applied twice.
///
/// Threading: thread-safe.
public final class Observations {
  private static final char PADDING_CHARACTER = '_';

  /// Optional end of a value; ignored when values are compared.
  static final String PADDING = String.valueOf(PADDING_CHARACTER).repeat(6_000);

  private final ConcurrentMap<Long, String> valueOf = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, Long> indexOf = new ConcurrentHashMap<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  void addAll(ReadResult found) {
    found.entries().forEach(this::add);
  }

  void add(Entry entryWithPadding) {
    int length = entryWithPadding.value().indexOf(PADDING_CHARACTER);
    Entry entry =
        length < 0
            ? entryWithPadding
            : entryWithPadding.withValue(entryWithPadding.value().substring(0, length));
    String value = valueOf.putIfAbsent(entry.modifyIndex(), entry.value());
    if (value != null && !value.equals(entry.value())) {
      violation("ModifyIndex %d was given to '%s' and to %s", entry.modifyIndex(), value, entry);
    }
    Long index = indexOf.putIfAbsent(entry.value(), entry.modifyIndex());
    if (index != null && index != entry.modifyIndex()) {
      violation("'%s' had ModifyIndex %d and is now %s", entry.value(), index, entry);
    }
    if (entry.createIndex() > entry.modifyIndex()) {
      violation("changed before it was created: %s", entry);
    }
  }

  @FormatMethod
  void violation(@FormatString String message, @Nullable Object... values) {
    violations.add(String.format(Locale.ROOT, message, values).replace(PADDING, "…"));
  }

  /// Descriptions of the detected contradictions.
  public List<String> violations() {
    return List.copyOf(violations);
  }
}
