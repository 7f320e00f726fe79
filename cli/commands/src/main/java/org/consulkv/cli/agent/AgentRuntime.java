package org.consulkv.cli.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.operator.StoppedServer;
import org.consulkv.cli.services.HclReader;
import org.consulkv.cli.services.ServiceFiles;
import org.consulkv.cli.snapshot.StateReader;

/// The parts of the agent that some commands need in this process, such as starting an agent or
/// reading its files. `app` implements it, because the command line must not depend on the agent.
public interface AgentRuntime {
  /// A flag of `consul agent`: its name without dashes, and its value (`true` for a switch without
  /// a value). Repeated flags result in one setting for each value.
  record Setting(String flag, String value) {}

  /// The result of validating a configuration.
  ///
  /// @param problem the error; empty if the configuration is valid
  /// @param hints the next steps after the error
  /// @param warnings warnings about a valid configuration
  record Validation(String problem, List<String> hints, List<String> warnings) {
    public Validation {
      hints = List.copyOf(hints);
      warnings = List.copyOf(warnings);
    }
  }

  /// Runs an agent until it stops.
  ///
  /// @param settings the flags in the order given
  /// @return the exit status
  int run(List<Setting> settings, Terminal terminal);

  /// Validates configuration files and directories like an agent that starts with them.
  ///
  /// @param format `hcl` or `json` for all files; empty to use the file extensions
  Validation validate(List<String> paths, String format);

  /// Writes the secrets of a new cluster to a directory, and returns the files.
  ///
  /// @param datacenter empty to leave it to the agents' configuration
  /// @throws IOException also if one of them exists, or the datacenter is invalid
  List<Path> createJoinFiles(Path directory, String datacenter) throws IOException;

  /// Returns the reader for the state in snapshot files.
  StateReader stateReader();

  /// Returns access to the files of a stopped server.
  StoppedServer stoppedServer();

  /// Returns the reader for files in HCL.
  HclReader hclReader();

  /// Returns the reader for the services in configuration files.
  ServiceFiles serviceFiles();

  /// Converts ACL rules from the syntax before Consul 1.4.
  ///
  /// @throws IOException if they are invalid
  String translateRules(String rules) throws IOException;
}
