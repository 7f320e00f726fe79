package org.consulkv.server.engine.peer;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// The members of this datacenter's LAN pool, as this agent sees them.
///
/// Threading: thread-safe.
public interface ClusterMembers {
  /// All members in any status, including this agent and members that were removed recently.
  List<ClusterMember> members();

  /// Registers a listener that is called after changes. It must not block.
  void onChange(Runnable listener);

  /// Like [#onChange], but need not report changes of client agents, of which there are thousands.
  default void onServerChange(Runnable listener) {
    onChange(listener);
  }

  /// Registers a listener for the names of members that left and that this agent does not know. It
  /// must not block.
  default void onUnknownLeft(Consumer<String> listener) {}

  /// The members that have failures which they cannot write.
  default FailureGossip failures() {
    return FailureGossip.NONE;
  }

  /// The time after which a failed member is removed.
  default Duration reconnectTimeout() {
    return Duration.ofDays(3);
  }

  /// A pool with only this agent.
  static ClusterMembers alone(ClusterMember self) {
    return new ClusterMembers() {
      @Override
      public List<ClusterMember> members() {
        return List.of(self);
      }

      @Override
      public void onChange(Runnable listener) {
        // there are no changes
      }
    };
  }
}
