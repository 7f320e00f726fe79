package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl set-agent-token`.
public final class SetAgentToken extends OneAgentCommand {
  public SetAgentToken() {
    super(RequestScope.DATACENTER, "Failed to set ACL token");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl set-agent-token [options] TYPE SECRET",
        "Sets one of the agent's own tokens",
        """
        The token survives a restart only with acl.enable_token_persistence. The request
        is for the agent itself, so -datacenter and -stale have no effect. TYPE is:

          agent        for the agent's own requests, such as registering its node
          default      for HTTP and DNS requests that have no token
          dns          for DNS queries, instead of default
          recovery     gives access to this agent even while servers are unreachable
          master       another name for recovery
          replication  for servers that replicate from the primary datacenter
          config_file_service_registration
                       for the services and checks in configuration files
        """,
        "consul acl set-agent-token agent \"$AGENT_TOKEN\"");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() > 2) {
      throw CommandError.surplus(
          "Error! Too many arguments (expected 2, got " + arguments.size() + ")");
    } else if (arguments.size() < 2) {
      return terminal.fail(
          arguments.isEmpty()
              ? "Error! Missing TYPE and TOKEN arguments"
              : "Error! Missing TOKEN argument");
    }
    String type = arguments.getFirst();
    String path =
        switch (type) {
          case "default", "agent", "dns", "replication", "config_file_service_registration" -> type;
          case "master" -> "agent_master";
          case "recovery" -> "agent_recovery";
          default -> "";
        };
    if (path.isEmpty()) {
      return terminal.fail("Unknown token type");
    }
    JsonObject body = new JsonObject().put("Token", arguments.get(1));
    client.put("/v1/agent/token/" + path).jsonBody(body).sendOk().close();
    terminal.print("ACL token \"" + type + "\" set successfully");
    return ExitCode.OK;
  }
}
