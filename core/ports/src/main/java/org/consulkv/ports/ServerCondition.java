package org.consulkv.ports;

import java.util.List;

/// Says whether a server makes progress, and why not. It is the only source for leadership,
/// routing, readiness, autopilot, metrics and `consul doctor` (ADR 0610).
///
/// @param detail a phrase for the operator, such as the damaged file; empty for a healthy server
/// @param awaited node ids of the voters without which this server cannot recover; empty unless the
///   cluster has to wait for them
public record ServerCondition(Cause cause, String detail, List<String> awaited) {
  public static final ServerCondition HEALTHY = new ServerCondition(Cause.NONE, "");

  /// Groups the causes by their effect.
  public enum State {
    HEALTHY,
    SLOW,
    STALLED,
    FULL,
    DAMAGED,
    REPAIRING
  }

  /// The fault of a server. Servers exchange these names.
  public enum Cause {
    NONE(State.HEALTHY),
    /// Syncs take much longer than on a majority of the voters.
    SLOW_DISK(State.SLOW),
    /// The process spends most of its time in garbage collection.
    LOW_MEMORY(State.SLOW),
    /// A write or a sync does not return.
    HUNG_DISK(State.STALLED),
    /// Writes or syncs fail, as on a read-only file system.
    DISK_ERRORS(State.STALLED),
    /// Committed entries are not applied.
    STUCK_APPLY(State.STALLED),
    FULL_DISK(State.FULL),
    /// The state cannot be loaded from the files, and no repair has started.
    DAMAGED_FILES(State.DAMAGED),
    /// The state differs from that of the majority, and no repair has started.
    DIVERGED_STATE(State.DAMAGED),
    /// The server is fetching the state from the leader.
    FETCHING_STATE(State.REPAIRING),
    /// The end of the log was damaged, and may have had acknowledged entries. The rest is intact.
    LOST_LOG_END(State.REPAIRING),
    /// A file is damaged, and the server replaces it from the intact state in its memory.
    REWRITING_FILES(State.REPAIRING),
    /// Reported by a server of a later release.
    UNKNOWN(State.STALLED);

    private final State state;

    Cause(State state) {
      this.state = state;
    }

    public State state() {
      return state;
    }

    /// Returns [#UNKNOWN] for a name that this release lacks.
    public static Cause named(String name) {
      for (Cause cause : values()) {
        if (cause.name().equals(name)) {
          return cause;
        }
      }
      return UNKNOWN;
    }
  }

  public ServerCondition {
    awaited = List.copyOf(awaited);
  }

  public ServerCondition(Cause cause, String detail) {
    this(cause, detail, List.of());
  }

  public State state() {
    return cause.state();
  }

  public boolean isHealthy() {
    return cause == Cause.NONE;
  }

  /// Whether the state in memory is a correct, if old, state of the cluster. Otherwise it is empty
  /// or wrong, and neither stale reads nor access control may use it.
  public boolean hasValidState() {
    return state() != State.DAMAGED && cause != Cause.FETCHING_STATE;
  }
}
