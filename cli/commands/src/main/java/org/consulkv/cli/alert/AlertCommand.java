package org.consulkv.cli.alert;

import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;

/// A command about one shared watch.
abstract class AlertCommand extends ClientCommand {
  private final Flag name =
      flags.string("name", "NAME", "Name of the shared watch").byDefault("alerts");

  AlertCommand(String failure) {
    super(RequestScope.DATACENTER, failure);
  }

  /// @throws CommandError if the name is invalid
  final String watchName() {
    if (!name.text().matches("[A-Za-z0-9_-]{1,64}")) {
      throw new CommandError("-name must have 1 to 64 letters, digits, hyphens or underscores");
    }
    return name.text();
  }
}
