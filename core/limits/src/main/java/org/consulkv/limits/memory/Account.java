package org.consulkv.limits.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.consulkv.limits.caller.CallerId;
import org.jspecify.annotations.Nullable;

/// Counts the bytes of one share of the heap, or [slots][#ofSlots], by caller.
///
/// A caller may hold at most seven times what it leaves free (the dynamic threshold of Choudhury
/// and Hahne). One caller alone therefore gets seven eighths, and as the account fills, callers are
/// refused in the order of what they hold. A sixteenth is reserved for [CallerId#SYSTEM].
///
/// An empty account grants any one reservation, so that the largest legal request works on a small
/// heap. Its protocol limits its size.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class Account {
  private static final int HELD_PER_FREE = 7;
  private static final int RESERVE_PART = 16;

  /// The memory of an entry of `callers`. It counts as used, which bounds their number.
  private static final int CALLER_BYTES = 128;

  private final LongSupplier limit;
  private final boolean countsSlots;
  private final Map<CallerId, Holding> callers = new HashMap<>();
  private @Nullable CallerId lastEmpty;
  private long systemBytes;
  private volatile long usedBytes;

  private static final class Holding {
    long bytes;
  }

  public Account(long limitBytes) {
    this(() -> limitBytes);
  }

  /// @param limitBytes read at each reservation, with the monitor held; must not block
  public Account(LongSupplier limitBytes) {
    this(limitBytes, false);
  }

  private Account(LongSupplier limit, boolean countsSlots) {
    this.limit = limit;
    this.countsSlots = countsSlots;
  }

  /// Returns an account whose unit is a slot instead of a byte, for work that is refused instead of
  /// queued. It has no reserve: [CallerId#SYSTEM] is a caller like any other.
  public static Account ofSlots(long slots) {
    return ofSlots(() -> slots);
  }

  /// @param slots read at each reservation, with the monitor held; must not block
  public static Account ofSlots(LongSupplier slots) {
    return new Account(slots, true);
  }

  /// Counts the bytes until [#release], if the caller may have them.
  ///
  /// @return false if it may not; nothing is counted then
  public synchronized boolean tryReserve(CallerId caller, long bytes) {
    boolean granted = usedBytes == 0 || fits(caller, bytes);
    if (granted) {
      add(caller, bytes);
    }
    return granted;
  }

  private boolean fits(CallerId caller, long bytes) {
    long limitBytes = limitBytes();
    long reserveBytes = limitBytes / RESERVE_PART;
    long freeBytes = limitBytes - usedBytes - bytes;
    if (!countsSlots) {
      if (caller.kind() == CallerId.Kind.SYSTEM) {
        return freeBytes >= 0 || systemBytes + bytes <= reserveBytes;
      }
      freeBytes -= Math.max(0, reserveBytes - systemBytes) + (long) callers.size() * CALLER_BYTES;
    }
    return freeBytes >= 0 && (usedBytes(caller) + bytes) / HELD_PER_FREE <= freeBytes;
  }

  /// Counts memory that cannot be refused, even beyond the limit. The owner of the account must
  /// then free some, as by closing a connection of the [#heaviest] caller.
  public synchronized void add(CallerId caller, long bytes) {
    if (bytes == 0) {
      return;
    }
    if (usedBytes(caller) + bytes < 0) {
      throw new IllegalStateException(caller + " releases more than it holds: " + -bytes);
    }
    usedBytes += bytes;
    if (caller.kind() == CallerId.Kind.SYSTEM) {
      systemBytes += bytes;
      return;
    }
    Holding holding = callers.computeIfAbsent(caller, _ -> new Holding());
    holding.bytes += bytes;
    if (holding.bytes == 0) {
      forget(caller);
    }
  }

  /// An account of slots keeps the last empty entry, so that a caller who takes and returns one
  /// slot again and again allocates nothing.
  private void forget(CallerId caller) {
    if (!countsSlots) {
      callers.remove(caller);
    } else if (!caller.equals(lastEmpty)) {
      if (lastEmpty != null && usedBytes(lastEmpty) == 0) {
        callers.remove(lastEmpty);
      }
      lastEmpty = caller;
    }
  }

  /// Returns bytes that were counted for the same caller.
  public void release(CallerId caller, long bytes) {
    add(caller, -bytes);
  }

  public long limitBytes() {
    return limit.getAsLong();
  }

  public long usedBytes() {
    return usedBytes;
  }

  public synchronized long usedBytes(CallerId caller) {
    if (caller.kind() == CallerId.Kind.SYSTEM) {
      return systemBytes;
    }
    Holding holding = callers.get(caller);
    return holding == null ? 0 : holding.bytes;
  }

  public boolean isExceeded() {
    return usedBytes > limitBytes();
  }

  /// Returns the caller that holds most, other than [CallerId#SYSTEM]. Visits all callers.
  public synchronized Optional<CallerId> heaviest() {
    return callers.entrySet().stream()
        .filter(entry -> entry.getValue().bytes > 0)
        .max((one, other) -> Long.compare(one.getValue().bytes, other.getValue().bytes))
        .map(Map.Entry::getKey);
  }
}
