package org.consulkv.server.engine.capacity;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.base.collection.HashTables;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Command;
import org.consulkv.state.StateView;
import org.jspecify.annotations.Nullable;

/// Refuses commands for which this server or another voter has no memory. This must happen before
/// they are written to the log, because every server has to apply what is in the log.
///
/// All servers store the same rows, so the smallest capacity decides.
///
/// Threading: thread-safe. Far from the limit, a command costs three volatile reads.
public final class MemoryGuard {
  /// The capacity is measured again after the state has grown by this fraction of it.
  private static final int STEPS = 32;

  /// This fraction of the capacity is reserved for [MemoryDemand#UPKEEP].
  private static final int RESERVE = 16;

  /// Smaller commands are not counted while they are pending; the log limits their number.
  private static final int SMALL_BYTES = 1024;

  private final String name;
  private final StoreCapacity own;

  /// The memory of the commands that were admitted and are not applied yet.
  private final AtomicLong pendingBytes = new AtomicLong();

  /// The failures that were admitted beyond all limits since the state was within its capacity.
  private final AtomicLong failureBytes = new AtomicLong();

  private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();

  private volatile Map<String, Long> others = Map.of();

  /// While the state is smaller than this, no command is checked.
  private volatile long uncheckedBytes;

  /// @param name this server's node name
  public MemoryGuard(String name, StoreCapacity own) {
    this.name = name;
    this.own = own;
  }

  /// This server's capacity.
  public StoreCapacity capacity() {
    return own;
  }

  /// Sets the capacities of the other voters.
  ///
  /// @param capacities bytes by node name
  public void others(Map<String, Long> capacities) {
    others = HashTables.copyOf(capacities);
    uncheckedBytes = 0;
  }

  /// Checks a command before it is proposed.
  ///
  /// @param bytes the memory that it adds to the state
  /// @throws ApiException if a server does not have enough memory
  public void admit(Command command, long bytes, StateView state) {
    if (own.used() + pendingBytes.get() + bytes < uncheckedBytes) {
      return;
    }
    MemoryDemand demand = MemoryDemand.of(command);
    if (demand != MemoryDemand.NONE && !AlertWrites.isOfWatch(command, bytes, state)) {
      if (AlertWrites.isResult(command, state)) {
        demand = AlertWrites.isFailure(command, state) ? MemoryDemand.FAILURE : MemoryDemand.RESULT;
      }
      admit(demand, bytes);
    }
  }

  /// Returns why a write was refused since the last call. One that was too large for a store with
  /// much room does not count.
  public Optional<String> takeRefusal() {
    return Optional.ofNullable(refusal.getAndSet(null));
  }

  /// Whether the state is well below the size at which writes are refused.
  public boolean hasRoom() {
    long capacity = others.values().stream().reduce(own.known(), Math::min);
    return hasRoom(own.used(), capacity);
  }

  private static boolean hasRoom(long used, long capacity) {
    return used < capacity - 2 * (capacity / RESERVE);
  }

  /// Checks that there is room for a restore that needs so much memory beside the present state.
  ///
  /// @throws ApiException if a server does not have enough memory
  public void admitRestore(long bytes) {
    admit(MemoryDemand.RESTORE, bytes);
  }

  /// Counts an admitted command until it has its outcome, so that concurrent ones are not all
  /// admitted against the same free memory.
  public void reserve(long bytes, CompletableFuture<?> outcome) {
    if (bytes > SMALL_BYTES) {
      pendingBytes.addAndGet(bytes);
      var _ = outcome.whenComplete((_, _) -> pendingBytes.addAndGet(-bytes));
    }
  }

  private boolean takeAllowance(long bytes, long allowance) {
    long before = failureBytes.getAndUpdate(it -> it + bytes <= allowance ? it + bytes : it);
    return before + bytes <= allowance;
  }

  private void admit(MemoryDemand demand, long bytes) {
    String smallest = name;
    long capacity = own.measure(pendingBytes.get() + bytes);
    for (Map.Entry<String, Long> other : others.entrySet()) {
      if (other.getValue() < capacity) {
        capacity = other.getValue();
        smallest = other.getKey();
      }
    }
    long used = own.used();
    long forData = capacity - capacity / RESERVE;
    long usable =
        switch (demand) {
          case DATA -> forData;
          case UPKEEP -> capacity;
          // In a cluster, the capacity leaves half as much free for a second state.
          case RESTORE -> others.isEmpty() ? capacity : capacity + capacity / 2;
          case RESULT, FAILURE, NONE -> capacity + capacity / RESERVE;
        };
    uncheckedBytes = Math.min(forData, used + capacity / STEPS);
    if (used < capacity) {
      failureBytes.set(0);
    }
    if (used + pendingBytes.get() + bytes > usable
        && !(demand == MemoryDemand.FAILURE && takeAllowance(bytes, capacity / RESERVE / 2))) {
      if (!hasRoom(used, capacity)) {
        refusal.set(
            "writes are refused, because the memory of server "
                + smallest
                + " holds "
                + (used >> 20)
                + " MB of data; delete data, or give the servers a larger heap (-Xmx)");
      }
      throw new ApiException(
          ErrorKind.STORAGE,
          "the memory of server "
              + smallest
              + " is nearly full, nothing was changed: "
              + (used >> 20)
              + " MB of data are stored and there is room for "
              + (usable >> 20)
              + " MB; delete data, or give the servers a larger heap (-Xmx)");
    }
  }
}
