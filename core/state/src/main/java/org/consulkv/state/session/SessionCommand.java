package org.consulkv.state.session;

import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// A change to the sessions.
public sealed interface SessionCommand extends Command {

  /// Creates a session. Its node and checks must exist, and no check may be critical. Its indexes
  /// are set when the command is applied.
  ///
  /// @param datacenter for the virtual node, which is then created if necessary; otherwise empty
  record Create(Session session, String datacenter) implements SessionCommand {
    @Override
    public int requiredVersion() {
      return session.isSelfFencing() ? StateVersion.FAIR_LOCKS : StateVersion.FIRST;
    }
  }

  /// Removes a session, and releases or deletes the keys that it locked. Succeeds if the session
  /// does not exist.
  ///
  /// @param hasExpired whether its TTL is the reason
  /// @param hasStopped whether its holder has stopped working, which makes this a release
  /// @param successor is created if the session exists; null for none
  record Destroy(SessionId id, boolean hasExpired, boolean hasStopped, @Nullable Session successor)
      implements SessionCommand {
    public Destroy(SessionId id, boolean hasExpired) {
      this(id, hasExpired, false, null);
    }

    @Override
    public int requiredVersion() {
      return hasStopped ? StateVersion.FAIR_LOCKS : StateVersion.FIRST;
    }

    /// The request of a client.
    public Destroy(SessionId id) {
      this(id, false);
    }
  }
}
