package org.consulkv.server.connect;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.state.connect.ServiceCa;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the authority and keeps it up to date while this server leads. In a secondary
/// datacenter, it watches the roots of the primary one.
///
/// Threading: one round at a time; the timer is guarded by its own lock.
public final class CaMaintenance implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.connect");
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration WATCH_PAUSE = Duration.ofSeconds(1);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final ServiceAuthority authority;
  private final Optional<CaClient> primary;
  private final Creation creation;
  private final Timers timers;
  private final Executor mayBlock;
  private Timers.@Nullable Scheduled next;
  private volatile boolean closed;

  /// When the leader creates the authority, unless a request needs it earlier (ADR 0291).
  public enum Creation {
    AFTER_ELECTION,
    ON_DEMAND
  }

  /// @param primary empty in the primary datacenter
  public CaMaintenance(
      ServiceAuthority authority,
      Optional<CaClient> primary,
      Creation creation,
      Timers timers,
      Executor mayBlock) {

    this.authority = authority;
    this.primary = primary;
    this.creation = creation;
    this.timers = timers;
    this.mayBlock = mayBlock;
  }

  public void start() {
    boolean awaitsElection = creation == Creation.AFTER_ELECTION && authority.stored().isEmpty();
    schedule(awaitsElection || primary.isPresent() ? WATCH_PAUSE : INTERVAL, 0);
  }

  private synchronized void schedule(Duration delay, long primaryIndex) {
    if (!closed) {
      next =
          timers.after(
              delay,
              () -> {
                if (authority.leads()
                    && (authority.stored().isPresent() || creation != Creation.ON_DEMAND)) {
                  mayBlock.execute(() -> round(primaryIndex));
                } else {
                  start();
                }
              });
    }
  }

  private void round(long primaryIndex) {
    try {
      if (primary.isEmpty()) {
        authority.maintain();
        schedule(INTERVAL, 0);
      } else {
        ServiceCa remote = primary.get().roots(primaryIndex).join();
        authority.follow(remote);
        schedule(WATCH_PAUSE, remote.modifyIndex());
      }
    } catch (RuntimeException e) {
      if (!closed && authority.leads()) {
        LOG.atWarn()
            .addKeyValue("error", AsyncErrors.cause(e).getMessage())
            .log("failed to update the certificate authority for services, will retry");
      }
      schedule(RETRY_PAUSE, 0);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel();
    }
  }
}
