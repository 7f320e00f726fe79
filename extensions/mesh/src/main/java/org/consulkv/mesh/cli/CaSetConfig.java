package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul connect ca set-config`.
final class CaSetConfig extends ClientCommand {
  private final Flag file =
      flags.string("config-file", "FILE", "Settings in JSON, as get-config prints them; required");
  private final Flag force =
      flags.toggle("force-without-cross-signing", "Allows a root rotation without cross-signing");

  CaSetConfig() {
    super(RequestScope.DATACENTER, "Error setting CA configuration");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul connect ca set-config -config-file=FILE [options]",
        "Changes the CA configuration",
        """
        A new key or root certificate starts a rotation. The old root then cross-signs
        the new one, so that services which know only the old root accept new
        certificates.
        """,
        "consul connect ca set-config -config-file=ca.json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (file.text().isEmpty()) {
      return terminal.fail("The -config-file flag is required");
    }
    JsonObject config = ConnectCommands.readObject(file.text());
    ConnectCommands.send(
        client.put("/v1/connect/ca/configuration"),
        force.isOn() ? config.put("ForceWithoutCrossSigning", true) : config);
    terminal.print("Configuration updated!");
    return ExitCode.OK;
  }
}
