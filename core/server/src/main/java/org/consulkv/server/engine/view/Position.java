package org.consulkv.server.engine.view;

/// Identifies the rows of a [View] on all servers.
///
/// @param timeline the id of the [Timeline]
/// @param permissions a hash of the rules that selected the rows, and of the health threshold; 0 if
///   the rules hide nothing and there is no threshold
/// @param index as from [Subject#head]
public record Position(long timeline, long permissions, long index) {
  /// The position of a subscriber that has no view.
  public static final Position NONE = new Position(0, 0, 0);

  /// Whether changes lead from the other position to this one, or both are equal. Otherwise a
  /// subscriber must forget what it has.
  public boolean continues(Position earlier) {
    return timeline == earlier.timeline
        && permissions == earlier.permissions
        && index >= earlier.index
        && earlier.index > 0;
  }
}
