package org.consulkv.state.store;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Outcome;
import org.consulkv.state.txn.TxnOutcome;
import org.jspecify.annotations.Nullable;

/// Remembers the outcomes of the latest commands that have an [AttemptTag], so that any server can
/// say what became of a write whose response was lost (ADR 0860). It is not part of the state, and
/// servers may remember different amounts.
///
/// An attempt has an effect only in an entry of its own term. So if this server has applied an
/// entry of a later term, the attempt has either been applied here, or will never be applied
/// anywhere. Its absence proves the latter only if nothing was forgotten since it was made.
///
/// **Invariant.** Every tagged command with an effect and an index above `completeAfter` is in
/// `outcomes`, by the time that `term` exceeds its term.
///
/// Threading: guarded by its own lock, except for reads of `term`. Only the apply thread writes.
public final class RecentOutcomes {
  /// The memory of an entry with an outcome of a fixed size.
  private static final int ENTRY_BYTES = 144;

  /// Of a larger outcome, only the fact that there was one is kept.
  private static final int MAX_OUTCOME_BYTES = 32 << 10;

  /// The memory of one result or failure of a transaction, without its texts.
  private static final int ITEM_BYTES = 160;

  private final long limitBytes;

  /// In the order of their indexes. An inquiry needs no token, so it must not search.
  private final SequencedMap<Id, Entry> outcomes = new LinkedHashMap<>();

  /// The entries whose outcomes have a variable size, the oldest first. These use at most half of
  /// the memory, so that a few large transactions cannot make the server forget all other writes.
  private final SequencedSet<Id> sized = new LinkedHashSet<>();

  private long sizedBytes;
  private long completeAfter;
  private volatile long term;

  /// Comparable, so that IDs which were chosen to collide cost only a search in a tree.
  private record Id(long agent, long number) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return agent == other.agent
          ? Long.compare(number, other.number)
          : Long.compare(agent, other.agent);
    }
  }

  /// @param bytes the memory beyond [#ENTRY_BYTES]
  private record Entry(long token, long index, @Nullable Outcome outcome, int bytes) {}

  /// The fate of an attempt.
  public sealed interface Finding {
    /// @param token as in [AttemptTag]
    /// @param outcome null if it was too large to keep
    record Applied(long token, @Nullable Outcome outcome) implements Finding {}

    /// It had no effect, and will never have one.
    record Lost() implements Finding {}

    /// Its term has not ended here, or it may have been forgotten.
    record Unknown() implements Finding {}
  }

  RecentOutcomes(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// The term of the last applied entry; 0 if the log has no terms.
  public long term() {
    return term;
  }

  /// The approximate memory of the outcomes.
  public synchronized long bytes() {
    return (long) ENTRY_BYTES * outcomes.size() + sizedBytes;
  }

  /// Looks for an attempt among the commands after an index.
  ///
  /// @param afterIndex an index that the state had before the attempt was proposed
  public synchronized Finding find(long agent, long number, long attemptTerm, long afterIndex) {
    Entry entry = outcomes.get(new Id(agent, number));
    if (entry != null && entry.index() > afterIndex) {
      return new Finding.Applied(entry.token(), entry.outcome());
    }
    return term > attemptTerm && completeAfter <= afterIndex
        ? new Finding.Lost()
        : new Finding.Unknown();
  }

  void enterTerm(long next) {
    term = next;
  }

  /// Call it after the command's effect was published. Outcomes that only make the leader propose
  /// again are left out, because the same tag returns with the next command.
  synchronized void add(AttemptTag tag, long index, Outcome outcome) {
    if (outcome instanceof Outcome.OwnerChanged || outcome instanceof ProbeGuard.Unauthorized) {
      return;
    }
    var id = new Id(tag.agent(), tag.number());
    long size = sizeOf(outcome);
    boolean isKept = size <= MAX_OUTCOME_BYTES;
    var entry = new Entry(tag.token(), index, isKept ? outcome : null, isKept ? (int) size : 0);
    release(id, outcomes.putLast(id, entry));
    if (entry.bytes() > 0) {
      sized.add(id);
      sizedBytes += entry.bytes();
    }
    while (sizedBytes > limitBytes / 2) {
      Id oldest = sized.getFirst();
      Entry full = Objects.requireNonNull(outcomes.get(oldest));
      release(oldest, outcomes.replace(oldest, new Entry(full.token(), full.index(), null, 0)));
    }
    while (bytes() > limitBytes) {
      Map.Entry<Id, Entry> oldest = outcomes.pollFirstEntry();
      release(oldest.getKey(), oldest.getValue());
      completeAfter = Math.max(completeAfter, oldest.getValue().index());
    }
  }

  private void release(Id id, @Nullable Entry removed) {
    if (removed != null && removed.bytes() > 0) {
      sized.remove(id);
      sizedBytes -= removed.bytes();
    }
  }

  /// Forgets all commands up to an index.
  synchronized void clear(long index) {
    outcomes.clear();
    sized.clear();
    sizedBytes = 0;
    completeAfter = index;
  }

  private static long sizeOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Failed(String message) -> 2L * message.length();
      case ProbeGuard.InvalidValue(String message) -> 2L * message.length();
      case Outcome.Pending _ -> Integer.MAX_VALUE;
      case TxnOutcome.RolledBack(var failures) ->
          failures.stream().mapToLong(it -> ITEM_BYTES + 2L * it.reason().length()).sum();
      case TxnOutcome.Committed committed ->
          committed.results().stream().mapToLong(RecentOutcomes::sizeOf).sum();
      default -> 0;
    };
  }

  /// A tree would keep a whole snapshot alive. Rows of the catalog and health reports have no
  /// useful bound.
  private static long sizeOf(TxnOutcome.Item item) {
    return switch (item) {
      case TxnOutcome.KvResult(var entry, _, var health) when health == null ->
          ITEM_BYTES + (long) entry.key().encoded().length() + entry.value().length();
      case TxnOutcome.MissingKeyResult(var key) -> ITEM_BYTES + (long) key.encoded().length();
      default -> Integer.MAX_VALUE;
    };
  }
}
