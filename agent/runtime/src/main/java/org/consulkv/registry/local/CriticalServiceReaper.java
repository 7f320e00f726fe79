package org.consulkv.registry.local;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.discovery.removal.RemovalOperations.Held;
import org.consulkv.server.discovery.removal.RemovalOperations.HeldServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deregisters services with a check that has been critical for longer than its
/// `deregister_critical_service_after`. It looks for them every 30 seconds. Maintenance mode of the
/// service or the node suspends this.
///
/// A check may fail because of an outage of the servers. So while any such time runs, each round
/// contacts the leader, and all times start again after a round that could not.
///
/// Threading: thread-safe; one round runs at a time.
public final class CriticalServiceReaper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PERIOD = Duration.ofSeconds(30);

  private final LocalState state;
  private final Registrations registrations;
  private final Leader leader;
  private final PeriodicTask task;

  /// Whether a round has failed since the times were last started.
  private volatile boolean interrupted;

  /// The leader of this agent's datacenter. Both calls fail if it cannot be reached.
  public interface Leader {
    CompletableFuture<?> reach();

    /// As [HeldServices].
    CompletableFuture<Held> held(List<String> services);
  }

  private CriticalServiceReaper(
      LocalState state, Registrations registrations, Leader leader, Timers timers) {
    this.state = state;
    this.registrations = registrations;
    this.leader = leader;
    task =
        PeriodicTask.blocking("critical_service_reaper", timers, Backoff.fixed(PERIOD), this::run)
            .onFailure(this::failed);
  }

  public static CriticalServiceReaper start(
      LocalState state, Registrations registrations, Leader leader, Timers timers) {
    var reaper = new CriticalServiceReaper(state, registrations, leader, timers);
    reaper.task.startAfter(PERIOD);
    return reaper;
  }

  private Duration run(PeriodicTask.Round round) {
    if (!state.awaitsDeregistration()) {
      interrupted = false;
      return PERIOD;
    }
    round.await(() -> leader.reach());
    if (interrupted) {
      interrupted = false;
      state.restartCriticalTimes();
    }
    List<String> names =
        state.servicesToDeregister(Duration.ZERO).values().stream().distinct().toList();
    for (List<String> asked :
        names.stream().gather(Gatherers.windowFixed(HeldServices.MAX_SERVICES)).toList()) {
      deregister(round, asked, round.await(() -> leader.held(asked)));
    }
    return PERIOD;
  }

  /// Reads the state again, because a check may have recovered during the call.
  private void deregister(PeriodicTask.Round round, List<String> asked, Held held) {
    if (!held.services().isEmpty()) {
      LOG.atInfo()
          .addKeyValue("services", String.join(",", held.services()))
          .log("keeping critical services, because the leader has suspended their deregistration");
    }
    Set<String> heldTooLong = state.servicesToDeregister(held.maxHold()).keySet();
    state
        .servicesToDeregister(Duration.ZERO)
        .forEach((id, name) -> {
          boolean waits = held.services().contains(name) && !heldTooLong.contains(id);
          if (asked.contains(name) && !waits && round.isCurrent()) {
            deregister(id);
          }
        });
  }

  private void deregister(String id) {
    LOG.atInfo()
        .addKeyValue("service", id)
        .log("deregistering a service whose check has been critical for too long");
    try {
      registrations.deregisterService(id);
    } catch (UncheckedIOException e) {
      LOG.atError()
          .addKeyValue("service", id)
          .addKeyValue("error", e.getMessage())
          .log("failed to deregister the service, will retry");
    }
  }

  private void failed(Throwable cause, int failures) {
    interrupted = true;
    if (failures == 1) {
      LOG.atWarn()
          .addKeyValue("error", cause.getMessage())
          .log("keeping critical services until the leader can be reached");
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
