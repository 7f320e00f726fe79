package org.consulkv.simulator.log;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.StateMachine;

/// A state that consists of the applied commands. The outcome of a command is its position.
///
/// Threading: thread-safe.
final class Commands implements StateMachine<Integer> {
  private volatile List<String> applied = List.of();
  private volatile long term;
  private volatile boolean wasRestored;

  List<String> applied() {
    return applied;
  }

  long term() {
    return term;
  }

  boolean wasRestored() {
    return wasRestored;
  }

  @Override
  public List<Integer> apply(List<Bytes> commands) {
    int first = applied.size();
    applied = Stream.concat(applied.stream(), commands.stream().map(Bytes::toUtf8)).toList();
    return IntStream.range(first, applied.size()).boxed().toList();
  }

  @Override
  public void enterTerm(long next) {
    Invariant.check(next >= term, "term %d follows term %d", next, term);
    term = next;
  }

  @Override
  public SnapshotImage capture() {
    List<String> state = applied;
    return out -> out.write(Bytes.utf8(String.join("\n", state)).shared());
  }

  @Override
  public void restore(InputStream in) throws IOException {
    applied = Bytes.owning(in.readAllBytes()).toUtf8().lines().toList();
    wasRestored = true;
  }
}
