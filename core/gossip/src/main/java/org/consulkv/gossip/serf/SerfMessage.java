package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;

/// A message that Serf adds to the membership protocol.
sealed interface SerfMessage {
  /// A member is about to leave, or an operator declares it to have left.
  ///
  /// @param prune whether to remove it from the list at once
  record LeaveIntent(long time, String node, boolean prune) implements SerfMessage {}

  /// A member has joined; earlier leave intents of it are obsolete.
  record JoinIntent(long time, String node) implements SerfMessage {}

  /// @param coalesce whether only the last of several events with this name matters
  record UserEvent(long time, String name, Bytes payload, boolean coalesce)
      implements SerfMessage {}

  /// A query to all members, or to those that the filters admit.
  ///
  /// @param id random; distinguishes queries of the same time
  /// @param origin where to send answers
  /// @param flags [#ACK], [#NO_BROADCAST]
  /// @param relays how many other members also relay each answer
  record Query(
      long time,
      long id,
      Address origin,
      String from,
      List<QueryFilter> filters,
      int flags,
      int relays,
      Duration timeout,
      String name,
      Bytes payload)
      implements SerfMessage {
    /// Members report that they received the query.
    static final int ACK = 1;

    /// Members do not pass the query on.
    static final int NO_BROADCAST = 2;

    boolean has(int flag) {
      return (flags & flag) != 0;
    }
  }

  /// @param ack whether it only reports that the query was received
  record QueryResponse(long time, long id, String from, boolean ack, Bytes payload)
      implements SerfMessage {}

  /// A message to forward to another member.
  ///
  /// @param name of the receiver
  record Relay(Address to, String name, Bytes inner) implements SerfMessage {}

  /// Serf's part of a state exchange.
  ///
  /// @param statusTimes the time of each member's last known intent
  /// @param left the members that left
  /// @param events the latest user events
  record State(
      long time,
      Map<String, Long> statusTimes,
      Set<String> left,
      long eventTime,
      List<UserEvent> events,
      long queryTime)
      implements SerfMessage {}
}
