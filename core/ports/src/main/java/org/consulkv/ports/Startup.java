package org.consulkv.ports;

/// The progress of a starting server in loading or fetching the state of its cluster.
///
/// The phases follow each other in the order of their declaration. A server passes through either
/// `WAITING` or `LOADED`. A leader can confirm it in any phase after the log is open.
///
/// @param done how much of the phase is complete, in the unit that the phase names
/// @param total how much there is; 0 if that is not known
public record Startup(Phase phase, long done, long total) {
  public static final Startup LOADED = new Startup(Phase.LOADED, 0, 0);
  public static final Startup CONFIRMED = new Startup(Phase.CONFIRMED, 0, 0);

  /// The steps of a start.
  public enum Phase {
    /// It verifies the checksums of its log.
    VERIFYING,
    /// It reads its snapshot. The unit is bytes.
    RESTORING,
    /// It applies the entries of its own log. The unit is entries.
    REPLAYING,
    /// It has all that its disk could give, which is not known to be the cluster's state: the
    /// server or its cluster is new, it was stopped before it first caught up, or it is the only
    /// voter and has not elected itself yet. The unit is applied entries.
    WAITING,
    /// It has the state that the cluster had shortly before this server stopped.
    LOADED,
    /// It has led, or has applied everything that a leader had committed at some time.
    CONFIRMED
  }

  /// Whether the server is still reading its own disk.
  public boolean isLoading() {
    return phase == Phase.VERIFYING || phase == Phase.RESTORING || phase == Phase.REPLAYING;
  }

  /// Whether the state in memory is a complete, if old, state of the cluster. Before, a missing row
  /// proves nothing.
  public boolean hasState() {
    return phase == Phase.LOADED || phase == Phase.CONFIRMED;
  }

  /// A phrase for the operator, such as `replaying its log: 1200 of 50000 entries`. It has no names
  /// or paths, so everybody may read it.
  public String description() {
    return switch (phase) {
      case VERIFYING -> "verifying its log";
      case RESTORING -> "loading its snapshot: " + done * 100 / Math.max(1, total) + " %";
      case REPLAYING -> "replaying its log: " + done + " of " + total + " entries";
      case WAITING -> "waiting for the data of a leader: " + done + " entries applied";
      case LOADED -> "waiting for a leader";
      case CONFIRMED -> "up to date";
    };
  }
}
