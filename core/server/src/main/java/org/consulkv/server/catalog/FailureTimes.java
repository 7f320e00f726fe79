package org.consulkv.server.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.consulkv.state.Change;
import org.consulkv.state.catalog.Check;

/// When this server saw each failing check enter its status. The replicated state has no times, so
/// they are kept in memory (ADR 0256).
///
/// Threading: written by the apply thread, read by any thread.
public final class FailureTimes {
  /// For this long after its start or a restore, a server may be applying old log entries.
  private static final Duration CATCH_UP = Duration.ofMinutes(1);

  private final Clock clock;
  private final Map<CheckId, Instant> times = new ConcurrentHashMap<>();
  private volatile Instant observingSince;

  /// @param exact false if the check may have entered its status earlier
  public record Since(Instant time, boolean exact) {}

  private record CheckId(FoldedName node, FoldedName id) {
    CheckId(Check check) {
      this(FoldedName.of(check.node()), FoldedName.of(check.id()));
    }
  }

  public FailureTimes(Clock clock) {
    this.clock = clock;
    observingSince = clock.now();
  }

  /// Records a change of the state.
  public void changed(Change change) {
    if (change.after() instanceof Check check && isFailing(check)) {
      if (!(change.before() instanceof Check old && old.status().equals(check.status()))) {
        times.put(new CheckId(check), clock.now());
      }
    } else if (change.before() instanceof Check old && isFailing(old)) {
      times.remove(new CheckId(old));
    }
  }

  /// Forgets all times, because the whole state was replaced.
  public void reset() {
    observingSince = clock.now();
    times.clear();
  }

  /// Since when a failing check has had its status.
  public Since since(Check check) {
    Instant start = observingSince;
    Instant time = times.getOrDefault(new CheckId(check), start);
    return new Since(time, time.isAfter(start.plus(CATCH_UP)));
  }

  public static boolean isFailing(Check check) {
    return !check.status().equals(Check.PASSING);
  }
}
