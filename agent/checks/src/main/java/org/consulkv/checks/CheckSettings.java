package org.consulkv.checks;

import java.util.Optional;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;

/// The agent's settings for checks.
///
/// @param outputMaxSize `check_output_max_size`: limit of a check's output in bytes, unless its
///   definition has a lower one
/// @param discardOutput `discard_check_output`: whether to report results without output
/// @param scripts `enable_script_checks`: whether files and the API may define commands
/// @param localScripts `enable_local_script_checks`: whether files may define commands
public record CheckSettings(
    int outputMaxSize, boolean discardOutput, boolean scripts, boolean localScripts) {
  public static final CheckSettings DEFAULT = new CheckSettings(4096, false, false, false);

  /// The source of a definition.
  public enum Origin {
    /// A configuration file, or a registration that an earlier process saved.
    LOCAL,
    /// The HTTP API.
    REMOTE
  }

  /// Why this agent does not run the check, as an error message of the API; empty if it does.
  public Optional<String> refusal(CheckDefinition check, Origin origin) {
    boolean command = check.type().kind() == Probe.Kind.COMMAND;
    if (!command || scripts || (origin == Origin.LOCAL && localScripts)) {
      return Optional.empty();
    }
    return Optional.of(
        origin == Origin.REMOTE
            ? "Scripts are disabled on this agent from remote calls; to enable, configure"
                + " 'enable_script_checks' to true"
            : "Scripts are disabled on this agent; 'enable_local_script_checks' allows those in"
                + " configuration files, 'enable_script_checks' also those from the API");
  }
}
