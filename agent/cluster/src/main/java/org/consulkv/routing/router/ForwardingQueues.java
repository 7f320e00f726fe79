package org.consulkv.routing.router;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.load.AdmissionControl;
import org.jspecify.annotations.Nullable;

/// Admits the ordinary requests that this agent forwards within its datacenter (ADR 0900). It sends
/// only as many at a time as the servers answer soon and do not refuse. The rest of an overload is
/// refused here, and costs the servers nothing.
///
/// Threading: thread-safe.
public record ForwardingQueues(AdmissionQueue writes, AdmissionQueue reads) {
  /// A call includes the wait in the server's own queue.
  private static final AdmissionQueue.Tuning TUNING =
      new AdmissionQueue.Tuning(Durations.multiply(AdmissionControl.TARGET, 2), 16);

  static ForwardingQueues of(Account waiting, Clock clock, Timers timers) {
    return new ForwardingQueues(
        new AdmissionQueue(TUNING, waiting, OverloadException.REFUSAL, clock, timers),
        new AdmissionQueue(TUNING, waiting, OverloadException.REFUSAL, clock, timers));
  }

  /// Returns null for a call whose time says nothing about the load of this datacenter.
  public @Nullable AdmissionQueue queueFor(Destination destination, RoutedCall call) {
    if (destination instanceof Destination.Datacenter
        || call.has(Trait.BLOCKS)
        || call.has(Trait.INDIRECT)) {
      return null;
    }
    return call.has(Trait.QUERY) ? reads : writes;
  }

  public static void releaseAfter(CompletableFuture<Answer> call, Permit permit) {
    AsyncErrors.whenDone(
        call,
        (answer, failure) -> {
          if (failure != null) {
            permit.release(Ending.UNMEASURED);
          } else {
            permit.release(answer.isOverload() ? Ending.REFUSED : Ending.SERVED);
          }
        });
  }
}
