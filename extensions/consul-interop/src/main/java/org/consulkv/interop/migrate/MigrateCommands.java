package org.consulkv.interop.migrate;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.CommandExtension;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;

/// Adds `consul migrate` to the command line. It is the only class of the extension that other
/// commands load.
public final class MigrateCommands implements CommandExtension {
  @Override
  public List<String> names() {
    return List.of("migrate follow", "migrate switch");
  }

  @Override
  public Command create(String name, AgentRuntime agent) {
    return name.equals("migrate follow") ? MigrateFollow.create() : MigrateSwitch.create();
  }

  @Override
  public Map<String, String> groups() {
    return Map.of("migrate", "Migrates a running Consul cluster to consul-kv");
  }
}
