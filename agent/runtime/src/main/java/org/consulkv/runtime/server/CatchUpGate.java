package org.consulkv.runtime.server;

import java.time.Duration;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.UnusableStateException;

/// Rejects requests of other agents until a server that has just started has caught up with the
/// leader. Without a leader it accepts requests after a few seconds, because it can answer stale
/// reads.
///
/// Threading: thread-safe.
public final class CatchUpGate {
  private static final Duration NO_LEADER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final int MAX_RETRIES = 100;

  /// The time that an election may take after the election timeout has started it.
  private static final Duration VOTING_TIME = Duration.ofMillis(100);

  private final Server server;
  private final RequestGate gate;
  private final Timers timers;

  /// The wait for a new leader after the known one was lost.
  private final Duration electionWait;

  private volatile boolean opened;
  private volatile boolean degraded;

  private CatchUpGate(Server server, RequestGate gate, Timers timers, Duration maxElectionTimeout) {
    this.server = server;
    this.gate = gate;
    this.timers = timers;
    this.electionWait = maxElectionTimeout.plus(VOTING_TIME);
  }

  /// Opens the gate as soon as the server has caught up.
  static void start(Server server, RequestGate gate, Timers timers, Duration maxElectionTimeout) {
    CatchUpGate catchUp = new CatchUpGate(server, gate, timers, maxElectionTimeout);
    catchUp.openWithoutLeader(NO_LEADER_TIMEOUT, true);
    catchUp.awaitBarrier(MAX_RETRIES);
    gate.divertWhile(catchUp::diverts);
  }

  private boolean diverts() {
    return server.reads().divertsAgents()
        || (degraded && !opened && !server.reads().prefersLeader());
  }

  /// Checks again until the gate is open: the leader may be lost before this server has caught up.
  ///
  /// @param confirmed false if a missing leader may only mean that one is being elected
  private void openWithoutLeader(Duration pause, boolean confirmed) {
    Scheduled _ =
        timers.after(
            pause,
            () -> {
              boolean leaderless = !server.reads().contact().knownLeader();
              if (leaderless && confirmed) {
                open();
              } else if (!opened) {
                openWithoutLeader(leaderless ? electionWait : NO_LEADER_TIMEOUT, leaderless);
              }
            });
  }

  private void open() {
    opened = true;
    gate.open();
  }

  /// One attempt takes up to `rpc_hold_timeout` while there is no leader.
  private void awaitBarrier(int retries) {
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() -> server.reads().catchUp()),
        (_, failure) -> {
          if (failure == null || retries == 0) {
            open();
          } else if (UnusableStateException.caused(failure)) {
            // A degraded server must answer calls about itself. It diverts the others until it has
            // caught up.
            degraded = true;
            gate.open();
            Scheduled _ = timers.after(RETRY_PAUSE, () -> awaitBarrier(retries));
          } else {
            Scheduled _ = timers.after(RETRY_PAUSE, () -> awaitBarrier(retries - 1));
          }
        });
  }
}
