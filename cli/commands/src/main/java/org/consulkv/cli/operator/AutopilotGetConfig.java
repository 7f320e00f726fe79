package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator autopilot get-config`.
public final class AutopilotGetConfig extends ClientCommand {
  private static final List<String> PLAIN =
      List.of(
          "CleanupDeadServers",
          "LastContactThreshold",
          "MaxTrailingLogs",
          "MinQuorum",
          "ServerStabilizationTime");
  private final OutputFormat format = outputFormat();

  public AutopilotGetConfig() {
    super(RequestScope.DATACENTER, "Error querying Autopilot configuration");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator autopilot get-config [options]",
        "Prints the autopilot configuration",
        "",
        "consul operator autopilot get-config");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    JsonObject config = client.get("/v1/operator/autopilot/configuration").sendOk().object();
    if (format.printed(config, terminal)) {
      return ExitCode.OK;
    }
    for (String name : PLAIN) {
      String value = config.text(name);
      terminal.print(name + " = " + (value.isEmpty() ? "0" : value));
    }
    terminal.print("RedundancyZoneTag = " + Quoting.go(config.text("RedundancyZoneTag")));
    terminal.print("DisableUpgradeMigration = " + config.isTrue("DisableUpgradeMigration"));
    terminal.print("UpgradeVersionTag = " + Quoting.go(config.text("UpgradeVersionTag")));
    return ExitCode.OK;
  }
}
