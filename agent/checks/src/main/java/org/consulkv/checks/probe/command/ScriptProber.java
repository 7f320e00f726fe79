package org.consulkv.checks.probe.command;

import java.util.List;
import java.util.function.Consumer;
import org.consulkv.checks.result.CheckResult;

/// Runs a command: exit code 0 is passing, 1 is a warning, anything else is critical.
public final class ScriptProber implements CommandProber {
  private final List<String> args;
  private final int outputLimit;

  public ScriptProber(List<String> args, int outputLimit) {
    this.args = args;
    this.outputLimit = outputLimit;
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    return CommandRunner.run(
        args, outputLimit, ended -> evaluate(ended.exitCode(), ended.output()), done);
  }

  /// The result for the exit code of a script, on this machine or in a container.
  static CheckResult evaluate(long exitCode, String output) {
    if (exitCode == 0) {
      return CheckResult.passing(output);
    }
    return exitCode == 1 ? CheckResult.warning(output) : CheckResult.critical(output);
  }
}
