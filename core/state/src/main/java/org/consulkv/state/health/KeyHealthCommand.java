package org.consulkv.state.health;

import java.util.List;
import org.consulkv.state.Command;

/// A change that follows from the health of keys.
public sealed interface KeyHealthCommand extends Command {
  /// Deletes the keys whose failures continue. The leader has measured how long they have lasted.
  record DeleteFailed(List<KeyFailure> failures) implements KeyHealthCommand {
    public DeleteFailed {
      failures = List.copyOf(failures);
    }
  }
}
