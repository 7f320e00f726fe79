package org.consulkv.mesh.ca;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.state.connect.ServiceCa;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the authority and keeps it up to date while this server leads. In a secondary
/// datacenter, it watches the roots of the primary one.
///
/// Threading: one round at a time.
public final class CaMaintenance implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.connect");
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration WATCH_PAUSE = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = Backoff.fixed(Duration.ofSeconds(10));

  private final ServiceAuthority authority;
  private final Optional<CaClient> primary;
  private final Creation creation;
  private final PeriodicTask task;
  private long primaryIndex;

  /// When the leader creates the authority, unless a request needs it earlier.
  public enum Creation {
    AFTER_ELECTION,
    ON_DEMAND
  }

  /// @param primary empty in the primary datacenter
  public CaMaintenance(
      ServiceAuthority authority, Optional<CaClient> primary, Creation creation, Timers timers) {
    this.authority = authority;
    this.primary = primary;
    this.creation = creation;
    task =
        PeriodicTask.blocking("ca_maintenance", timers, BACKOFF, this::maintain)
            .onFailure((cause, _) -> failed(cause));
  }

  public void start() {
    task.startAfter(idlePause());
  }

  private Duration idlePause() {
    boolean awaitsElection = creation == Creation.AFTER_ELECTION && authority.stored().isEmpty();
    return awaitsElection || primary.isPresent() ? WATCH_PAUSE : INTERVAL;
  }

  private Duration maintain(PeriodicTask.Round round) {
    if (!authority.leads() || (authority.stored().isEmpty() && creation == Creation.ON_DEMAND)) {
      primaryIndex = 0;
      return idlePause();
    }
    if (primary.isEmpty()) {
      authority.maintain();
      return INTERVAL;
    }
    ServiceCa remote =
        round.await(() -> primary.get().roots(round.followsSuccess() ? primaryIndex : 0));
    authority.follow(remote);
    primaryIndex = remote.modifyIndex();
    return WATCH_PAUSE;
  }

  private void failed(Throwable cause) {
    if (authority.leads()) {
      LOG.atWarn()
          .addKeyValue("error", cause.getMessage())
          .log("failed to update the service CA, will retry");
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
