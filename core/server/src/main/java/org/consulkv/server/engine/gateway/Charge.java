package org.consulkv.server.engine.gateway;

import java.util.Objects;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.gateway.RequestLimit.Kind;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.jspecify.annotations.Nullable;

/// The entry of one request in the limits and counters of a server. It takes effect once, however
/// many passes and operations the request has.
///
/// Threading: used by one stage of its request at a time.
public final class Charge {
  final Ticket ticket = new Ticket();
  private final boolean isWrite;
  private final boolean isCountedElsewhere;

  /// Null if the request is exempt from the [RequestLimit], or has passed it.
  private @Nullable String limitName;

  /// Those of the caller; null until the request has been counted.
  private CallerLoad.@Nullable Counters counters;

  private Charge(@Nullable String limitName, boolean isWrite, boolean isCountedElsewhere) {
    this.limitName = limitName;
    this.isWrite = isWrite;
    this.isCountedElsewhere = isCountedElsewhere;
  }

  /// For a request to which only the limit of its token applies.
  public static Charge exempt() {
    return new Charge(null, false, false);
  }

  /// For a request to which the [RequestLimit] applies too.
  ///
  /// @param name that of its route or method
  public static Charge limited(String name, boolean isWrite) {
    return new Charge(name, isWrite, false);
  }

  /// For a step of a request that has another envelope. It is not counted as a further request of
  /// the caller, and uses nothing of the limit of its token.
  public Charge countedElsewhere() {
    return new Charge(limitName, isWrite, true);
  }

  boolean isCountedElsewhere() {
    return isCountedElsewhere;
  }

  /// @throws ApiException if the request exceeds the limit of the server
  void limit(CallerMeter meter, ReplicaStatus replica, CallerId address) {
    String name = limitName;
    if (name != null) {
      limitName = null;
      Kind kind = !isWrite ? Kind.READ : replica.leads() ? Kind.LEADER_WRITE : Kind.WRITE;
      meter.requests().admit(kind, name, address.name());
    }
  }

  /// @throws ApiException if the caller exceeds the limit of its token
  void admit(CallerMeter meter, Operation operation, Context context) {
    if (isCountedElsewhere) {
      counters = meter.load().of(context.caller().id());
    } else if (counters == null) {
      counters = count(meter, context.caller().id(), !operation.isQuery());
      if (!operation.isEssential(context)) {
        meter.limiter().admit(context.caller());
      } else if (operation instanceof Action<?> action && action.isOneWrite()) {
        meter.limiter().admitEssentialWrite(context.caller());
      }
    }
  }

  /// Counts a failure if it is a refusal. One before [#admit] also counts as a request.
  void failed(CallerMeter meter, CallerId caller, Throwable failure) {
    if (CallerLoad.isRefusal(failure)) {
      if (counters == null) {
        counters = count(meter, caller, isWrite);
      }
      counters.countRefusal();
    }
  }

  /// Those of the caller, after [#admit].
  CallerLoad.Counters counters() {
    return Objects.requireNonNull(counters);
  }

  private static CallerLoad.Counters count(CallerMeter meter, CallerId caller, boolean isWrite) {
    CallerLoad.Counters counters = meter.load().of(caller);
    counters.countRequest(isWrite);
    return counters;
  }
}
