package org.consulkv.gossip.serf;

import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolEvent.IncomingQuery;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.SwimMessage;

/// An event or request that the driver passes to a [Serf].
public sealed interface SerfInput {
  /// The first input, except for [Restored].
  record Started() implements SerfInput {}

  /// The time returned by [Serf#wakeAtNanos] is reached.
  record TimePassed() implements SerfInput {}

  /// A UDP packet arrived.
  record Received(Address from, List<SwimMessage> messages) implements SerfInput {}

  /// The ping with this number was acked over TCP.
  record StreamAcked(int sequence) implements SerfInput {}

  /// A message of Serf arrived over TCP.
  record StreamReceived(Address from, Bytes payload) implements SerfInput {}

  /// The state of another member, from a state exchange.
  ///
  /// @param delegateState Serf's own part, see [Serf#delegateState]
  /// @param ignoreOld whether to ignore events and queries from before the exchange
  record StateReceived(List<NodeRecord> nodes, Bytes delegateState, boolean ignoreOld)
      implements SerfInput {}

  /// This member exchanged state with a pool in order to join it.
  record JoinedPool() implements SerfInput {}

  /// Replace this member's tags.
  record TagsChanged(Map<String, String> tags) implements SerfInput {}

  /// Send this member's tags directly to every member, ahead of gossip.
  record AnnounceSelf() implements SerfInput {}

  /// Declare a member failed without waiting for the failure detector.
  record AnnounceFailed(String name) implements SerfInput {}

  /// Remove all other members without notifying them, because this member moves to another pool.
  record ForgetOthers() implements SerfInput {}

  /// Broadcast a user event; [Serf#requireEventFits] checks its length beforehand.
  record FireEvent(String name, Bytes payload, boolean coalesce) implements SerfInput {}

  /// Send a query to all members.
  ///
  /// @param handle identifies the query in [SerfEffect.Acked], [SerfEffect.Answered] and
  ///   [SerfEffect.QueryEnded]
  record StartQuery(long handle, String name, Bytes payload, QueryOptions options)
      implements SerfInput {}

  /// Answer a query of another member.
  record Answer(IncomingQuery query, Bytes payload) implements SerfInput {}

  /// The result of [SerfEffect.MatchFilters].
  record FiltersMatched(long handle, boolean admitted) implements SerfInput {}

  /// Leave the pool; [SerfEffect.LeftPool] follows when that was broadcast.
  record Leave() implements SerfInput {}

  /// Declare a failed member to have left.
  ///
  /// @param prune whether to remove it from the list at once
  record ForceLeave(String name, boolean prune) implements SerfInput {}

  /// The clocks from before a restart; see [SnapshotRecord].
  record Restored(long time, long eventTime, long queryTime) implements SerfInput {}
}
