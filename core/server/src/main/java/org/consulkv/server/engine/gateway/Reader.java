package org.consulkv.server.engine.gateway;

import java.util.function.Supplier;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.state.Indexed;

/// Receives the result of a read. Exactly one of `answer`, `redirected` and `fail` is called,
/// unless its wait is cancelled. There may be very many, so each should use little memory.
///
/// Threading: the thread that started the read, or later the executor of its [Envelope].
public interface Reader<R> {
  void answer(Indexed<R> result, Freshness freshness);

  /// Called only if the [Envelope.Target] permits it, and never after [#waiting].
  default void redirected(Redirect redirect) {
    fail(redirect.unexpected());
  }

  void fail(RuntimeException failure);

  /// Reports that the read waits for a change or for a thread. A later call replaces the handle.
  void waiting(ParkedQuery wait);

  /// Lets a front end keep the encoded results of reads that have a [Read#version].
  ///
  /// @param query equal for reads with equal results
  /// @param version the same object as long as the result is the same
  default Indexed<R> cached(Object query, Object version, Supplier<Indexed<R>> evaluation) {
    return evaluation.get();
  }

  /// As [org.consulkv.server.engine.blocking.Waiter#acceptsGzip].
  default boolean acceptsGzip() {
    return false;
  }
}
