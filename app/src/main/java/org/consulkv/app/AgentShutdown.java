package org.consulkv.app;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.config.AgentConfig.LeaveConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.process.Signals;
import org.consulkv.environment.process.SystemdNotifier;
import org.consulkv.runtime.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until the agent stops by itself or a signal stops it. A signal that arrives during the
/// start takes effect when the agent has started. Both start the [StopDeadline].
///
/// Threading: thread-safe; signals arrive on threads of the virtual machine.
final class AgentShutdown {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final int INTERRUPTED = 1;

  private final CompletableFuture<Integer> status = new CompletableFuture<>();
  private final AtomicBoolean leaving = new AtomicBoolean();
  private final SystemdNotifier manager;
  private final PrintStream errors;
  private final StopDeadline deadline;
  private volatile @Nullable Agent agent;

  private AgentShutdown(SystemdNotifier manager, PrintStream errors, StopDeadline deadline) {
    this.deadline = deadline;
    this.manager = manager;
    this.errors = errors;
  }

  /// Starts to handle signals.
  ///
  /// @param manager notified when the agent is ready, reloads or stops
  /// @param errors receives the metrics after SIGUSR1
  static AgentShutdown watch(SystemdNotifier manager, PrintStream errors, StopDeadline deadline) {
    AgentShutdown end = new AgentShutdown(manager, errors, deadline);
    Signals.handle(end::handleSignal);
    return end;
  }

  /// Notices when an agent stops by itself, even before it has loaded its files.
  void follow(Agent starting) {
    var _ =
        starting
            .ended()
            .thenAccept(code -> {
              deadline.start();
              status.complete(code);
            });
  }

  /// Waits until the agent stops. From now on, signals can reload it or make it leave.
  ///
  /// @return the exit status
  int await(Agent started) {
    agent = started;
    LOG.info("Consul agent running!");
    manager.ready();
    int code = status.join();
    manager.stopping();
    return code;
  }

  private void handleSignal(Signals.Kind signal) {
    boolean stops =
        signal == Signals.Kind.INTERRUPT
            || signal == Signals.Kind.TERMINATED
            || signal == Signals.Kind.GRACEFUL_RESTART;
    if (stops) {
      deadline.start();
    }
    LOG.atInfo().addKeyValue("signal", signal.name().toLowerCase(Locale.ROOT)).log("Caught");
    Agent running = agent;
    if (running == null) {
      if (stops) {
        status.complete(INTERRUPTED);
      }
      return;
    }
    LeaveConfig leave = running.config().leave();
    switch (signal) {
      case HANGUP -> reload(running);
      case INTERRUPT -> end(running, !leave.skipOnInterrupt());
      case TERMINATED -> {
        if (leave.restartsOnTerminate()) {
          restart(running);
        } else {
          end(running, leave.onTerminate());
        }
      }
      case GRACEFUL_RESTART -> restart(running);
      case USER_DEFINED_1 -> errors.print(running.metrics().dump().text());
      case ALARM, VIRTUAL_ALARM, PROFILING_ALARM, CPU_LIMIT, IO_POSSIBLE, POWER_FAILURE -> {}
    }
  }

  private void reload(Agent running) {
    ReloadResult request = ReloadResult.open(System.getenv());
    String result = "The reload has failed; see the agent's log";
    manager.reloading();
    try {
      running.reload();
      result = ReloadResult.OK;
    } catch (AgentException e) {
      result = "The agent keeps its former configuration: " + e.getMessage(); // it has logged that
    } finally {
      manager.ready();
      request.finish(result);
    }
  }

  /// The announcement takes a few seconds at most, so a second signal does not cut it short.
  private static void restart(Agent running) {
    var _ = running.restart();
  }

  /// Stops the agent, gracefully after it has left the cluster; a second signal does not wait for
  /// that.
  private void end(Agent running, boolean gracefully) {
    if (!gracefully || leaving.getAndSet(true)) {
      status.complete(INTERRUPTED);
      return;
    }
    LOG.info("Gracefully shutting down agent...");
    var _ = running.leave().thenRun(() -> LOG.info("Graceful exit completed"));
  }
}
