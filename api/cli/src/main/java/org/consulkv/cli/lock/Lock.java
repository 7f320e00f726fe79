package org.consulkv.cli.lock;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.watch.ScriptHandler;

/// `consul lock`.
public final class Lock extends ClientCommand {
  /// The default of `-monitor-retry`.
  static final int RETRIES = 3;

  private final Flag childExitCode =
      flags.toggle("child-exit-code", "Exits with 2 if the program fails.");
  private final Flag monitorRetry =
      flags.declare(
          "monitor-retry",
          FlagKind.INT,
          Integer.toString(RETRIES),
          "How often to retry, once per second, if a request that checks the lock fails. Each"
              + " retry above 3 adds a second to the lock delay, up to 60 seconds.");
  private final Flag holders =
      flags.declare(
          "n",
          FlagKind.INT,
          "1",
          "How many clients may hold the lock at the same time; more than 1 is a semaphore.");
  private final Flag name =
      flags.string("name", "The name of the session. The default contains the program's name.");
  private final Flag passStdin =
      flags.toggle("pass-stdin", "Passes standard input to the program.");
  private final Flag shell =
      flags.declare(
          "shell",
          FlagKind.SWITCH,
          "true",
          "Runs the program with the shell in SHELL, or /bin/sh. Its arguments are quoted if they"
              + " contain spaces or quotes. With -shell=false, runs it directly.");
  private final Flag timeout =
      flags.declare("timeout", FlagKind.DURATION, "0s", "Deprecated name of -try.");
  private final Flag limit =
      flags.declare(
          "try", FlagKind.DURATION, "0s", "Fails if the lock is not acquired within this time.");
  private final Flag verbose = flags.toggle("verbose", "Prints each step.");

  public Lock() {
    super(RequestScope.DATACENTER);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul lock [options] PREFIX PROGRAM...

      Acquires a lock, or with -n a semaphore, under a prefix of the key-value store, and
      runs a program while it holds the lock. The program's environment contains
      CONSUL_LOCK_HELD=true. If the lock is lost or cannot be confirmed for nine seconds,
      or this command is stopped, the program and the processes that it has started receive
      SIGTERM, and after five seconds SIGKILL.

          $ consul lock -try=10s backups ./backup.sh
          $ consul lock -n=3 workers ./worker

      All users of a prefix must use the same value of -n.
    """;
  }

  @Override
  protected String failure() {
    return "Lock failed";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() < 2) {
      return terminal.fail("Key prefix and child command must be specified");
    } else if (holders.number() <= 0) {
      return terminal.fail("Lock holder limit must be positive");
    } else if ((limit.isSet() ? limit : timeout).duration().isNegative()) {
      return terminal.fail("Timeout must be positive");
    } else if (monitorRetry.number() < 0) {
      return terminal.fail("Number for 'monitor-retry' must be >= 0");
    }
    String prefix = arguments.getFirst().replaceFirst("^/", "").replaceFirst("/+$", "");
    List<String> words = arguments.subList(1, arguments.size());
    String program = String.join(" ", words);
    LockRun.Plan plan =
        new LockRun.Plan(
            prefix,
            shell.isOn() ? ScriptHandler.shellCommand(words, terminal.environment()) : words,
            holders.number(),
            name.isSet() ? name.text() : "Consul lock for '" + program + "' at '" + prefix + "'",
            (limit.isSet() ? limit : timeout).duration(),
            monitorRetry.number(),
            passStdin.isOn(),
            childExitCode.isOn(),
            verbose.isOn());
    return new LockRun(plan, new LockRequests(client), terminal).run();
  }
}
