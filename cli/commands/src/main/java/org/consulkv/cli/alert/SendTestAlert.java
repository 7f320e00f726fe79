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
import org.jspecify.annotations.Nullable;

/// `consul alert test`. The sender delivers the alert, so the test covers its way to the receiver.
public final class SendTestAlert extends AlertCommand {
  /// Long enough for the lock of a dead sender to expire.
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /// Long enough for each of three agents to try.
  private static final Duration FAILING_TIMEOUT = Duration.ofSeconds(12);

  /// A reload may have started the watch a moment ago, or its sender may be changing.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(7);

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
    WatchKeys.Content content = awaitSender(keys, keys.read());
    long id = Math.max(Notices.micros(Instant.now()), content.test() + 1);
    keys.requestTest(id);
    while (true) {
      content = awaitSender(keys, keys.await(content.index(), WAIT));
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

  /// A restored cluster has the keys of the watch, also if no agent runs it.
  private static WatchKeys.Content awaitSender(WatchKeys keys, WatchKeys.Content first) {
    long startNanos = System.nanoTime();
    WatchKeys.Content content = first;
    while (content.position() == null || content.sender().isEmpty()) {
      if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
        throw noSender(keys.name(), content.position());
      }
      content = keys.await(content.index(), WAIT);
    }
    return content;
  }

  private static CommandError noSender(String name, @Nullable AlertProgress position) {
    String problem = "No agent runs the shared watch " + Quoting.go(name);
    String doctor = "\"consul doctor\" shows why a configured watch does not start.";
    if (position == null) {
      return new CommandError(
          problem + ", or the token may not read " + WatchKeys.prefix(name),
          List.of(
              "\"consul alert setup\" writes its configuration. Run \"consul reload\" on each"
                  + " agent that has it.",
              doctor));
    }
    AlertProgress.Failure error = position.error();
    return new CommandError(
        problem
            + ", although one did before"
            + (error != null && error.lasts() ? ". Last error: " + error.text() : ""),
        List.of(
            "A snapshot does not contain its configuration file, such as alerts.hcl. Install that"
                + " on each server, or write a new one with \"consul alert setup\". Then run"
                + " \"consul reload\" there.",
            doctor));
  }

  private static String by(WatchKeys.Content content) {
    return content.sender().isEmpty() ? "" : " by " + content.sender();
  }
}
