package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// `consul operator raft remove-peer`.
public final class RaftRemovePeer extends ClientCommand {
  static final String SERVER_IDS =
      "Give a value of the column ID of \"consul operator raft list-peers\".";

  private final Flag address =
      flags.string("address", "HOST:PORT", "Selects the server by its address");
  private final Flag id = flags.string("id", "ID", "Selects the server by its node ID");

  public RaftRemovePeer() {
    super(RequestScope.DATACENTER, "Error removing peer");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator raft remove-peer [options]",
        "Removes a server from the Raft group",
        """
        Specify either -id or -address, as "consul operator raft list-peers" prints
        them. The cluster must have a leader. For a failed server that "consul members"
        still lists, use "consul force-leave". If the members are changing, the command
        waits for up to 16 seconds.
        """,
        "consul operator raft remove-peer -address=10.0.0.3:8300");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!address.text().isEmpty() && !id.text().isEmpty()) {
      return terminal.fail("Error removing peer: cannot give both an address and id");
    }
    if (address.text().isEmpty() && id.text().isEmpty()) {
      return terminal.fail(
          "Error removing peer: an address or id is required for the peer to remove");
    }
    Flag which = id.text().isEmpty() ? address : id;
    client.delete("/v1/operator/raft/peer").param(which.name(), which.text()).sendOk().close();
    terminal.print("Removed peer with " + which.name() + " " + Quoting.go(which.text()));
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isInvalid() ? List.of(SERVER_IDS) : List.of();
  }
}
