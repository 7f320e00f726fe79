package org.consulkv.state.configentry;

import java.util.List;
import org.consulkv.state.Outcome;

/// The result of a command on configuration entries.
public sealed interface ConfigOutcome extends Outcome {

  /// The entry was stored, or was identical.
  record Stored() implements ConfigOutcome {}

  /// The entry has another ModifyIndex than expected; nothing was changed.
  record StaleIndex() implements ConfigOutcome {}

  /// The change would break a rule between entries; nothing was changed.
  ///
  /// @param services those that the message names; only a caller who may read them may see it
  record Conflict(String message, List<String> services) implements ConfigOutcome {
    public Conflict {
      services = List.copyOf(services);
    }
  }

  /// The entry does not exist any more.
  record Deleted() implements ConfigOutcome {}
}
