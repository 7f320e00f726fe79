package org.consulkv.server.engine.gateway;

import java.util.Objects;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.state.Reservation;
import org.jspecify.annotations.Nullable;

/// One passage through the stages of the [Gateway].
///
/// Threading: as its [Envelope].
abstract sealed class Request {
  final Envelope envelope;
  final Placement placement;

  /// False once the front end has been waiting for the answer of this server.
  boolean mayBeForwarded = true;

  /// Whether it was sent to the leader, and runs here after all.
  boolean hasComeBack;

  boolean hasWaited;
  volatile boolean cancelled;

  Request(Envelope envelope, Placement placement) {
    this.envelope = envelope;
    this.placement = placement;
  }

  final @Nullable Forward forward() {
    return mayBeForwarded ? envelope.forward : null;
  }

  abstract void fail(RuntimeException failure);

  /// A request that its front end has not translated yet.
  static final class Untranslated extends Request {
    private final Admission admission;

    Untranslated(Envelope envelope, Placement placement, Admission admission) {
      super(envelope, placement);
      this.admission = admission;
    }

    void translate() {
      envelope.isCallerCurrent = true;
      try {
        admission.admitted();
      } finally {
        envelope.isCallerCurrent = false;
      }
    }

    @Override
    void fail(RuntimeException failure) {
      admission.fail(failure);
    }
  }

  /// A request that has an operation.
  abstract static non-sealed class Translated extends Request {
    final Operation operation;
    final QueryOptions options;

    /// Null until the request has passed the barrier.
    @Nullable Freshness freshness;

    Translated(Envelope envelope, Operation operation, QueryOptions options) {
      super(envelope, operation.placement());
      this.operation = operation;
      this.options = options;
    }

    final void passed(Freshness barrier) {
      freshness = barrier;
      envelope.freshness = barrier;
    }

    /// Whether the state before a reservation is too old for this query. Another server may have
    /// shown the result of its command already.
    final boolean needsResultOf(Reservation reservation) {
      return freshness == Freshness.CURRENT || options.minIndex() >= reservation.index();
    }

    /// Those of the caller, once the request has been counted.
    final CallerLoad.Counters counters() {
      return Objects.requireNonNull(envelope.counters);
    }

    /// The last stage.
    abstract void run(Context context);
  }
}
