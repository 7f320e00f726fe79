package org.consulkv.gossip.swim;

import java.util.List;
import org.consulkv.base.binary.Bytes;

/// An event or request that the driver passes to a [Swim].
public sealed interface SwimInput {
  /// The first input: this member announces itself and starts to probe others.
  record Started() implements SwimInput {}

  /// The time returned by [Swim#wakeAtNanos] is reached.
  record TimePassed() implements SwimInput {}

  /// A UDP packet arrived.
  record Received(Address from, List<SwimMessage> messages) implements SwimInput {}

  /// The ping with this number was acked over TCP.
  record StreamAcked(int sequence) implements SwimInput {}

  /// The state of all members as another member sees it.
  record StateReceived(List<NodeRecord> nodes) implements SwimInput {}

  /// The layer above changed this member's [Node#meta].
  record MetaChanged(Bytes meta) implements SwimInput {}

  /// Send this member's description directly to every member, ahead of gossip.
  record AnnounceSelf() implements SwimInput {}

  /// Another member is known to have stopped. This is sent directly to every member, ahead of
  /// gossip. If the member runs, it refutes that.
  record AnnounceFailed(String name) implements SwimInput {}

  /// This member moves to another pool, and removes all others from its list.
  record ForgetOthers() implements SwimInput {}

  /// This member leaves the pool.
  record Leave() implements SwimInput {}
}
