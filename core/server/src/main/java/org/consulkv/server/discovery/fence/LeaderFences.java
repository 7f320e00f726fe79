package org.consulkv.server.discovery.fence;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// The current fence of each node: a random number that its agent's writes must carry. Fences are
/// not replicated. A leader that does not know one refuses the write, and the agent gets a new one.
///
/// Threading: guarded by its own lock, which is not held while writes start.
public final class LeaderFences {
  /// The fence of an agent that has none. Its writes are always executed.
  public static final long NONE = 0;

  private static final int MAX_NODES = 32_768;

  private final LongSupplier term;
  private final RandomSource randomSource;

  /// The oldest first, by the hash of the node's name, whose length the caller chooses.
  private final SequencedMap<Bytes, Fence> fences = new LinkedHashMap<>();

  /// @param running the unfinished writes with this fence and with earlier ones; those of an
  ///   earlier term may be retried in this one
  private record Fence(long value, long term, Set<CompletableFuture<Void>> running) {}

  /// @param term returns the current Raft term
  public LeaderFences(LongSupplier term, RandomSource randomSource) {
    this.term = term;
    this.randomSource = randomSource;
  }

  /// Revokes the node's fence at once, and returns a new one when its running writes have ended.
  CompletableFuture<Long> renew(String node) {
    Bytes key = key(node);
    long currentTerm = term.getAsLong();
    long value = 1 + randomSource.below(Long.MAX_VALUE);
    synchronized (this) {
      Fence old = fences.remove(key);
      Set<CompletableFuture<Void>> running = old != null ? old.running() : new HashSet<>();
      fences.put(key, new Fence(value, currentTerm, running));
      if (fences.size() > MAX_NODES) {
        fences.pollFirstEntry();
      }
      return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
          .thenApply(_ -> value);
    }
  }

  /// Starts the write if its fence is current. Otherwise fails with the kind `CONFLICT`.
  @SuppressWarnings("CollectionUndefinedEquality") // each write has its own future
  public <T> CompletableFuture<T> admit(
      String node, long value, Supplier<CompletableFuture<T>> write) {
    if (value == NONE) {
      return write.get();
    }
    Bytes key = key(node);
    long currentTerm = term.getAsLong();
    var ended = new CompletableFuture<Void>();
    Set<CompletableFuture<Void>> running;
    synchronized (this) {
      Fence fence = fences.get(key);
      if (fence == null || fence.value() != value || fence.term() != currentTerm) {
        return CompletableFuture.failedFuture(
            new ApiException(
                ErrorKind.CONFLICT,
                "the leader has changed, or another agent writes under this node name"));
      }
      running = fence.running();
      running.add(ended);
    }
    CompletableFuture<T> result = AsyncErrors.attempt(write);
    AsyncErrors.whenDone(
        result,
        (_, _) -> {
          synchronized (this) {
            running.remove(ended);
          }
          ended.complete(null);
        });
    return result.copy();
  }

  private static Bytes key(String node) {
    return Bytes.owning(Sha256.of(Bytes.utf8(FoldedName.fold(node)).shared()));
  }
}
