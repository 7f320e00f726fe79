package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator upgrade finalize`.
public final class UpgradeFinalize extends ClientCommand {
  public UpgradeFinalize() {
    super(RequestScope.DATACENTER, "Error finalizing the upgrade");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator upgrade finalize [options]",
        "Enables the features of a new release, and prevents a downgrade",
        """
        Raises the state version of the datacenter to the latest one that its servers
        support. This cannot be undone: servers of the previous release can no longer
        start or join. The command fails and changes nothing while a server runs an
        older release or does not answer. You can repeat it. You need operator:write.
        """,
        "consul operator upgrade finalize");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    JsonObject result = UpgradeStatus.send(client.post("/v1/operator/upgrade/finalize"));
    String before = result.text("PreviousVersion");
    String after = result.text("StateVersion");
    terminal.printText(
        before.equals(after)
            ? "The upgrade is already finalized: the state version is "
                + after
                + ", the latest that the servers support."
            : "Finalized the upgrade: raised the state version from "
                + before
                + " to "
                + after
                + ".\nThe servers can no longer be downgraded.");
    return ExitCode.OK;
  }
}
