package org.consulkv.state.session;

import org.consulkv.state.Command;

/// A change to the sessions.
public sealed interface SessionCommand extends Command {

  /// Creates a session. Its node and checks must exist, and no check may be critical. Its indexes
  /// are set when the command is applied.
  ///
  /// @param datacenter for the virtual node, which is then created if necessary; otherwise empty
  record Create(Session session, String datacenter) implements SessionCommand {}

  /// Removes a session, and releases or deletes the keys that it locked. Succeeds if the session
  /// does not exist.
  ///
  /// @param hasExpired whether its TTL is the reason; only the activity log depends on that
  record Destroy(SessionId id, boolean hasExpired) implements SessionCommand {
    /// The request of a client.
    public Destroy(SessionId id) {
      this(id, false);
    }
  }
}
