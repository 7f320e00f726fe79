package org.consulkv.interop.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Token;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// `consul migrate follow`.
///
/// Threading: one thread reads standard input and passes its lines to the command's thread.
final class MigrateFollow extends ClientCommand {
  private static final int SWITCH_ATTEMPTS = 3;

  private final Flag from =
      flags.string("from", "ADDRESS", "Agent to copy from, written like -http-addr; required");
  private final SourceFlags source = new SourceFlags(flags);
  private final Flag interval = flags.duration("interval", "10s", "Polling interval for changes");
  private final Flag timeout = flags.duration("timeout", "5m", "Timeout for each request");
  private final Flag overwrite =
      flags.toggle(
          "overwrite", "Lets the first copy discard data that the new cluster already has");
  private final Flag force =
      flags.toggle("force", "Copies from consul-kv even if data is lost, such as TTLs");
  private final Flag switchNow =
      flags.toggle("switch", "Switches at once instead of reading standard input");

  private MigrateFollow() {
    super(RequestScope.AGENT, "Error migrating");
  }

  /// Returns the supertype, so that verifying the command table does not load this class.
  static Command create() {
    return new MigrateFollow();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul migrate follow -from=ADDRESS [options]",
        "Keeps copying a Consul cluster into this one until you switch",
        """
        Copies the state of the old cluster (-from) over the state of the new one
        (-http-addr), and again whenever the old one has changed. The token for the old
        cluster comes from -from-token-file, or else from CONSUL_FROM_TOKEN.

        While the command runs, you can type:

          verify  compares the two clusters
          switch  copies once more, and exits if the clusters are then equal

        Stop all writes to the old cluster before you switch.
        """,
        "consul migrate follow -from=http://old:8500 -http-addr=new:8500");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (from.text().isEmpty()) {
      return terminal.fail("Missing -from flag");
    }
    if (!interval.duration().isPositive()) {
      return terminal.fail("The -interval must be positive");
    }
    if (!timeout.duration().isPositive()) {
      return terminal.fail("The -timeout must be positive");
    }
    Token token = source.token(terminal);
    var follower =
        new Follower(
            source.client(from.text(), token, terminal).withTimeout(timeout.duration()),
            token,
            client.withTimeout(timeout.duration()),
            terminal);
    follower.requireUsableTarget(overwrite.isOn(), force.isOn());
    if (switchNow.isOn()) {
      return trySwitch(follower, terminal) ? ExitCode.OK : ExitCode.FAILED;
    }
    follower.catchUp();
    terminal.print(
        "Following. Enter \"verify\" to compare both clusters, or \"switch\" to finish.");
    BlockingQueue<String> input = new ArrayBlockingQueue<>(16);
    Thread reader =
        Thread.ofPlatform().daemon().name("migrate-input").start(() -> readLines(terminal, input));
    try {
      while (true) {
        String line = input.poll(interval.duration().toNanos(), TimeUnit.NANOSECONDS);
        if (step(line == null ? "" : line.strip(), follower, terminal)) {
          return ExitCode.OK;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return terminal.fail("Interrupted before the switch");
    } finally {
      reader.interrupt();
    }
  }

  /// @return whether the switch was made
  private static boolean step(String line, Follower follower, Terminal terminal) {
    try {
      switch (line) {
        case "" -> follower.catchUp();
        case "verify" -> {
          follower.catchUp();
          var _ = follower.verify();
        }
        case "switch" -> {
          return trySwitch(follower, terminal);
        }
        default -> terminal.error("Unknown input: enter \"verify\" or \"switch\"");
      }
    } catch (ClientError e) {
      terminal.error(
          "Request failed, still following: lag=" + follower.lag() + " error=" + e.text());
    }
    return false;
  }

  private static boolean trySwitch(Follower follower, Terminal terminal) {
    for (int attempt = 0; attempt < SWITCH_ATTEMPTS; attempt++) {
      follower.copy();
      if (follower.verify() && !follower.hasNewKeyWrites()) {
        terminal.print(
            "Switched: point the applications at the new cluster. They must acquire their locks"
                + " again.");
        return true;
      }
    }
    terminal.error("Not switched: the clusters differ, or the old one is still written to.");
    return false;
  }

  private static void readLines(Terminal terminal, BlockingQueue<String> input) {
    var lines = new BufferedReader(new InputStreamReader(terminal.in(), UTF_8));
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        input.put(line);
      }
    } catch (InterruptedException | InterruptedIOException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      terminal.error("Error reading standard input: " + e.getMessage());
    }
  }
}
