package org.consulkv.cli.kv;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.directory.ValueBudget;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.process.CommandError;

/// Collects the keys of an import, and writes them at one index under a guard.
///
/// Threading: confined to one thread.
final class GuardedImport {
  private final SortedMap<String, ImportWriter.Entry> entries = new TreeMap<>();
  private final ValueBudget budget = new ValueBudget();

  void add(ImportWriter.Entry entry) {
    if (!entry.ttl().isEmpty() || entry.binding() != null) {
      throw new CommandError(
          "Error! Nothing was written: -guard cannot import the TTL or health checks of "
              + Quoting.go(entry.key()));
    }
    budget.charge("DATA", entry.key(), entry.value().bytes().length());
    entries.put(entry.key(), entry);
  }

  void write(GuardFlags guard, Flag allowNoUndo, String failure, Client client, Terminal terminal) {
    if (entries.isEmpty()) {
      return;
    }
    String prefix = commonFolder(entries.firstKey(), entries.lastKey());
    Map<String, byte[]> values = new HashMap<>();
    Map<String, Long> flags = new HashMap<>();
    entries.forEach((key, entry) -> {
      values.put(key.substring(prefix.length()), entry.value().bytes().toArray());
      flags.put(key.substring(prefix.length()), entry.flags());
    });
    SyncedPrefix keys = KeyEdits.read(client, prefix, "", values::containsKey);
    var sender = SafetySnapshotNote.sender(allowNoUndo, failure, prefix, terminal);
    long _ = KeyEdits.of(keys, values, flags).guarded(guard, "", sender, client, terminal);
    entries.keySet().forEach(key -> terminal.print("Imported: " + key));
  }

  private static String commonFolder(String first, String last) {
    int end = first.lastIndexOf('/') + 1;
    while (!last.startsWith(first.substring(0, end))) {
      end = first.lastIndexOf('/', end - 2) + 1;
    }
    return first.substring(0, end);
  }
}
