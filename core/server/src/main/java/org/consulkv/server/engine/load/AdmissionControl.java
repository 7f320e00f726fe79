package org.consulkv.server.engine.load;

import java.time.Duration;
import java.util.function.IntFunction;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.OverloadException;

/// The classes of requests that a server executes, each with its own bound, so that a flood of one
/// does not starve the others (ADR 0900).
///
/// Threading: thread-safe.
///
/// @param writes held until the command is applied
/// @param reads held from after the read barrier until the event loop has finished its round
/// @param longReads held until a read that is too long for an event loop has its result
/// @param priorityWrites the writes with priority whose commands are not applied yet
public record AdmissionControl(
    AdmissionQueue writes, AdmissionQueue reads, AdmissionQueue longReads, Account priorityWrites) {
  /// Long enough for full batches in the log, and far below the timeouts of callers.
  public static final Duration TARGET = Duration.ofMillis(200);

  /// Writes share the syncs and messages of the log, so fewer would be no faster.
  private static final int MIN_WRITES = 48;

  private static final int MIN_READS = 8;

  /// About a second of the log's work.
  private static final int MAX_PRIORITY_WRITES = 8192;

  /// Whether reads are overloaded, and this caller has several running. Its costly ones must then
  /// leave the event loops, where they would delay everybody's renewals.
  public boolean floodsReads(CallerId caller) {
    return (reads.isOverloaded() || longReads.isOverloaded())
        && reads.permitsOf(caller) + longReads.permitsOf(caller) > 2;
  }

  /// @param waiting counts the requests in the queues
  public static AdmissionControl of(Account waiting, Clock clock, Timers timers) {
    IntFunction<AdmissionQueue> withAtLeast =
        min ->
            new AdmissionQueue(
                new AdmissionQueue.Tuning(TARGET, min),
                waiting,
                OverloadException.REFUSAL,
                clock,
                timers);
    return new AdmissionControl(
        withAtLeast.apply(MIN_WRITES),
        withAtLeast.apply(MIN_READS),
        withAtLeast.apply(2 * WorkerThreads.FOR_REQUESTS + 2),
        Account.ofSlots(MAX_PRIORITY_WRITES));
  }
}
