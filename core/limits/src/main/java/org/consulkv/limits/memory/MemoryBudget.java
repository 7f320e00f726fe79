package org.consulkv.limits.memory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Limits the memory of messages that are being transferred: requests, frames and streams that have
/// not been received completely, or responses that have not been sent completely.
///
/// A size limit for each message is not enough, because many slow clients can each hold an almost
/// complete one. Refusing new messages would let those clients block all others. So when the
/// messages exceed the limit together, the slowest ones are closed until the rest fits.
///
/// The states of a [Transfer]:
///
/// - Incomplete: it reports its memory with [Transfer#progress], and may be closed. Up to
///   [#SMALL_BYTES] it is neither counted nor closed, so that small requests are always accepted;
///   their memory is limited by the number of connections.
/// - Complete, after [Transfer#complete] or a successful [Transfer#reserve(long)]: it is being
///   processed, so closing it would free nothing. It counts for its caller in an [Account], which
///   refuses further reservations instead.
/// - Closed, by the budget or by [Transfer#end]: it counts nothing, and cannot grow again.
///
/// Invariants:
///
/// - [#heldBytes] is the sum of the bytes of `transfers`, which holds exactly the counted messages.
/// - After each report of progress and each reservation, the total is within the limit, or all
///   counted messages are complete, or there is only one. A single message is not closed, so that
///   the largest legal one works on a small heap; its protocol limits its size.
/// - The budget closes a message at most once, and never a complete one.
///
/// Only those two calls raise the total, and both close messages in the same critical section. A
/// closed message stops counting at once, although its owner frees the memory a little later.
/// Otherwise one excess would close further messages in the meantime.
///
/// The slowest message is the one with the fewest recently transferred bytes for each byte of its
/// memory. Progress decays with a half-life of one second, so a client cannot keep much memory by
/// sending a byte now and then.
///
/// Threading: thread-safe. Messages are closed on the thread that exceeds the limit.
public final class MemoryBudget {
  public static final int SMALL_BYTES = RpcMethods.SHORT_REQUEST_BYTES;

  /// Input of all agents in this process, which share one heap.
  public static final MemoryBudget INPUT =
      new MemoryBudget(HeapShare.INPUT.bytes(), new SystemClock());

  /// Time after which a transferred byte counts half as progress.
  private static final double HALF_LIFE_NANOS = 1e9;

  private final long limitBytes;
  private final Clock clock;
  private final Set<Transfer> transfers = new HashSet<>();

  /// The memory of complete messages, by caller. They cannot be closed, so this account refuses
  /// reservations when it is full.
  private final Account received;

  private long incompleteBytes;

  public MemoryBudget(long limitBytes, Clock clock) {
    this.limitBytes = limitBytes;
    this.clock = clock;
    received = new Account(limitBytes);
  }

  /// Registers a message that holds no memory yet.
  ///
  /// @param close ends the transfer and frees its memory soon; called at most once, on any thread
  public Transfer begin(Runnable close) {
    return begin(CallerId.SYSTEM, close);
  }

  /// As [#begin(Runnable)], for a message whose caller is known.
  public Transfer begin(CallerId caller, Runnable close) {
    return new Transfer(caller, close);
  }

  /// Memory of all counted messages.
  public synchronized long heldBytes() {
    return incompleteBytes + received.usedBytes();
  }

  private List<Transfer> closeSlowest(long nowNanos) {
    List<Transfer> closed = new ArrayList<>();
    while (heldBytes() > limitBytes && transfers.size() > 1) {
      Transfer slowest = slowest(nowNanos);
      if (slowest == null) {
        break;
      }
      Invariant.check(!slowest.closed, "a closed message still counts");
      slowest.closed = true;
      slowest.hold(0);
      closed.add(slowest);
    }
    return closed;
  }

  private @Nullable Transfer slowest(long nowNanos) {
    Transfer slowest = null;
    for (Transfer transfer : transfers) {
      if (!transfer.complete && (slowest == null || transfer.isSlowerThan(slowest, nowNanos))) {
        slowest = transfer;
      }
    }
    return slowest;
  }

  /// A message that is being transferred.
  ///
  /// Threading: used by one thread at a time, but the budget can close it; guarded by the budget.
  public final class Transfer {
    private final Runnable close;
    private CallerId owner;
    private long bytes;
    private double recentBytes;
    private long sinceNanos;
    private boolean complete;
    private boolean closed;

    private Transfer(CallerId owner, Runnable close) {
      this.owner = owner;
      this.close = close;
    }

    /// Reports progress.
    ///
    /// @param movedBytes bytes that were transferred since the last call
    /// @param memoryBytes the message's current memory
    /// @return false if the message was closed and must not use more memory
    public boolean progress(long movedBytes, long memoryBytes) {
      List<Transfer> slow;
      boolean open;
      synchronized (MemoryBudget.this) {
        if (closed) {
          return false;
        }
        long nowNanos = clock.nanos();
        recentBytes = recentBytes(nowNanos) + movedBytes;
        sinceNanos = nowNanos;
        hold(memoryBytes <= SMALL_BYTES ? 0 : memoryBytes);
        slow = closeSlowest(nowNanos);
        open = !closed;
      }
      slow.forEach(transfer -> transfer.close.run());
      return open;
    }

    /// As [#reserve(CallerId, long)], for the caller that the message was begun with.
    public boolean reserve(long memoryBytes) {
      return reserve(owner, memoryBytes);
    }

    /// Sets the memory of a message that was received completely, if its caller may have that much
    /// of the [Account] of such messages. Closes incomplete messages to make room.
    ///
    /// @return false if it does not fit; the message then keeps its previous memory
    public boolean reserve(CallerId caller, long memoryBytes) {
      List<Transfer> slow;
      synchronized (MemoryBudget.this) {
        if (closed) {
          return false;
        }
        long before = bytes;
        hold(0);
        if (!received.tryReserve(caller, memoryBytes)) {
          hold(before);
          return false;
        }
        owner = caller;
        complete = true;
        track(memoryBytes);
        slow = closeSlowest(clock.nanos());
      }
      slow.forEach(transfer -> transfer.close.run());
      return true;
    }

    /// Marks the message as received completely. It still counts but is not closed any more.
    public void complete() {
      synchronized (MemoryBudget.this) {
        long before = bytes;
        hold(0);
        complete = true;
        hold(before);
      }
    }

    /// Removes the message after its memory was freed.
    public void end() {
      synchronized (MemoryBudget.this) {
        hold(0);
        closed = true;
      }
    }

    private void hold(long memoryBytes) {
      if (complete) {
        received.add(owner, memoryBytes - bytes);
      } else {
        incompleteBytes += memoryBytes - bytes;
        Invariant.check(incompleteBytes >= 0, "released more memory than was counted");
      }
      track(memoryBytes);
    }

    private void track(long memoryBytes) {
      bytes = memoryBytes;
      if (memoryBytes == 0) {
        transfers.remove(this);
      } else {
        transfers.add(this);
      }
    }

    private double recentBytes(long nowNanos) {
      return recentBytes * Math.pow(0.5, (nowNanos - sinceNanos) / HALF_LIFE_NANOS);
    }

    /// Compares the fraction of the memory that was transferred recently, so that a message that
    /// has just started is not considered slow. Of two equally slow messages, the larger one is
    /// slower.
    private boolean isSlowerThan(Transfer other, long nowNanos) {
      int order =
          Double.compare(recentBytes(nowNanos) / bytes, other.recentBytes(nowNanos) / other.bytes);
      return order < 0 || (order == 0 && bytes > other.bytes);
    }
  }
}
