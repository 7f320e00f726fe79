package org.consulkv.state.health;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.StatusHistory;

/// The health of a key: the worst status of its checks, and of the checks of their nodes.
///
/// @param status `passing`, `warning` or `critical`
/// @param sinceMillis since when the key has this status, as far as the current statuses of its
///   checks show; since 1970, and 0 if unknown
/// @param checks those that the key names, its own, and then those that count with them
/// @param deleteAfter zero if the key stays while it is critical
public record KeyHealth(
    String status, long sinceMillis, List<CheckState> checks, Duration deleteAfter) {
  /// A key without checks.
  public static final KeyHealth UNCHECKED =
      new KeyHealth(Check.PASSING, 0, List.of(), Duration.ZERO);

  /// Why a check counts for a key.
  public enum Role {
    /// The binding names it.
    NAMED,
    /// It is the key's own.
    OWN,
    /// It checks the node of another one, or is the maintenance mode of that one's service.
    INHERITED
  }

  /// @param id empty for the key's own check, and for a node that is missing
  /// @param missing whether the check or its node is not in the catalog, or the key's own check has
  ///   no result yet
  public record CheckState(
      Role role, String node, String id, StatusHistory history, boolean missing)
      implements Comparable<CheckState> {
    /// A status that the API does not define counts as `critical`.
    public String status() {
      String status = history.status();
      return status.equals(Check.PASSING) || status.equals(Check.WARNING) ? status : Check.CRITICAL;
    }

    @Override
    public int compareTo(CheckState other) {
      return OrderedKey.compare(this, other);
    }
  }

  public KeyHealth {
    checks = List.copyOf(checks);
  }

  public boolean isPassing() {
    return status.equals(Check.PASSING);
  }

  /// Whether the node or the service of one of its checks is in maintenance mode.
  public boolean isInMaintenance() {
    return checks.stream()
        .anyMatch(check ->
            !check.missing()
                && !check.status().equals(Check.PASSING)
                && Check.isMaintenance(check.id()));
  }

  /// @param boundMillis when the binding was written
  static KeyHealth of(List<CheckState> checks, long boundMillis, Duration deleteAfter) {
    for (String status : List.of(Check.CRITICAL, Check.WARNING)) {
      OptionalLong since =
          checks.stream()
              .filter(check -> check.status().equals(status))
              .mapToLong(check -> check.history().sinceMillis())
              .min();
      if (since.isPresent()) {
        long millis = since.getAsLong() == 0 ? 0 : Math.max(since.getAsLong(), boundMillis);
        return new KeyHealth(status, millis, checks, deleteAfter);
      }
    }
    long since = checks.stream().mapToLong(check -> check.history().sinceMillis()).max().orElse(0);
    return new KeyHealth(Check.PASSING, Math.max(since, boundMillis), checks, deleteAfter);
  }
}
