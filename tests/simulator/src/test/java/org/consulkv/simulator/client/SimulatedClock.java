package org.consulkv.simulator.client;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.simulator.machine.SimulatedProcess;

/// The virtual time and the coroutines of a process.
///
/// @param rate of its monotonic clock, relative to the true time
public record SimulatedClock(SimulatedProcess process, double rate) implements ClientClock {
  private static final long STEPS = 1L << 40;

  public SimulatedClock(SimulatedProcess process) {
    this(process, 1);
  }

  @Override
  public long nanos() {
    return process.nanos() + (long) ((rate - 1) * process.world().nowNanos());
  }

  @Override
  public Instant now() {
    return process.now();
  }

  @Override
  public double random() {
    return (double) process.random().below(STEPS) / STEPS;
  }

  @Override
  public String newId() {
    return Long.toHexString(process.random().below(STEPS));
  }

  @Override
  public boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
    var ended = new CompletableFuture<Boolean>();
    AsyncErrors.whenDone(event, (_, _) -> ended.complete(true));
    try {
      return process
          .completeOnTimeout(ended, false, limit.isNegative() ? Duration.ZERO : trueTime(limit))
          .get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a wait cannot fail", e);
    }
  }

  private Duration trueTime(Duration time) {
    return rate == 1 ? time : Duration.ofNanos((long) (time.toNanos() / rate));
  }

  @Override
  public Thread start(String name, Runnable task) {
    return process.start(task);
  }
}
