package org.consulkv.cli.context;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Context;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;

/// `consul context list`.
public final class ContextList extends Command {
  private final OutputFormat format = outputFormat();

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul context list [options]",
        "Lists your contexts, and marks the selected one",
        """
        Prints no token. The contexts are in consul-kv/contexts.json below
        XDG_CONFIG_HOME, or else below ~/.config. Only you can read that file.
        """,
        "consul context list");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    ContextStore store;
    try {
      store = ContextStore.read(terminal);
    } catch (ClientError e) {
      return terminal.fail("Error listing the contexts: " + e.text());
    }
    ContextStore.warnIfExposed(terminal);
    List<JsonObject> rows = new ArrayList<>();
    Columns table = new Columns().row("Name", "Address", "Selected");
    for (Context context : store.all()) {
      boolean selected = context.name().equals(store.selected());
      table.row(context.name(), context.displayAddress(), selected ? "yes" : "no");
      rows.add(
          new JsonObject()
              .put("Name", context.name())
              .put("Address", context.displayAddress())
              .put("Selected", selected));
    }
    String none = "No contexts; \"consul context add\" saves one";
    format.print(rows, rows.isEmpty() ? none : table.toString(), terminal);
    if (!store.selected().equals(Context.NONE)) {
      warnAboutOverride(terminal);
    }
    return ExitCode.OK;
  }

  static void warnAboutOverride(Terminal terminal) {
    for (String variable : List.of(Context.VARIABLE, Context.ADDRESS)) {
      if (!terminal.environment(variable).isEmpty()) {
        terminal.error("Warning: this shell ignores the selection until you unset " + variable);
      }
    }
  }
}
