package org.consulkv.node.local;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deregisters services with a check that has been critical for longer than its
/// `deregister_critical_service_after`. It looks for them every 30 seconds.
///
/// Threading: thread-safe; services are deregistered on the executor.
public final class CriticalServiceReaper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PERIOD = Duration.ofSeconds(30);

  private final LocalState state;
  private final Registrations registrations;
  private final PeriodicTask task;

  private CriticalServiceReaper(
      LocalState state, Registrations registrations, Timers timers, Executor blockingExecutor) {
    this.state = state;
    this.registrations = registrations;

    task =
        PeriodicTask.every("critical_service_reaper", timers, PERIOD, this::deregisterCritical)
            .on(blockingExecutor);
  }

  public static CriticalServiceReaper start(
      LocalState state, Registrations registrations, Timers timers, Executor blockingExecutor) {
    CriticalServiceReaper reaper =
        new CriticalServiceReaper(state, registrations, timers, blockingExecutor);
    reaper.task.startAfter(PERIOD);
    return reaper;
  }

  private void deregisterCritical() {
    for (String id : state.servicesToDeregister()) {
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
  }

  @Override
  public void close() {
    task.close();
  }
}
