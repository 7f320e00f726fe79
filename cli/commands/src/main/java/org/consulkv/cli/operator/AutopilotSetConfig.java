package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator autopilot set-config`. Changes only the given settings, and fails if another
/// client changes the configuration at the same time.
public final class AutopilotSetConfig extends ClientCommand {
  private final Flag cleanupDeadServers =
      flags.declare(
          "cleanup-dead-servers",
          FlagKind.OPTIONAL_SWITCH,
          "",
          "Whether failed servers are removed from the Raft group");
  private final Flag disableUpgradeMigration =
      flags.declare(
          "disable-upgrade-migration",
          FlagKind.OPTIONAL_SWITCH,
          "",
          "No effect: the value is only stored");
  private final Flag lastContactThreshold =
      flags.declare(
          "last-contact-threshold",
          FlagKind.OPTIONAL_DURATION,
          "",
          "A server is unhealthy after this long without leader contact");
  private final Flag maxTrailingLogs =
      flags.unsigned(
          "max-trailing-logs", "", "A server is unhealthy if it lags by more than N log entries");
  private final Flag minQuorum =
      flags.unsigned("min-quorum", "", "The cleanup of failed servers leaves at least N servers");
  private final Flag redundancyZoneTag =
      flags.string("redundancy-zone-tag", "KEY", "No effect: the value is only stored");
  private final Flag serverStabilizationTime =
      flags.declare(
          "server-stabilization-time",
          FlagKind.OPTIONAL_DURATION,
          "",
          "How long a new server must be healthy before it may vote");
  private final Flag upgradeVersionTag =
      flags.string("upgrade-version-tag", "KEY", "No effect: the value is only stored");

  public AutopilotSetConfig() {
    super(RequestScope.DATACENTER, "Error setting Autopilot configuration");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator autopilot set-config [options]",
        "Changes the autopilot configuration",
        """
        Settings that you do not name keep their values. The command fails if another
        client changes the settings at the same time.
        """,
        "consul operator autopilot set-config -min-quorum=3 -cleanup-dead-servers=true");
  }

  @Override
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    return terminal.fail("Failed to parse args: " + error.text());
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!flags.hasOptionBeside(_ -> false)) {
      return terminal.fail("Nothing to update: add an option such as -min-quorum; -h lists them");
    }
    JsonObject config = client.get("/v1/operator/autopilot/configuration").sendOk().object();
    cleanupDeadServers.copyTo(config, "CleanupDeadServers");
    disableUpgradeMigration.copyTo(config, "DisableUpgradeMigration");
    maxTrailingLogs.copyTo(config, "MaxTrailingLogs");
    minQuorum.copyTo(config, "MinQuorum");
    lastContactThreshold.copyTo(config, "LastContactThreshold");
    serverStabilizationTime.copyTo(config, "ServerStabilizationTime");
    redundancyZoneTag.copyTo(config, "RedundancyZoneTag");
    upgradeVersionTag.copyTo(config, "UpgradeVersionTag");
    String result =
        client
            .put("/v1/operator/autopilot/configuration")
            .param("cas", config.text("ModifyIndex"))
            .jsonBody(config)
            .sendOk()
            .text();
    if (!result.contains("true")) {
      return terminal.fail("Configuration could not be atomically updated, please try again");
    }
    terminal.print("Configuration updated!");
    return ExitCode.OK;
  }
}
