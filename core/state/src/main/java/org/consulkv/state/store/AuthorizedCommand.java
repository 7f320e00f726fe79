package org.consulkv.state.store;

import java.util.List;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.Ownership;

/// A command that was authorized for these owners of stored entries. If one has changed, the
/// outcome is [Outcome.OwnerChanged].
public record AuthorizedCommand(Command command, List<Ownership> owners) implements Command {
  public AuthorizedCommand {
    owners = List.copyOf(owners);
  }

  @Override
  public int requiredVersion() {
    return command.requiredVersion();
  }
}
