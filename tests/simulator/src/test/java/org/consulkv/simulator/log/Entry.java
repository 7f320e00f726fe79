package org.consulkv.simulator.log;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogStatus.Peer;
import org.jspecify.annotations.Nullable;

/// An entry together with the whole log before it. Servers share these objects, so a log is one
/// reference, and two logs are compared by identity.
final class Entry {
  private final @Nullable Entry previous;

  /// Counts from 0, as in Ratis; -1 for the empty log.
  final long index;

  final long term;

  /// Empty for a configuration. The first entry of every leader is one.
  final List<Bytes> commands;

  /// The latest configuration up to this entry.
  final List<Peer> peers;

  final long peersIndex;

  private Entry(@Nullable Entry previous, long term, List<Bytes> commands, List<Peer> peers) {
    this.previous = previous;
    this.index = previous == null ? -1 : previous.index + 1;
    this.term = term;
    this.commands = List.copyOf(commands);
    this.peers = List.copyOf(peers);
    this.peersIndex = previous == null || commands.isEmpty() ? index : previous.peersIndex;
  }

  static Entry emptyLog(List<Peer> initialMembers) {
    return new Entry(null, 0, List.of(), initialMembers);
  }

  Entry append(long leaderTerm, List<Bytes> batch) {
    return new Entry(this, leaderTerm, batch, peers);
  }

  Entry configure(long leaderTerm, List<Peer> members) {
    return new Entry(this, leaderTerm, List.of(), members);
  }

  /// Returns the entry with this index, or the last one if the log is shorter.
  Entry upTo(long last) {
    Entry entry = this;
    while (entry.index > last && entry.previous != null) {
      entry = entry.previous;
    }
    return entry;
  }

  /// Returns the entries after this index, in order.
  List<Entry> after(long first) {
    var entries = new ArrayList<Entry>();
    for (Entry entry = this; entry.index > first; entry = entry.upTo(entry.index - 1)) {
      entries.add(entry);
    }
    return entries.reversed();
  }

  /// Whether the other log is a prefix of this one.
  boolean contains(Entry other) {
    return other.index < 0 || upTo(other.index).equals(other);
  }

  /// Raft's comparison for votes.
  boolean isAtLeastAsRecentAs(Entry other) {
    return term != other.term ? term > other.term : index >= other.index;
  }

  List<String> voters() {
    return peers.stream().filter(Peer::voter).map(Peer::id).toList();
  }

  /// Whether a majority of the voters meets the condition.
  boolean hasMajority(Predicate<String> condition) {
    int balance = 0;
    for (Peer peer : peers) {
      if (peer.voter()) {
        balance += condition.test(peer.id()) ? 1 : -1;
      }
    }
    return balance > 0;
  }

  @Override
  public String toString() {
    return "entry " + index + " of term " + term;
  }
}
