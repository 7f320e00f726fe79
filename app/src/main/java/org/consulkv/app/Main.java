package org.consulkv.app;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.consulkv.base.release.Release;
import org.consulkv.cli.Cli;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.command.Terminal;
import org.consulkv.node.lifecycle.Signals;
import org.consulkv.node.lifecycle.Version;

/// Entry point of the `consul` program. Classes of the agent are loaded only for commands that need
/// them.
public final class Main {
  /// The version of Consul whose behaviour this program has; clients may depend on it.
  static final ProgramVersion VERSION = new ProgramVersion(Version.NUMBER, Release.current());

  /// Commands that run until they are interrupted. Others are too short to pay for a signal
  /// handler.
  private static final Set<String> UNTIL_INTERRUPTED = Set.of("lock", "monitor", "watch");

  public static void main(String[] args) {
    if (args.length > 0 && UNTIL_INTERRUPTED.contains(args[0])) {
      Signals.handleInCommand();
    }
    // System.exit would initialize the logging of the Java platform, which takes as long as the
    // rest of a command.
    Runtime.getRuntime().halt(run(List.of(args)));
  }

  /// Runs a command with the standard streams of this process.
  ///
  /// @return the exit status
  static int run(List<String> args) {
    // Set by the launcher, because Java cannot detect whether standard error is a terminal.
    boolean showsProgress = Boolean.getBoolean("consul.terminal");
    var terminal =
        new Terminal(
            System.getenv(),
            System.in,
            new FileOutputStream(FileDescriptor.out),
            new FileOutputStream(FileDescriptor.err),
            showsProgress ? Duration.ofSeconds(1) : null);
    return new Cli(VERSION, new AgentCommands()).run(args, terminal);
  }

  private Main() {}
}
