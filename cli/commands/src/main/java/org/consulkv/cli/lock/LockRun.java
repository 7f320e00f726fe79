package org.consulkv.cli.lock;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.base.time.Durations;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.NodeNames;
import org.consulkv.process.SignalRelay;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.LockConflict;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.lock.LockSettings;
import org.consulkv.protocol.lock.Mutex;
import org.consulkv.protocol.lock.Permit;
import org.consulkv.protocol.retry.Retries;

/// Acquires a lock, runs the program, and releases the lock.
///
/// Threading: the command's thread waits for the results of other threads, which acquire the lock,
/// watch it and renew the session.
final class LockRun {
  /// Time for stopping the program, and as much for the requests to the agent.
  private static final Duration INTERRUPT_TIMEOUT = Durations.multiply(ChildProcess.GRACE, 2);

  /// The evaluated command line.
  ///
  /// @param prefix without leading and trailing slashes
  /// @param command the program with its arguments
  /// @param limit the number of clients that may hold the lock at the same time
  /// @param tryFor the longest time for acquiring the lock; zero for no limit
  /// @param ttl of the session, without the extension for retries
  /// @param retries how many requests in a row may fail while the lock is watched
  record Plan(
      String prefix,
      List<String> command,
      Map<String, String> environment,
      long limit,
      String sessionName,
      Duration tryFor,
      Duration ttl,
      long retries,
      boolean agentless,
      boolean passInput,
      boolean childExitCode,
      boolean verbose,
      SignalRelay.StopSignals stopSignals) {}

  private static final int CHILD_FAILED = 2;
  private static final Duration RELEASE_WAIT = Duration.ofMillis(2500);

  /// The first watch waits this long, because it would keep the connection from the release after a
  /// short program. It misses no change: it continues from the index of the confirmation.
  private static final Duration UNWATCHED = Duration.ofMillis(50);

  private static final Duration LONGEST_REFUSAL = Duration.ofMinutes(10);

  /// The time for an answer, in addition to the wait of a blocking query. It exceeds the time for
  /// which an agent holds a request during an election.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Plan plan;
  private final ClientClock clock;
  private final LockSender sender = new LockSender();
  private final Contender contender;
  private final Terminal terminal;
  private final Confirmations lease;
  private final CompletableFuture<Void> lost = new CompletableFuture<>();
  private volatile long fence;

  /// Each retry above the default adds a second to the TTL, up to the longest lock delay that
  /// servers allow, because an ordinary session needs as long a delay.
  LockRun(Plan plan, Transport transport, Terminal terminal) {
    this.plan = plan;
    this.clock = transport.clock();
    this.terminal = terminal;
    long further = Math.clamp(plan.retries() - Lock.RETRIES, 0, Lock.MAX_TTL.toSeconds());
    Duration ttl = Collections.min(List.of(plan.ttl().plusSeconds(further), Lock.MAX_TTL));
    lease = new Confirmations(clock, ttl);
    String node = plan.agentless() ? NodeNames.VIRTUAL : "";
    var settings =
        new LockSettings(
            plan.sessionName(),
            ttl,
            ttl,
            /* isDelaySet= */ false,
            Duration.ZERO,
            node,
            null,
            "",
            /* isStrict= */ true);
    var kv = new LockRequests(transport.withTimeout(TIMEOUT), sender);
    contender =
        plan.limit() == 1
            ? new Mutex(kv, kv, settings, plan.prefix() + "/.lock")
            : new Permit(kv, kv, settings, plan.prefix(), plan.limit());
  }

  int run() {
    logVerbose(
        plan.limit() == 1
            ? "Setting up lock at path: " + plan.prefix() + "/.lock"
            : "Setting up semaphore (limit " + plan.limit() + ") at prefix: " + plan.prefix());
    try (InterruptHandler interruptHandler = InterruptHandler.watch(INTERRUPT_TIMEOUT);
        SignalRelay signals = SignalRelay.startInBackground(plan.stopSignals(), interruptHandler)) {
      int status = run(interruptHandler, signals);
      interruptHandler.exitWith(status);
      return status;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private int run(InterruptHandler interruptHandler, SignalRelay signals)
      throws InterruptedException {
    logVerbose("Attempting lock acquisition");
    long startNanos = clock.nanos();
    sender.waitOutRefusals(() ->
        plan.tryFor().isZero() ? LONGEST_REFUSAL : plan.tryFor().minus(clock.since(startNanos)));
    try {
      contender.session().open();
    } catch (ClientError e) {
      return terminal.fail("Lock acquisition failed: failed to create session: " + e.text());
    }
    startDaemon("session", this::renew);
    signals.awaitStart(); // or SIGABRT could leave the lock held, and SIGQUIT not release it
    int status = ExitCode.FAILED;
    boolean held = false;
    try {
      held = acquire(interruptHandler);
      if (held && !signals.checkForStop()) {
        status = runChild(interruptHandler, signals);
      } else {
        terminal.error("Shutdown triggered or timeout during lock acquisition");
      }
    } catch (ClientError e) {
      terminal.error("Lock acquisition failed: " + e.text());
    } catch (LockConflict e) {
      terminal.error("Lock acquisition failed: " + e.consulText());
    }
    return releaseIfHeld(held) ? status : ExitCode.FAILED;
  }

  private void renew() {
    try {
      if (contender.session().renewUntilEnd()) {
        lost.complete(null);
      }
    } catch (InterruptedException _) {
      lost.complete(null);
    }
  }

  /// @return false after a timeout or an interrupt
  private boolean acquire(InterruptHandler interruptHandler) {
    Duration limit = plan.tryFor().isZero() ? ChronoUnit.FOREVER.getDuration() : plan.tryFor();
    CompletableFuture<Boolean> acquired = new CompletableFuture<>();
    startDaemon(
        "acquire",
        () -> {
          try {
            Contender.Attempt last = contender.acquire(limit, contender::attempt);
            fence = last.fence();
            acquired.complete(last.isHeld() && confirm());
          } catch (RuntimeException | InterruptedException e) {
            acquired.completeExceptionally(e);
          }
        });
    try {
      CompletableFuture.anyOf(acquired, interruptHandler.interrupted(), lost).join();
      return acquired.isDone() && acquired.join();
    } catch (CompletionException | CancellationException e) {
      if (e.getCause() instanceof RuntimeException error) {
        throw error;
      }
      return false;
    }
  }

  /// Starts the lease, which leaves no time to wait for a rate limit.
  private boolean confirm() throws InterruptedException {
    sender.waitOutRefusals(() -> Duration.ZERO);
    if (!lease.confirm(contender, Duration.ZERO) || lease.isEnding()) {
      throw new ClientError("the lock was lost before the program could start");
    }
    return true;
  }

  private int runChild(InterruptHandler interruptHandler, SignalRelay signals)
      throws InterruptedException {
    logVerbose("Starting handler");
    Map<String, String> environment = new HashMap<>(plan.environment());
    environment.put("CONSUL_LOCK_HELD", "true");
    environment.put("CONSUL_LOCK_FENCE", Long.toString(fence));
    try (ChildProcess child =
        signals.startProgram(plan.command(), environment, plan.passInput(), lease.grace())) {
      if (!clock.await(CompletableFuture.anyOf(child.ended(), lost), UNWATCHED)) {
        startDaemon("monitor", this::monitor);
        startDaemon("hedge", this::hedge);
      }
      return supervise(child, interruptHandler, signals);
    } catch (IOException e) {
      return terminal.fail("Error executing handler: " + e.getMessage());
    }
  }

  /// Waits until the program ends, or stops it while no other client can have the lock.
  private int supervise(ChildProcess child, InterruptHandler interruptHandler, SignalRelay signals)
      throws InterruptedException {
    lease.await(CompletableFuture.anyOf(child.ended(), lost, interruptHandler.interrupted()));
    boolean byItself = child.ended().isDone();
    if (!byItself && lease.isEnding() && lost.complete(null)) {
      terminal.error("Lock lost: the agent did not confirm it in time");
    }
    boolean lockLost = !byItself && lost.isDone();
    if (!byItself) {
      logVerbose(lockLost ? "Lock lost, killing child" : "Shutdown triggered, killing child");
      logVerbose("Terminating child pid " + child.pid());
    }
    // Ctrl-C reaches the program too, which may end before this command notices the signal.
    if (!byItself || child.wasSignalled() || signals.checkForStop()) {
      signals.terminate(child, Collections.min(List.of(ChildProcess.GRACE, lease.remaining())));
    }
    String failure = child.failure();
    if (!failure.isEmpty()) {
      terminal.error("Error running handler: " + failure);
    }
    return exitStatus(lockLost, plan.childExitCode() && !failure.isEmpty());
  }

  /// After an interrupt, the program's own status says whether it has ended cleanly.
  ///
  /// @param lockLost whether the program was terminated because the lock was lost
  /// @param childFailed whether the program failed and `-child-exit-code` is on
  static int exitStatus(boolean lockLost, boolean childFailed) {
    if (lockLost) {
      return ExitCode.FAILED;
    }
    return childFailed ? CHILD_FAILED : ExitCode.OK;
  }

  /// Watches the lock until it is lost, or until too many requests in a row have failed. A refusal
  /// is no failure; if refusals last, the lease ends.
  private void monitor() {
    long failures = 0;
    boolean held = true;
    while (held) {
      try {
        held = lease.confirm(contender, lease.step());
        failures = 0;
      } catch (ClientError e) {
        failures += e.isRefusal() ? 0 : 1;
        held = failures <= plan.retries() && sleepBeforeRetry();
      } catch (LockConflict | InterruptedException _) {
        held = false;
      }
    }
    lost.complete(null);
  }

  /// Asks on new connections while the monitor's read hangs, as one to a machine that has vanished
  /// behind a load balancer does. Its timeout is longer than the lease, and a shorter one would end
  /// the lock when servers are merely slow.
  private void hedge() {
    while (sleepBeforeRetry() && !lost.isDone()) {
      if (lease.isOverdue()) {
        startDaemon("confirm", this::confirmHolder);
      }
    }
  }

  private void confirmHolder() {
    try {
      if (!lease.confirmHolder(contender)) {
        lost.complete(null);
      }
    } catch (ClientError e) {
      logVerbose("Lock not confirmed: " + e.text());
    } catch (LockConflict _) {
      lost.complete(null);
    }
  }

  private boolean sleepBeforeRetry() {
    try {
      clock.pause(Retries.jittered(clock, lease.step()));
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  /// @return false if the lock was held but could not be released
  private boolean releaseIfHeld(boolean held) {
    boolean wasLost = lost.isDone();
    sender.waitOutRefusals(() -> RELEASE_WAIT);
    try {
      if (held) {
        logVerbose(wasLost ? "Child terminated" : "Child terminated, releasing lock");
        unlessRefused(contender::release);
      }
      contender.session().destroy();
      if (held) {
        unlessRefused(() ->
            logVerbose(contender.cleanUp() ? "Cleanup succeeded" : "Cleanup aborted, lock in use"));
      }
      return true;
    } catch (ClientError e) {
      terminal.error("Lock release failed: " + e.text());
      return wasLost;
    } catch (LockConflict e) {
      terminal.error("Lock release failed: " + e.consulText());
      return wasLost;
    }
  }

  /// Runs a step that is not essential, because the end of the session frees the lock too.
  private void unlessRefused(Runnable step) {
    try {
      step.run();
    } catch (ClientError e) {
      if (!e.isRefusal()) {
        throw e;
      }
      terminal.error("Warning: lock cleanup skipped: " + e.text());
    }
  }

  private static void startDaemon(String name, Runnable task) {
    Thread.ofPlatform().name(name).daemon().start(task);
  }

  private void logVerbose(String line) {
    if (plan.verbose()) {
      terminal.log(line);
    }
  }
}
