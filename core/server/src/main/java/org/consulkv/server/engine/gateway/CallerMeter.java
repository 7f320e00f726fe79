package org.consulkv.server.engine.gateway;

import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;

/// The stage of the [Gateway] that counts each request once, and enforces the limit of its token.
///
/// Threading: thread-safe.
public record CallerMeter(CallerLoad load, TokenLimiter limiter) {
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
