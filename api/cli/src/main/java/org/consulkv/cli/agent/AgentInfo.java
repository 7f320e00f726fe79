package org.consulkv.cli.agent;

import java.util.Collections;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.json.JsonObject;

/// `consul info`.
public final class AgentInfo extends ClientCommand {
  public AgentInfo() {
    super(RequestScope.AGENT);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul info [options]

      Prints runtime information about an agent for troubleshooting: its build, the
      state of Raft and gossip, and the JVM.
    """;
  }

  @Override
  protected String failure() {
    return "Error querying agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Object self = client.get("/v1/agent/self").sendOk().json();
    JsonObject stats =
        self instanceof JsonObject object ? object.object("Stats") : new JsonObject();
    for (String section : sorted(stats)) {
      terminal.print(section + ":");
      JsonObject facts = stats.object(section);
      for (String fact : sorted(facts)) {
        terminal.print("\t" + fact + " = " + facts.text(fact));
      }
    }
    return ExitCode.OK;
  }

  private static List<String> sorted(JsonObject object) {
    List<String> names = object.names();
    Collections.sort(names);
    return names;
  }
}
