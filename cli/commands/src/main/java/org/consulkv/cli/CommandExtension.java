package org.consulkv.cli;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;

/// The commands of an extension.
///
/// Every command line creates these objects. Java loads the classes of all commands when it
/// verifies a class that creates them, so [#create] should delegate to another class.
public interface CommandExtension {
  /// The words after `consul` of each command, such as `intention check`.
  List<String> names();

  /// Returns a new command.
  ///
  /// @param name one of [#names]
  Command create(String name, AgentRuntime agent);

  /// The summaries of the groups that only this extension has commands in, by their names.
  default Map<String, String> groups() {
    return Map.of();
  }
}
