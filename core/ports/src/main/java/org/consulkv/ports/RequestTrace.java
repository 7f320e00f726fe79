package org.consulkv.ports;

import java.util.HexFormat;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The ID of one request, and the time that it has spent in each [Phase] on this agent.
///
/// A request is always in exactly one phase, so the phases add up to its duration. The component
/// that takes a request over enters its own phase, which ends the previous one. These are the
/// exchange, the gateway, the engine of blocking queries and the log, so endpoints need no code.
///
/// Every request has a trace, so it must be cheap: a change of phase reads the clock once, and a
/// request whose phases are all short allocates nothing else. Times are those of the system's
/// clock, also in simulations, because they decide nothing but log lines.
///
/// Threading: thread-safe; guarded by its own lock, under which nothing else is called.
@SuppressWarnings("EnumOrdinal") // an array by phase is smaller than an EnumMap
public final class RequestTrace {
  /// For work that is not traced. It ignores all changes.
  public static final RequestTrace NONE = new RequestTrace(0, 0, Phase.WAIT, 0);

  /// A shorter stay in a phase counts only towards the duration of the request.
  private static final long MIN_NANOS = 100_000;

  private static final ScopedValue<RequestTrace> CURRENT = ScopedValue.newInstance();

  static {
    NONE.isFixed = true;
  }

  /// The names are keys in log lines; docs/guides/monitoring.md explains each.
  public enum Phase {
    RECEIVING,
    QUEUE,
    FORWARDING,
    READ_BARRIER,
    EXECUTION,
    DISK,
    REPLICATION,
    APPLY,
    /// Time that the client has asked for, such as the wait of a blocking query. It never makes a
    /// request slow.
    WAIT,
    SENDING
  }

  private final long idHigh;
  private final long idLow;
  private final long startNanos;
  private long sinceNanos;
  private long @Nullable [] spentNanos;
  private volatile Phase phase;
  private volatile boolean isFixed;
  private boolean hasEnded;

  /// @param idHigh with `idLow`, the 128 bits of the ID; both are 0 for a request without one
  /// @param startNanos from [#nowNanos]
  public RequestTrace(long idHigh, long idLow, Phase first, long startNanos) {
    this.idHigh = idHigh;
    this.idLow = idLow;
    this.startNanos = startNanos;
    sinceNanos = startNanos;
    phase = first;
  }

  /// Starts the trace of an agent's call, which has no ID.
  public static RequestTrace ofCall() {
    return new RequestTrace(0, 0, Phase.QUEUE, nowNanos());
  }

  public static long nowNanos() {
    return System.nanoTime();
  }

  /// The request for which this thread runs an action or proposes a command; otherwise [#NONE].
  public static RequestTrace current() {
    return CURRENT.orElse(NONE);
  }

  /// Wraps a step that may run later or on another thread, so that it keeps the [#current] trace.
  public static <T> Supplier<T> propagating(Supplier<T> step) {
    RequestTrace trace = current();
    return () -> trace.call(step);
  }

  /// Runs a step with this trace as the [#current] one.
  public <T> T call(Supplier<T> step) {
    return equals(current()) ? step.get() : ScopedValue.where(CURRENT, this).call(step::get);
  }

  public void enter(Phase next) {
    if (next != phase && !isFixed) {
      enter(next, nowNanos());
    }
  }

  /// Enters a phase that began earlier. Time that is attributed already stays where it is.
  public void enter(Phase next, long atNanos) {
    if (!isFixed) {
      synchronized (this) {
        if (!isFixed) {
          advance(atNanos);
          phase = next;
        }
      }
    }
  }

  /// Counts all further time as [Phase#WAIT], for a request that takes long by design.
  public synchronized void waitUntilEnd() {
    enter(Phase.WAIT);
    isFixed = true;
  }

  /// Stops the measurement. Returns false if it was stopped before.
  public synchronized boolean end() {
    if (hasEnded) {
      return false;
    }
    advance(nowNanos());
    hasEnded = true;
    isFixed = true;
    return true;
  }

  private void advance(long untilNanos) {
    long nanos = Math.max(0, untilNanos - sinceNanos);
    sinceNanos += nanos;
    if (nanos >= MIN_NANOS) {
      if (spentNanos == null) {
        spentNanos = new long[Phase.SENDING.ordinal() + 1];
      }
      spentNanos[phase.ordinal()] += nanos;
    }
  }

  /// The duration of a request that has [ended][#end].
  public synchronized long totalNanos() {
    return sinceNanos - startNanos;
  }

  public synchronized long nanosIn(Phase of) {
    return spentNanos == null ? 0 : spentNanos[of.ordinal()];
  }

  public long idHigh() {
    return idHigh;
  }

  public long idLow() {
    return idLow;
  }

  /// The ID as 32 hexadecimal digits; empty if there is none.
  public String id() {
    HexFormat hex = HexFormat.of();
    return (idHigh | idLow) == 0 ? "" : hex.toHexDigits(idHigh) + hex.toHexDigits(idLow);
  }
}
