package org.consulkv.mesh;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.CommandExtension;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.mesh.cli.ConnectCommands;

/// Adds `consul config`, `consul connect ca` and `consul intention` to the command line.
public final class MeshCommands implements CommandExtension {
  private static final List<String> NAMES =
      List.of(
          "config delete",
          "config list",
          "config read",
          "config write",
          "connect ca get-config",
          "connect ca set-config",
          "intention check",
          "intention create",
          "intention delete",
          "intention get",
          "intention list",
          "intention match");

  @Override
  public List<String> names() {
    return NAMES;
  }

  @Override
  public Command create(String name, AgentRuntime agent) {
    return ConnectCommands.create(name, agent);
  }

  @Override
  public Map<String, String> groups() {
    return Map.of(
        "config",
        "Manages configuration entries, which the servers store",
        "connect ca",
        "Configures the CA that signs service certificates",
        "intention",
        "Manages which services may connect to each other");
  }
}
