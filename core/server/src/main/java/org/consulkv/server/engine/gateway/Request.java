package org.consulkv.server.engine.gateway;

import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.state.Reservation;

/// An operation on its way through the [Gateway]. It is its own [Admission], so that starting it
/// again takes it through both steps.
///
/// Threading: as its [Envelope].
abstract sealed class Request implements Admission permits ActionRequest, ReadRequest {
  final Gateway gateway;
  final Envelope envelope;
  final QueryOptions options;

  /// Set when the front end no longer wants the result. Read before each pass.
  volatile boolean cancelled;

  Request(Gateway gateway, Envelope envelope, QueryOptions options) {
    this.gateway = gateway;
    this.envelope = envelope;
    this.options = options;
  }

  abstract Operation operation();

  /// The options for the read barrier.
  QueryOptions barrierOptions() {
    return options;
  }

  /// Takes a permit if the request needs one. Returns false if it has to wait for that.
  final boolean takePermit(AdmissionQueue queue, Context context) {
    Ticket ticket = envelope.ticket();
    return !envelope.needsAdmission()
        || preparesWrite()
        || ticket.isAdmitted()
        || ticket.hasHadEffect()
        || ticket.tryEnter(queue, context.caller().id())
        || operation().hasPriority(context);
  }

  /// A request gets one permit, which must go to its write. A step before that would return it at
  /// once, and the write would then run without one.
  private boolean preparesWrite() {
    return operation() instanceof Action<?> action && !action.isQuery() && !action.hasEffect();
  }

  final void end(Ending how) {
    envelope.ticket().end(how, envelope.executor());
  }

  /// The last stage: runs the operation, and passes its result to the front end.
  abstract void execute(Context context, History history);

  @Override
  public final Placement placement() {
    return operation().placement();
  }

  @Override
  public final boolean isLinearizableRead() {
    return placement() == Placement.HEALTHY_SERVER
        && operation().isQuery()
        && options.consistency() != Consistency.STALE
        && options.maxLeaderless().isNegative();
  }

  @Override
  public final void admitted(Admitted admitted) {
    gateway.runOperation(this, admitted.caller(), admitted.history);
  }

  final Pass pass(History history, CallerId caller) {
    return new Pass(gateway, envelope, this, history, caller);
  }

  /// Whether the state before a reservation is too old for this query. Another server may have
  /// shown the result of its command already.
  final boolean needsResultOf(Reservation reservation, History history) {
    return history.barrier() == Freshness.CURRENT || options.minIndex() >= reservation.index();
  }

  /// Those of the caller, once the request has been counted.
  final CallerLoad.Counters counters() {
    return envelope.records().charge().counters();
  }
}
