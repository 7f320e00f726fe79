package org.consulkv.state.configentry;

import java.util.List;
import org.consulkv.state.Command;

/// A change to the configuration entries.
public sealed interface ConfigCommand extends Command {

  /// Creates or replaces an entry; applying it sets its indexes.
  record Set(ConfigEntry entry) implements ConfigCommand {}

  /// The same, if the entry's ModifyIndex is the expected one; 0 expects that there is no entry.
  record CompareAndSet(ConfigEntry entry, long expectedIndex) implements ConfigCommand {}

  /// Removes an entry. One that does not exist counts as removed.
  record Delete(String kind, String name) implements ConfigCommand {}

  /// The same, if the entry's ModifyIndex is the expected one.
  record CompareAndDelete(String kind, String name, long expectedIndex) implements ConfigCommand {}

  /// Copies changes of the primary datacenter, which has checked the rules between entries.
  record Replicate(List<ConfigEntry> written, List<Delete> deleted) implements ConfigCommand {
    public Replicate {
      written = List.copyOf(written);
      deleted = List.copyOf(deleted);
    }

    public boolean isEmpty() {
      return written.isEmpty() && deleted.isEmpty();
    }
  }
}
