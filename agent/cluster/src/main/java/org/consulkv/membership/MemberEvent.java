package org.consulkv.membership;

/// A change of a member in the LAN pool.
public record MemberEvent(Kind kind, Member member) {
  /// The kind of change.
  public enum Kind {
    /// The member is new, or has rejoined.
    JOINED,
    /// The member has left gracefully.
    LEFT,
    FAILED,
    /// The member's tags or address have changed.
    UPDATED,
    /// The member was removed from the list.
    REAPED
  }
}
