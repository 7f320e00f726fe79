package org.consulkv.server.engine.operation;

import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A read that is valid and authorized, with the caller's permissions and the encoder of its
/// result. Equal instances have equal results.
///
/// Threading: immutable, so thread-safe.
public final class PreparedRead<R> {
  private final BlockingQuery<R> query;
  private final ReadBarrier reads;
  private final BlockingQueries blocking;

  PreparedRead(BlockingQuery<R> query, ReadBarrier reads, BlockingQueries blocking) {
    this.query = query;
    this.reads = reads;
    this.blocking = blocking;
  }

  /// Binds the read to the current state.
  public Pinned<R> pin() {
    return new Pinned<>(query, reads.snapshot());
  }

  /// Delivers the result as soon as its index is greater than this one, which may be at once.
  ///
  /// @param queryBytes the estimated memory of the read
  /// @throws ApiException if too many queries are waiting
  public ParkedQuery await(long index, long queryBytes, Waiter<R> waiter) {
    return blocking.ask(query, queryBytes, index, waiter);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PreparedRead<?> that && query.equals(that.query);
  }

  @Override
  public int hashCode() {
    return query.hashCode();
  }

  /// A read of one state.
  public static final class Pinned<R> {
    private final BlockingQuery<R> query;
    private final Snapshot snapshot;

    private Pinned(BlockingQuery<R> query, Snapshot snapshot) {
      this.query = query;
      this.snapshot = snapshot;
    }

    /// As [Read#version].
    public @Nullable Object version() {
      return query.version(snapshot);
    }

    /// @throws org.consulkv.state.radix.RowMeter.Exceeded if the read is too long for an event loop
    public Indexed<R> evaluate(QueryLength length) {
      return QueryEvaluator.evaluate(query, snapshot, WatchSet.NONE, length);
    }
  }
}
