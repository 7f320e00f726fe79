package org.consulkv.cli.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.guard.Guard;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.guard.KvCommandLines;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.http.ClientError;

/// The flags with which a write is undone if it harms a service.
final class GuardFlags {
  /// A paragraph for the help of a command.
  static final String HELP =
      """

      With -guard, the command watches the service after the write. It succeeds when
      the instances of "consul services run -config" or the Spring starter have run
      the change for the bake time, none has failed, and at least half as many serve.
      Otherwise, also after Ctrl-C, it restores the former values or says why not.
      The token needs service:read and node:read for all instances.
      """;

  /// Longer than the requests that an interrupted guard may still send.
  private static final Duration UNDO_TIMEOUT = Duration.ofMinutes(5);

  private final FlagSet flags;
  private final Flag services;
  private final Flag bake;
  private final Flag allowEmpty;

  GuardFlags(FlagSet flags) {
    this.flags = flags;
    services = flags.list("guard", "SERVICE", "Undoes the write if it makes this service fail");
    bake = flags.duration("bake", "1m", "Time for which the -guard services must stay passing");
    allowEmpty =
        flags.toggle("guard-allow-empty", "Writes also if a -guard service has no instances yet");
  }

  boolean isSet() {
    return services.isSet();
  }

  /// @param excluded the names of the command's flags that do not work with a guard
  /// @throws CommandError if the flags do not fit together
  void validate(String... excluded) {
    if (!isSet()) {
      if (bake.isSet() || allowEmpty.isOn()) {
        throw new CommandError(
            "Error! -" + (bake.isSet() ? bake : allowEmpty).name() + " needs -guard=SERVICE");
      }
      return;
    }
    if (services.all().contains("")) {
      throw new CommandError("Error! -guard needs the name of a service");
    }
    if (!bake.duration().isPositive()) {
      throw new CommandError("Error! -bake must be positive");
    }
    for (FlagSet.Given given : flags.given()) {
      String name = given.flag().name();
      if (List.of(excluded).contains(name) || (name.equals("stale") && given.flag().isOn())) {
        throw new CommandError("Error! -guard cannot be combined with -" + name);
      }
    }
  }

  /// See [Guard#run].
  long run(GuardedWrite write, Client client, Terminal terminal) {
    List<String> names = services.all().stream().distinct().toList();
    var options = new Guard.Options(names, bake.duration(), allowEmpty.isOn());
    KvCommandLines lines = KvRollback.commandLines(flags);
    try (var handler = InterruptHandler.watch(UNDO_TIMEOUT)) {
      CompletableFuture<Void> interrupt =
          handler
              .interrupted()
              .thenRun(() -> terminal.error("Interrupted. Undoing the change, if it was written."));
      try {
        long index = new Guard(write, options, client, lines, interrupt, terminal).run();
        handler.exitWith(ExitCode.OK);
        handler.endIfInterrupted(() -> terminal.error("The change has baked already, and stays."));
        return index;
      } catch (CommandError | ClientError e) {
        handler.endIfInterrupted(
            () -> terminal.error(e.getMessage() + "\nThe command was interrupted."));
        throw e;
      }
    }
  }
}
