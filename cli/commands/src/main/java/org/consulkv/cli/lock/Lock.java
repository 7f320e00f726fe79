package org.consulkv.cli.lock;

import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.LockSessionNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.net.MachineName;
import org.consulkv.process.Signal;
import org.consulkv.process.SignalRelay.StopSignals;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.watch.ScriptHandler;

/// `consul lock`.
public final class Lock extends ClientCommand {
  /// The default of `-monitor-retry`.
  static final int RETRIES = 3;

  private static final Duration MIN_TTL = Duration.ofSeconds(2);
  private static final Duration MIN_SEMAPHORE_TTL = Duration.ofSeconds(10);
  static final Duration MAX_TTL = Duration.ofMinutes(1);

  /// A name with plain or quoted arguments, and without operators.
  private static final String SIMPLE_COMMAND =
      "([\\w./-]++)( (?:[ \\w./=:,@%+$-]++|'[^']*+'|\"[^\"\\\\]*+\")*+)?";

  /// Words of shells that may also be programs, with another behaviour.
  private static final String BUILT_IN =
      "cd|command|echo|false|kill|printf|pwd|read|test|time|true|type|ulimit|umask|wait";

  private final Flag agentless =
      flags.toggle("agentless", "Keeps the lock if the agent fails or leaves the cluster");
  private final Flag childExitCode =
      flags.toggleOnByDefault("child-exit-code", "Exits with 2 if PROGRAM fails");
  private final Flag monitorRetry =
      flags.integer(
          "monitor-retry",
          Integer.toString(RETRIES),
          "Tolerates N failed requests in a row while holding the lock");
  private final Flag holders =
      flags.integer("n", "1", "Semaphore with N holders; all clients must use the same N");
  private final Flag name =
      flags.string("name", "NAME", "Name of the session; by default PROGRAM, PREFIX and the host");
  private final Flag passStdin = flags.toggle("pass-stdin", "Connects standard input to PROGRAM");
  private final Flag shell =
      flags.toggleOnByDefault("shell", "Runs PROGRAM through $SHELL, or else /bin/sh");
  private final Flag stopSignal =
      flags.string("stop-signal", "SIGNAL", "Stops PROGRAM with this signal, such as QUIT");
  private final Flag timeout =
      flags.duration(
          "timeout", "0s", "Gives up if the lock is not free in this time; 0s waits forever");
  private final Flag limit = flags.duration("try", "0s", "Alias of -timeout, which it overrides");
  private final Flag ttl =
      flags.duration("ttl", "15s", "Time after a crash until a successor starts, from 2s to 1m");
  private final Flag verbose = flags.toggle("verbose", "Reports each step on standard output");

  public Lock() {
    super(RequestScope.DATACENTER, "Lock failed");
    limitOwnArguments(2);
    limitTextArguments(1);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul lock [options] PREFIX [--] PROGRAM [ARGUMENT...]",
        "Runs a program while holding a lock",
        """
        Waits for the lock under the key prefix PREFIX, runs PROGRAM with
        CONSUL_LOCK_HELD=true and the fencing token in CONSUL_LOCK_FENCE, and releases
        the lock when PROGRAM exits. PROGRAM and its child processes are terminated as
        soon as the lock is lost or cannot be confirmed. SIGTERM, SIGINT and SIGQUIT
        stop PROGRAM and release the lock. Other signals, such as SIGHUP, are passed on.

        With -agentless, or if the agent has that setting, the session belongs to no
        agent's node, so -http-addr may be a load balancer.

        The exit status is 1 if the lock was not acquired or was lost, and 2 if PROGRAM
        failed or was ended by a signal.
        """,
        "consul lock -timeout=1m locks/backup ./backup.sh",
        "consul lock -n=3 locks/workers ./worker.sh",
        "consul lock -agentless -http-addr=consul.example.com:8500 locks/cron ./cron.sh");
  }

  /// Lets a single program replace the shell, which would otherwise take its signals. Bash does so
  /// by itself, but Debian's `sh` does not.
  private static List<String> throughShell(List<String> words, Terminal terminal) {
    List<String> command = ScriptHandler.shellCommand(words, terminal.environment());
    Matcher simple = Pattern.compile(SIMPLE_COMMAND).matcher(command.getLast());
    return simple.matches() && isProgram(simple.group(1), terminal.environment("PATH"))
        ? List.of(command.getFirst(), "-c", "exec " + command.getLast())
        : command;
  }

  private static boolean isProgram(String name, String path) {
    return name.contains("/")
        || (!name.matches(BUILT_IN)
            && Stream.of(path.split(":", -1)).anyMatch(it -> new File(it, name).isFile()));
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean separated = arguments.size() > 1 && arguments.get(1).equals("--");
    List<String> words = arguments.stream().skip(separated ? 2 : 1).toList();
    if (words.isEmpty() || words.getFirst().isBlank()) {
      return terminal.fail("Key prefix and child command must be specified");
    } else if (words.getFirst().startsWith("-")) {
      return terminal.fail("PROGRAM starts with a dash, but options come before PREFIX");
    } else if (holders.number() <= 0) {
      return terminal.fail("Lock holder limit must be positive");
    } else if ((limit.isSet() ? limit : timeout).duration().isNegative()) {
      return terminal.fail("Timeout must be positive");
    } else if (ttl.duration().compareTo(MIN_TTL) < 0 || ttl.duration().compareTo(MAX_TTL) > 0) {
      return terminal.fail("-ttl must be from 2s to 1m");
    } else if (holders.number() > 1
        && ttl.isSet()
        && ttl.duration().compareTo(MIN_SEMAPHORE_TTL) < 0) {
      return terminal.fail("A semaphore needs a -ttl of at least 10s");
    } else if (monitorRetry.number() < 0) {
      return terminal.fail("Number for 'monitor-retry' must be >= 0");
    }

    String prefix = arguments.getFirst().replaceFirst("^/", "").replaceFirst("/+$", "");
    String program = String.join(" ", words);
    LockRun.Plan plan =
        new LockRun.Plan(
            prefix,
            shell.isOn() ? throughShell(words, terminal) : words,
            childEnvironment(terminal),
            holders.number(),
            name.isSet()
                ? name.text()
                : LockSessionNames.of(program, prefix) + " on " + MachineName.VALUE,
            (limit.isSet() ? limit : timeout).duration(),
            ttl.duration(),
            monitorRetry.number(),
            agentless.isOn(),
            passStdin.isOn(),
            childExitCode.isOn(),
            verbose.isOn(),
            // Consul sends SIGTERM after an interrupt.
            StopSignals.of(
                stopSignal.isSet() ? stopSignal.text() : null,
                it -> it.equals(Signal.INT) ? Signal.TERM : it));
    return new LockRun(plan, client, terminal).run();
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return agentless.isOn() && failed.isInvalid() && failed.path().equals("/v1/session/create")
        ? List.of("-agentless needs an agent of consul-kv.")
        : List.of();
  }
}
