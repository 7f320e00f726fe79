package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// `consul operator raft transfer-leader`.
public final class RaftTransferLeader extends ClientCommand {
  private final Flag id =
      flags.string("id", "ID", "Node ID of the new leader; if omitted, the leader selects a voter");

  public RaftTransferLeader() {
    super(RequestScope.DATACENTER, "Error transferring leadership");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator raft transfer-leader [options]",
        "Transfers leadership to another server",
        """
        Run it before you stop the leader, so that the cluster need not wait for an
        election timeout.
        """,
        "consul operator raft transfer-leader");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    var request = client.post("/v1/operator/raft/transfer-leader");
    request.paramIfGiven("id", id.text());
    request.sendOk().close();
    terminal.print("Success");
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isInvalid() && id.isSet() ? List.of(RaftRemovePeer.SERVER_IDS) : List.of();
  }
}
