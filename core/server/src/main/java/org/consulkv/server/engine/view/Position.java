package org.consulkv.server.engine.view;

/// Identifies the rows of a [View] on all servers.
///
/// @param timeline the id of the [Timeline]
/// @param permissions a hash of the rules that selected the rows; 0 if they hide nothing
/// @param index as from [RowSubject#head]
/// @param thresholdPercent see [RowSubject#thresholdPercent]; a restart of the server can change it
public record Position(long timeline, long permissions, long index, int thresholdPercent) {
  /// The position of a subscriber that has no view.
  public static final Position NONE = new Position(0, 0, 0);

  /// A position without a health threshold.
  public Position(long timeline, long permissions, long index) {
    this(timeline, permissions, index, 0);
  }

  /// Whether changes lead from the other position to this one, or both are equal. Otherwise a
  /// subscriber must forget what it has.
  public boolean continues(Position earlier) {
    return timeline == earlier.timeline
        && permissions == earlier.permissions
        && thresholdPercent == earlier.thresholdPercent
        && index >= earlier.index
        && earlier.index > 0;
  }
}
