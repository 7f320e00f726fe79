package org.consulkv.consensus.peer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.binary.Bytes;

/// A [RaftState] whose values a test sets.
public final class FakeRaftState implements RaftState {
  final String id;
  public long term;
  public boolean leads;
  long commitIndex;
  public Optional<String> leader = Optional.empty();
  public List<Set<String>> voters = List.of();

  public FakeRaftState(String id) {
    this.id = id;
  }

  public FakeRaftState leading(long inTerm) {
    term = inTerm;
    leads = true;
    leader = Optional.of(id);
    return this;
  }

  public FakeRaftState following(String other) {
    leads = false;
    leader = Optional.of(other);
    return this;
  }

  public FakeRaftState committed(long index) {
    commitIndex = index;
    return this;
  }

  /// Encodes a term or index as servers send it.
  public static Bytes number(long number) {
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
