package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul config delete`.
public final class ConfigDelete extends ClientCommand {
  private final EntryFlags entry = EntryFlags.declare(flags);
  private final Flag filename =
      flags.string("filename", "FILE", "Takes the kind and the name from the entry in this file");
  private final Flag cas =
      flags.toggle("cas", "Deletes only if the entry still has the index in -modify-index");
  private final Flag modifyIndex =
      flags.declare("modify-index", FlagKind.UINT, "0", "Index for -cas");
  private final HclReader hcl;

  public ConfigDelete(HclReader hcl) {
    super(RequestScope.NAMESPACE, "Error deleting config entry");
    this.hcl = hcl;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul config delete -kind=KIND -name=NAME [options]",
        "Deletes a configuration entry",
        "",
        "consul config delete -kind=service-defaults -name=web");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (filename.isSet() && (entry.kind().isSet() || entry.name().isSet())) {
      return terminal.fail("Cannot combine -filename with -kind or -name");
    }
    if (!filename.isSet() && !entry.missingFlag().isEmpty()) {
      return terminal.fail(entry.missingFlag());
    }
    if (cas.isOn() != (modifyIndex.number() != 0)) {
      return terminal.fail(
          cas.isOn()
              ? "Must specify a -modify-index greater than 0 with -cas"
              : "Cannot specify -modify-index without -cas");
    }
    String kind = entry.kind().text();
    String name = entry.name().text();
    if (filename.isSet()) {
      JsonObject file = ConfigWrite.parse(ConfigWrite.read(filename.text(), terminal), hcl);
      kind = JsonObject.textOf(file.find("Kind"));
      name = file.find("Name") == null ? kind : JsonObject.textOf(file.find("Name"));
    }
    String label = kind + "/" + name;
    Request request = client.delete(EntryFlags.path(kind, name));
    if (cas.isOn()) {
      request.param("cas", Long.toUnsignedString(modifyIndex.number()));
    }
    failAs("Error deleting config entry " + label);
    String answer = request.sendOk().text().strip();
    if (cas.isOn() && !answer.equals("true")) {
      return terminal.fail(
          "Config entry not deleted: " + label + ": its ModifyIndex is not the expected one");
    }

    terminal.print("Config entry deleted: " + label);
    return ExitCode.OK;
  }
}
