package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.consulkv.base.process.OrphanReaper;
import org.consulkv.base.release.Release;
import org.consulkv.base.text.RawText;
import org.consulkv.cli.Cli;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.command.Terminal;
import org.consulkv.environment.Version;
import org.consulkv.environment.process.Signals;
import org.consulkv.net.NameCache;
import org.consulkv.process.ExitCode;
import org.consulkv.process.Signal;

/// Entry point of the `consul` program. Classes of the agent are loaded only for commands that need
/// them.
public final class Main {
  /// The version of Consul whose behaviour this program has; clients may depend on it.
  static final ProgramVersion VERSION = new ProgramVersion(Version.NUMBER, Release.current());

  /// Commands that run until they are interrupted. Others are too short to pay for a signal
  /// handler.
  private static final Set<String> UNTIL_INTERRUPTED =
      Set.of(
          "demo",
          "lock",
          "monitor",
          "watch",
          "kv watch",
          "kv edit",
          "kv heartbeat",
          "services run");

  public static void main(String[] args) {
    nameProcess();
    boolean untilInterrupted =
        (args.length > 0 && UNTIL_INTERRUPTED.contains(args[0]))
            || (args.length > 1 && UNTIL_INTERRUPTED.contains(String.join(" ", args[0], args[1])));
    if (untilInterrupted) {
      prepareForPrograms(args);
      Signals.exitOnInterrupt();
    }
    if (untilInterrupted || (args.length > 0 && args[0].equals("agent"))) {
      if (args[0].equals("lock")) { // it has only the client of the command line
        NameCache.disableOnDemand();
      } else {
        NameCache.disable();
      }
      OrphanReaper.startIfInit();
    }
    // Otherwise the JDK's HTTP client would not send the password of HTTPS_PROXY.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    // System.exit would initialize the logging of the Java platform, which takes as long as the
    // rest of a command.
    Runtime.getRuntime().halt(runExactly(args));
  }

  /// Java generates code for signal handlers and for native calls, which takes about as long as the
  /// rest of a command. So commands get only what they need, and native calls are prepared while
  /// the command sets itself up.
  private static void prepareForPrograms(String[] args) {
    boolean isLock = args[0].equals("lock");
    if (isLock || args[0].equals("services")) {
      Signal.prepareInBackground();
    }
    // A lock catches all of these signals itself. A watch with only options has no program.
    if (!isLock && (!args[0].equals("watch") || hasOperand(args))) {
      Signals.resetForPrograms();
    }
  }

  private static boolean hasOperand(String[] args) {
    for (int i = 1; i < args.length; i++) {
      if (!args[i].startsWith("-") || args[i].length() <= "--".length()) {
        return true;
      }
    }
    return false;
  }

  /// Replaces the name `java`, which `ps`, `top` and `pgrep` show on Linux.
  private static void nameProcess() {
    String name = System.getProperty("consul.process.name");
    if (name == null) {
      return;
    }
    try (var comm = new FileOutputStream("/proc/self/comm")) {
      comm.write(name.getBytes(UTF_8));
    } catch (IOException _) {
      // Other systems have no such file, and the process keeps the name of Java.
    }
  }

  /// Java has replaced the bytes of arguments that are not UTF-8 by U+FFFD. Linux still has them.
  private static int runExactly(String[] args) {
    if (String.join("", args).indexOf(0xfffd) < 0) {
      return run(List.of(args));
    }
    List<String> all;
    try {
      all = RawText.decodeAll(Files.readAllBytes(Path.of("/proc/self/cmdline")));
    } catch (IOException _) {
      System.err.println(
          "Error: an argument is not valid UTF-8, or contains U+FFFD. This needs /proc; give the"
              + " value in a file or on standard input.");
      return ExitCode.FAILED;
    }
    return run(all.subList(all.size() - args.length, all.size()));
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
    terminal.setScreen(Boolean.getBoolean("consul.screen"));
    return cli().run(args, terminal);
  }

  static Cli cli() {
    return new Cli(VERSION, new AgentCommands(), Extensions.ofCommandLine());
  }

  private Main() {}
}
