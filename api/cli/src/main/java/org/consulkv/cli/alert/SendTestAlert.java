package org.consulkv.cli.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.alert.AlertProgress;
import org.consulkv.alert.Notices;
import org.consulkv.alert.WatchKeys;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;

/// `consul alert test`. The sender delivers the alert, so the test covers its way to the receiver.
public final class SendTestAlert extends AlertCommand {
  /// Long enough for the lock of a dead sender to expire.
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /// Long enough for each of three agents to try.
  private static final Duration FAILING_TIMEOUT = Duration.ofSeconds(12);

  /// A reload may have started the watch a moment ago.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration WAIT = Duration.ofSeconds(1);

  public SendTestAlert() {
    super("Error testing the alert");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul alert test [options]",
        "Sends a test alert through a shared watch",
        """
        The agent that is the watch's sender delivers the alert as any other. The
        command waits for that, and prints the last error if it fails. With ACLs, it
        needs key:write on _watches/NAME/.
        """,
        "consul alert test");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    var keys = new WatchKeys(client, watchName());
    long startNanos = System.nanoTime();
    Predicate<Duration> hasPassed = time -> System.nanoTime() - startNanos > time.toNanos();
    WatchKeys.Content content = keys.read();
    while (content.position() == null) {
      if (hasPassed.test(START_TIMEOUT)) {
        throw new CommandError(
            "No agent runs the shared watch "
                + Quoting.go(keys.name())
                + ", or the token may not read "
                + WatchKeys.prefix(keys.name()),
            List.of(
                "\"consul alert setup\" writes its configuration. Run \"consul reload\" on each"
                    + " agent that has it.",
                "\"consul doctor\" shows why a configured watch does not start."));
      }
      content = keys.await(content.index(), WAIT);
    }

    long id = Math.max(Notices.micros(Instant.now()), content.test() + 1);
    keys.requestTest(id);
    while (true) {
      content = keys.await(content.index(), WAIT);
      AlertProgress position = content.position();
      if (position != null && position.tested() >= id) {
        terminal.print("The test alert was delivered" + by(content) + ".");
        return ExitCode.OK;
      }
      AlertProgress.Failure error = position == null ? null : position.error();
      if (error != null && error.lasts() && hasPassed.test(FAILING_TIMEOUT)) {
        return terminal.fail(
            "The test alert was not delivered, and the agents keep trying. Last error: "
                + error.text());
      }
      if (hasPassed.test(TIMEOUT)) {
        throw new CommandError(
            "The test alert was not delivered within " + TIMEOUT.toSeconds() + " s.",
            List.of("\"consul doctor\" shows whether an agent still runs the watch."));
      }
    }
  }

  private static String by(WatchKeys.Content content) {
    return content.sender().isEmpty() ? "" : " by " + content.sender();
  }
}
