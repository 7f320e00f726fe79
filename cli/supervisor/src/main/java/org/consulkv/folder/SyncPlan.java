package org.consulkv.folder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.Output;
import org.consulkv.protocol.json.JsonObject;

/// The changes that make a target equal to a source. Either may be files or keys.
///
/// @param before the present values of the target
/// @param kept the number of names that are only in the target and stay
/// @param flags those that written keys get; the others keep theirs
/// @param ttls likewise; `0s` removes a TTL
/// @param moved the whole keys of the source that are deleted too
public record SyncPlan(
    Map<String, byte[]> before,
    SortedMap<String, byte[]> writes,
    SortedSet<String> deletions,
    int kept,
    Map<String, Long> flags,
    Map<String, String> ttls,
    List<String> moved) {

  public SyncPlan(
      Map<String, byte[]> before,
      SortedMap<String, byte[]> writes,
      SortedSet<String> deletions,
      int kept,
      Map<String, Long> flags) {
    this(before, writes, deletions, kept, flags, Map.of(), List.of());
  }

  public SyncPlan moving(List<String> keys) {
    return new SyncPlan(before, writes, deletions, kept, flags, ttls, keys);
  }

  /// @param ignored selects names of the target that need no counterpart in the source
  public static SyncPlan of(
      Map<String, byte[]> source,
      Map<String, byte[]> target,
      Predicate<String> ignored,
      boolean prune) {
    SortedMap<String, byte[]> writes = new TreeMap<>(source);
    writes
        .entrySet()
        .removeIf(entry -> Arrays.equals(entry.getValue(), target.get(entry.getKey())));
    SortedSet<String> extra = new TreeSet<>(target.keySet());
    extra.removeIf(ignored.or(source::containsKey));
    return prune
        ? new SyncPlan(target, writes, extra, 0, Map.of())
        : new SyncPlan(target, writes, new TreeSet<>(), extra.size(), Map.of());
  }

  public boolean isEmpty() {
    return writes.isEmpty() && deletions.isEmpty() && moved.isEmpty();
  }

  /// The names that are written or deleted.
  public SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>(deletions);
    names.addAll(writes.keySet());
    return names;
  }

  /// Returns the plan with the fields and words of the preview of a rollback.
  ///
  /// @param values whether to add the lines that differ
  public JsonObject toJson(String folder, long index, boolean values) {
    List<JsonObject> changes = new ArrayList<>();
    for (String name : names()) {
      String kind =
          deletions.contains(name) ? "deleted" : before.containsKey(name) ? "updated" : "created";
      JsonObject change = new JsonObject().put("Key", folder + name).put("Change", kind);
      changes.add(values ? change.put("Diff", diff(name)) : change);
    }
    moved.forEach(key -> changes.add(new JsonObject().put("Key", key).put("Change", "deleted")));
    return new JsonObject()
        .put("Index", index)
        .put("Written", writes.size())
        .put("Deleted", deletions.size() + moved.size())
        .put("Kept", kept)
        .put("Changes", changes);
  }

  private List<String> diff(String name) {
    byte[] none = {};
    if (Arrays.equals(before.get(name), writes.get(name))) {
      return List.of("only the flags or the TTL differ");
    }
    return LineDiff.ofValues(before.getOrDefault(name, none), writes.getOrDefault(name, none));
  }

  /// The values of the target after the changes.
  public SortedMap<String, byte[]> after() {
    SortedMap<String, byte[]> values = new TreeMap<>(before);
    values.keySet().removeAll(deletions);
    values.putAll(writes);
    return values;
  }

  /// Prints a line for each change.
  ///
  /// @param folder precedes each name
  /// @param values whether to print the lines that differ, too
  public void print(String folder, boolean values, Output output) {
    for (String name : names()) {
      String verb =
          deletions.contains(name) ? "delete" : before.containsKey(name) ? "change" : "create";
      output.print(verb + " " + Quoting.printable(folder + name));
      if (values) {
        diff(name)
            .forEach(line -> output.print("  " + Quoting.printable(line.replace("\t", "  "))));
      }
    }
    moved.forEach(key -> output.print("delete " + Quoting.printable(key)));
  }

  /// Returns the numbers of changes, each followed by the given words.
  public String counts(String create, String change, String delete) {
    long changed = writes.keySet().stream().filter(before::containsKey).count();
    return String.join(
        ", ",
        (writes.size() - changed) + " " + create,
        changed + " " + change,
        (deletions.size() + moved.size()) + " " + delete);
  }
}
