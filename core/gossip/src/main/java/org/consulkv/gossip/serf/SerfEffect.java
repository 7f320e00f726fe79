package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.SwimMessage;

/// An action or notification for the driver of a [Serf].
public sealed interface SerfEffect {
  /// Send these messages in one UDP packet.
  record SendPacket(Address to, boolean checksum, List<SwimMessage> messages)
      implements SerfEffect {}

  /// A round of gossip has started; its packets, if any, follow.
  record GossipRound() implements SerfEffect {}

  /// Send the ping over TCP, and report an ack as [SerfInput.StreamAcked].
  record StreamPing(Address to, SwimMessage.Ping ping, Duration limit) implements SerfEffect {}

  /// Exchange the full state with a member, and report its state as [SerfInput.StateReceived].
  record ExchangeState(Address with) implements SerfEffect {}

  /// The list of members has a new or changed entry.
  record MemberChanged(Member member) implements SerfEffect {}

  record EventOccurred(PoolEvent event) implements SerfEffect {}

  /// A member received the query with this handle.
  record Acked(long handle, String from) implements SerfEffect {}

  /// A member answered the query with this handle.
  record Answered(long handle, String from, Bytes payload) implements SerfEffect {}

  /// The query with this handle timed out; no more answers follow.
  record QueryEnded(long handle) implements SerfEffect {}

  /// Evaluate the filters of a query on another thread, and pass the result in.
  record MatchFilters(long handle, List<QueryFilter> filters, String name, Map<String, String> tags)
      implements SerfEffect {
    public SerfInput.FiltersMatched evaluate() {
      return new SerfInput.FiltersMatched(
          handle, filters.stream().allMatch(filter -> filter.admits(name, tags)));
    }
  }

  /// The keyring changed.
  record KeysChanged(Keyring keyring) implements SerfEffect {}

  /// Append the line to the snapshot file; see [SnapshotRecord].
  record AppendToSnapshot(String line) implements SerfEffect {}

  /// This member has left; nothing follows.
  record LeftPool() implements SerfEffect {}

  /// A second member uses the name or the id of a known one, and is ignored.
  record Conflict(Node known, Node other) implements SerfEffect {}
}
