package org.consulkv.gossip.serf;

import org.consulkv.base.binary.Bytes;

/// A change in the pool that is reported to the agent.
public sealed interface PoolEvent {
  record Joined(Member member) implements PoolEvent {}

  /// The member announced that it left, or an operator declared it to have left.
  record Left(Member member) implements PoolEvent {}

  record Failed(Member member) implements PoolEvent {}

  /// The tags, the address or the status of the member changed.
  record Updated(Member member) implements PoolEvent {}

  /// The member was gone for so long, or was pruned, that it is removed from the list.
  record Reaped(Member member) implements PoolEvent {}

  /// A member that this one does not know has left, or an operator declared it to have left. It may
  /// have failed before this member started.
  record UnknownLeft(String name) implements PoolEvent {}

  /// @param time the pool's event time; two events may have the same
  /// @param coalesce whether only the last of several events with this name matters
  record User(long time, String name, Bytes payload, boolean coalesce) implements PoolEvent {}

  /// A query of another member; [SerfInput.Answer] answers it.
  record QueryReceived(IncomingQuery query) implements PoolEvent {}

  /// Another member uses this one's name, and the majority of members knows it by that name. This
  /// member must stop.
  record NameLost() implements PoolEvent {}

  /// A query that this member may answer.
  ///
  /// @param handle identifies the query on this member
  /// @param id of the query, chosen by the member that sent it
  /// @param from the name of the member that sent it
  /// @param endNanos when the sender stops waiting for answers
  record IncomingQuery(
      long handle, long id, String name, Bytes payload, String from, long endNanos) {}
}
