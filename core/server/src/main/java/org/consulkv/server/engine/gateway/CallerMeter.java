package org.consulkv.server.engine.gateway;

import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.RequestLimit.Kind;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;

/// The stages of the [Gateway] that count each request once, and enforce the limits of the server
/// and of its token.
///
/// Threading: thread-safe.
public record CallerMeter(RequestLimit requests, CallerLoad load, TokenLimiter limiter) {
  /// @throws ApiException if the request exceeds the limit of the server
  void limit(Envelope envelope, ReplicaStatus replica) {
    if (envelope.limitName != null) {
      Kind write = replica.leads() ? Kind.LEADER_WRITE : Kind.WRITE;
      requests.admit(
          envelope.isWrite ? write : Kind.READ, envelope.limitName, envelope.address.name());
    }
  }

  /// @throws ApiException if the caller exceeds the limit of its token
  void admit(Envelope envelope, Operation operation, Context context) {
    if (envelope.isCountedElsewhere) {
      envelope.counters = load.of(context.caller().id());
    } else if (envelope.counters == null) {
      envelope.counters = count(context.caller().id(), !operation.isQuery());
      if (!operation.isEssential(context)) {
        limiter.admit(context.caller());
      } else if (operation instanceof Action<?> action && action.isOneWrite()) {
        limiter.admitEssentialWrite(context.caller());
      }
    }
  }

  /// Counts a failure if it is a refusal. One before [#admit] also counts as a request.
  void failed(Envelope envelope, Throwable failure) {
    if (CallerLoad.isRefusal(failure)) {
      if (envelope.counters == null) {

        envelope.counters = count(envelope.callerId(), envelope.isWrite);
      }
      envelope.counters.countRefusal();
    }
  }

  private CallerLoad.Counters count(CallerId caller, boolean isWrite) {
    CallerLoad.Counters counters = load.of(caller);
    counters.countRequest(isWrite);
    return counters;
  }
}
