package org.consulkv.cli.command;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.Response;

/// A command that acts on one agent. Through a load balancer, the agent refuses it unless `-node`
/// has its name.
///
/// Threading: as [Command].
public abstract class OneAgentCommand extends ClientCommand {
  private static final int MISDIRECTED = 421;

  private final Flag node =
      flags.string("node", "NAME", "Acts only on this agent, also through a load balancer");

  private boolean acceptsAnyAgent;

  protected OneAgentCommand(RequestScope scope, String failure) {
    super(scope, failure);
  }

  /// Declares the command harmless on any agent, so that `-node` is never required.
  protected final void acceptAnyAgent() {
    acceptsAnyAgent = true;
  }

  @Override
  protected final Client addressed(Client client) {
    if (!node.isSet()) {
      return acceptsAnyAgent ? client : client.forOneAgent("");
    } else if (node.text().isEmpty()) {
      throw new CommandError("-node requires the name of a node");
    }
    requireSupport(client);
    return client.forOneAgent(node.text());
  }

  /// Consul would act whatever the name is. No agent has this one.
  private static void requireSupport(Client client) {
    try (Response response =
        client
            .request("GET", "/v1/agent/version")
            .header("X-Consul-Agent", "node=" + NodeNames.VIRTUAL)
            .sendExpecting(MISDIRECTED, 200, 404)) {
      if (response.status() != MISDIRECTED) {
        throw new CommandError(
            "Error! Nothing was done: the agent does not support -node, which needs consul-kv",
            List.of("Give the agent's own address in -http-addr instead."));
      }
    }
  }
}
