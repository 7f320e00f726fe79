package org.consulkv.cli.kv;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// A deletion, an import or a rollback in the form of a sync: one atomic check-and-set whose keys
/// are known beforehand, so that a guard can undo it.
record KeyEdits(SyncedPrefix keys, SyncPlan plan) {

  /// Reads the selected keys, including those that mark a folder.
  ///
  /// @param point in the history; empty for the present
  /// @param selected tests a name without the prefix
  static SyncedPrefix read(Client client, String prefix, String point, Predicate<String> selected) {
    if (!KvCalls.fitsInPath(prefix)) {
      throw new CommandError(
          "Error! The name must not start with a slash, or have a part that is empty, . or ..");
    }
    Request request = KvCalls.list(client, prefix);
    request.paramIfGiven("at", point);
    return SyncedPrefix.read(
        request.send(), prefix, pair -> selected.test(pair.key().substring(prefix.length())));
  }

  /// Gives the keys these values and flags, and deletes those that have none.
  static KeyEdits of(SyncedPrefix keys, Map<String, byte[]> values, Map<String, Long> flags) {
    SortedMap<String, byte[]> writes = new TreeMap<>(values);
    writes
        .keySet()
        .removeIf(name ->
            Arrays.equals(values.get(name), keys.values().get(name))
                && flags.getOrDefault(name, 0L).equals(keys.flags().get(name)));
    SortedSet<String> deletions = new TreeSet<>(keys.values().keySet());
    deletions.removeAll(values.keySet());
    return new KeyEdits(keys, new SyncPlan(keys.values(), writes, deletions, 0, flags));
  }

  /// Leaves these keys as they are.
  KeyEdits without(Set<String> names) {
    SortedMap<String, byte[]> writes = new TreeMap<>(plan.writes());
    writes.keySet().removeAll(names);
    SortedSet<String> deletions = new TreeSet<>(plan.deletions());
    deletions.removeAll(names);
    return new KeyEdits(
        keys, new SyncPlan(plan.before(), writes, deletions, plan.kept(), plan.flags()));
  }

  static CommandError hiddenKeys(String prefix, String option) {
    return new CommandError(
        "Error! The token may not read all keys under "
            + Quoting.go(prefix)
            + ", which "
            + option
            + " needs",
        List.of(
            "Use a token that may. A sync or a rollback can also -exclude=PATH of that folder."));
  }

  /// Returns the index of the write when it has baked.
  long guarded(
      GuardFlags guard,
      String message,
      Function<Request, Response> sender,
      Client client,
      Terminal terminal) {
    return guard.run(
        new GuardedWrite.OfFolder(keys, plan, keys.index(), message, sender), client, terminal);
  }
}
