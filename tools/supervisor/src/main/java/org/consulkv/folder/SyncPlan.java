package org.consulkv.folder;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.Output;

/// The changes that make a target equal to a source. Either may be files or keys.
///
/// @param before the present values of the target
/// @param kept the number of names that are only in the target and stay
/// @param flags those that written keys get; the others keep theirs
public record SyncPlan(
    Map<String, byte[]> before,
    SortedMap<String, byte[]> writes,
    SortedSet<String> deletions,
    int kept,
    Map<String, Long> flags) {

  public SyncPlan(
      Map<String, byte[]> before,
      SortedMap<String, byte[]> writes,
      SortedSet<String> deletions,
      int kept) {
    this(before, writes, deletions, kept, Map.of());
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
        ? new SyncPlan(target, writes, extra, 0)
        : new SyncPlan(target, writes, new TreeSet<>(), extra.size());
  }

  public boolean isEmpty() {
    return writes.isEmpty() && deletions.isEmpty();
  }

  /// Prints a line for each change.
  ///
  /// @param folder precedes each name
  /// @param values whether to print the lines that differ, too
  public void print(String folder, boolean values, Output output) {
    SortedSet<String> names = new TreeSet<>(deletions);
    names.addAll(writes.keySet());
    for (String name : names) {
      String verb =
          deletions.contains(name) ? "delete" : before.containsKey(name) ? "change" : "create";
      output.print(verb + " " + Quoting.printable(folder + name));
      if (values) {
        byte[] none = {};
        LineDiff.ofValues(before.getOrDefault(name, none), writes.getOrDefault(name, none))
            .forEach(line -> output.print("  " + Quoting.printable(line.replace("\t", "  "))));
      }
    }
  }

  /// Returns the numbers of changes, each followed by the given words.
  public String counts(String create, String change, String delete) {
    long changed = writes.keySet().stream().filter(before::containsKey).count();
    return String.join(
        ", ",
        (writes.size() - changed) + " " + create,
        changed + " " + change,
        deletions.size() + " " + delete);
  }
}
