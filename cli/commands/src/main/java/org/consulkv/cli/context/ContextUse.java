package org.consulkv.cli.context;

import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Context;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.Terminal;

/// `consul context use`.
public final class ContextUse extends ContextCommand {
  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul context use NAME",
        "Selects the context for your later commands, in all shells",
        """
        The name "none" selects no context. A command ignores the selection if it has
        -context, -http-addr, CONSUL_CONTEXT or CONSUL_HTTP_ADDR.
        """,
        "consul context use prod",
        "consul context use none");
  }

  @Override
  void change(String name, Terminal terminal) {
    ContextStore.update(terminal, store -> store.select(name));
    terminal.print(name.equals(Context.NONE) ? "Selected no context" : "Selected context " + name);
    ContextList.warnAboutOverride(terminal);
  }
}
