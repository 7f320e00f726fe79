package org.consulkv.state;

import org.jspecify.annotations.Nullable;

/// The time and author of a command, as the proposing server saw them. Only commands that need a
/// stamp have one.
///
/// @param timeMillis the wall-clock time for the history of keys and of checks, since 1970; 0 if
///   unknown
/// @param author the accessor of the caller's token; empty if there is none
/// @param authorName describes that token to people; empty if there is no description
/// @param message the reason that the caller gave for changing keys, or empty
/// @param clock null unless the command concerns expiring keys
public record Stamp(
    long timeMillis,
    String author,
    String authorName,
    String message,
    @Nullable ClockReading clock) {
  public static final Stamp NONE = new Stamp(0, "", null);

  public Stamp(long timeMillis, String author, @Nullable ClockReading clock) {
    this(timeMillis, author, "", "", clock);
  }

  /// Returns the stamp without the parts that a state of this version does not store.
  public Stamp forVersion(int version) {
    return version >= StateVersion.CHANGE_NOTES ? this : new Stamp(timeMillis, author, clock);
  }

  /// A reading of one process's monotonic clock.
  ///
  /// @param source identifies the process; readings of different sources are not comparable
  /// @param appliedIndex an index that the process had applied before it read its clock
  /// @param predecessor null unless the last reading that the process had applied was of another
  ///   one
  public record ClockReading(
      long source, long nanos, long appliedIndex, @Nullable Predecessor predecessor) {
    public ClockReading(long source, long nanos, long appliedIndex) {
      this(source, nanos, appliedIndex, null);
    }
  }

  /// A value that the clock of the previous leader had reached when a reading was taken.
  public record Predecessor(long source, long nanos) {}
}
