package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadResult;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Endpoint;

/// A client that runs blocking queries on a key or a prefix, and continues with the last index
/// after the node was restarted.
///
/// Threading: runs on its own virtual thread; [#seen] may be called by any thread.
public final class Watcher {
  // Longer than any test, so that a missed change is not hidden by the next query.
  private static final Duration WAIT = Duration.ofMinutes(10);

  private static final long RETRY_DELAY_NANOS = Duration.ofMillis(50).toNanos();

  private final Endpoint target;
  private final String what;
  private final String parameters;
  private final Observations observations;
  private final AtomicBoolean watching;
  private volatile Map<String, String> seen = Map.of();

  /// @param what a key, or a prefix if it ends in a slash
  public Watcher(Endpoint target, String what, Observations observations, AtomicBoolean watching) {
    this(target, what, "", observations, watching);
  }

  /// @param parameters further ones, such as `&passing`
  Watcher(
      Endpoint target,
      String what,
      String parameters,
      Observations observations,
      AtomicBoolean watching) {
    this.parameters = parameters;
    this.target = target;
    this.what = what;
    this.observations = observations;
    this.watching = watching;
  }

  public String what() {
    return what;
  }

  /// Starts the thread, which runs until `watching` is false and its query returns.
  public Thread start() {
    return Thread.ofVirtual().name("watch " + what).start(this::run);
  }

  /// The values by key in the last response.
  public Map<String, String> seen() {
    return seen;
  }

  private void run() {
    Kv kv = new Kv(target.client());
    long index = 0;
    while (watching.get()) {
      switch (kv.await(what, parameters, index, WAIT)) {
        case Outcome.Done<ReadResult>(ReadResult found) -> {
          if (found.index() < index) {
            observations.violation(
                "the index of %s went back from %d to %d", what, index, found.index());
          }
          index = found.index();
          observations.addAll(found);
          seen = values(found);
        }
        case Outcome.Never<ReadResult> _, Outcome.Unknown<ReadResult> _ -> {
          if (!target.awaitUp()) {
            return;
          }
          LockSupport.parkNanos(RETRY_DELAY_NANOS);
        }
      }
    }
  }

  /// The values by key.
  public static Map<String, String> values(ReadResult found) {
    var values = new TreeMap<String, String>();
    for (Entry entry : found.entries()) {
      values.put(entry.key(), entry.value());
    }
    return values;
  }
}
