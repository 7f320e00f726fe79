package org.consulkv.consensus;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.binary.Bytes;

/// A [RaftState] whose values a test sets.
final class FakeRaftState implements RaftState {
  final String id;
  long term;
  boolean leads;
  long commitIndex;
  Optional<String> leader = Optional.empty();
  List<Set<String>> voters = List.of();

  FakeRaftState(String id) {
    this.id = id;
  }

  FakeRaftState leading(long inTerm) {
    term = inTerm;
    leads = true;
    leader = Optional.of(id);
    return this;
  }

  FakeRaftState following(String other) {
    leads = false;
    leader = Optional.of(other);
    return this;
  }

  FakeRaftState committed(long index) {
    commitIndex = index;
    return this;
  }

  /// Encodes a term or index as servers send it.
  static Bytes number(long number) {
    return Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public Optional<String> leader() {
    return leader;
  }

  @Override
  public long commitIndex() {
    return commitIndex;
  }

  @Override
  public List<Set<String>> voters() {
    return voters;
  }
}
