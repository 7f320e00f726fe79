package org.consulkv.limits.process;

import java.util.concurrent.Executor;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.Heap;
import org.consulkv.ports.SystemHeap;

/// The threads and the memory of an agent. Components get them through their constructors, like the
/// clock and the timers, so that a test can decide the order of all tasks.
///
/// @param blocking runs each task on a thread of its own, which may wait for files or futures
/// @param input counts the requests that are being received or parsed
/// @param expiry extends TTLs while the agent is paused or overloaded
public record ProcessResources(
    Executor blocking,
    Pools pools,
    MemoryPlan memory,
    MemoryBudget input,
    Heap heap,
    ExpiryGuard expiry) {
  /// Creates the threads for long computations.
  @FunctionalInterface
  public interface Pools {
    /// As [WorkerThreads#of].
    Executor of(String name, int threads);
  }

  /// Virtual threads, [WorkerThreads] and the heap of this JVM. No TTL is extended.
  public static ProcessResources system() {
    return new ProcessResources(
        Thread::startVirtualThread,
        WorkerThreads::of,
        MemoryPlan.PROCESS,
        MemoryBudget.INPUT,
        new SystemHeap(),
        ExpiryGuard.NONE);
  }

  public ProcessResources withExpiry(ExpiryGuard other) {
    return new ProcessResources(blocking, pools, memory, input, heap, other);
  }

  /// Returns new threads for one kind of long work of requests.
  public Executor requestWorkers(String name) {
    return pools.of(name, WorkerThreads.FOR_REQUESTS);
  }

  /// As [MemoryPlan#openRequests].
  public Account openRequests() {
    return memory.openRequests();
  }
}
