package org.consulkv.cli.context;

import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.Terminal;

/// `consul context remove`.
public final class ContextRemove extends ContextCommand {
  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul context remove NAME",
        "Removes a context",
        """
        If it was selected, none is selected afterwards. Its token stays valid, and the
        files that it names stay.
        """,
        "consul context remove dev");
  }

  @Override
  void change(String name, Terminal terminal) {
    ContextStore.update(terminal, store -> store.remove(name));
    terminal.print("Removed context " + name);
  }
}
