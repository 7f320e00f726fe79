package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.text.Excerpts;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyHealth;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;

/// Logs the keys that start and stop failing, on the leader. No agent can do that for heartbeats,
/// for named checks, or for keys that its token may not read.
///
/// After a change of health, a pass visits the keys that have checks, in small steps.
///
/// Threading: [#start] and [#stop] are called one at a time; steps are guarded by its own lock.
final class KeyHealthLog {
  private static final int STEP_KEYS = 500;
  private static final Duration STEP_PAUSE = Duration.ofMillis(25);
  private static final Duration PASS_PAUSE = Duration.ofSeconds(1);
  private static final int LINES_PER_PASS = 100;
  private static final int MAX_FAILING_KEYS = 10_000;
  private static final int KEY_CHARS = 256;

  private final Supplier<Snapshot> state;
  private final PeriodicTask task;
  private final Logger log;
  private Pass pass = new Pass(Map.of());

  KeyHealthLog(Supplier<Snapshot> state, Timers timers, Logger log) {
    this.log = log;
    this.state = state;
    task =
        new PeriodicTask(
            "key_health_log",
            timers,
            Backoff.EVERY_SECOND,
            round -> CompletableFuture.completedFuture(step(round)));
  }

  /// The name of a key in the log.
  static String nameOf(Key key) {
    return Excerpts.ends(key.text(), KEY_CHARS);
  }

  /// Starts when this server becomes the leader.
  void start() {
    task.start();
  }

  void stop() {
    task.stop();
  }

  private synchronized Duration step(PeriodicTask.Round round) {
    if (!round.followsSuccess()) {
      pass = new Pass(Map.of());
    }
    if (!pass.complete) {
      pass.advance(state.get());
      if (pass.hasKeys()) {
        return pass.complete ? PASS_PAUSE : STEP_PAUSE;
      }
    }
    round.onEnd(pass.watches.onChange(round::endPause)::cancel);
    pass = new Pass(pass.failing);
    return PeriodicTask.UNTIL_WOKEN;
  }

  /// One visit of all keys with checks. It keeps no snapshot between its steps.
  ///
  /// Threading: guarded by the lock of its owner.
  private final class Pass {
    private final Map<Key, String> failingBefore;
    private final Map<Key, String> failing = new HashMap<>();
    private final WatchSet watches = new WatchSet();
    private Key last = Key.of("");
    private int changes;
    private boolean complete;

    Pass(Map<Key, String> failingBefore) {
      this.failingBefore = failingBefore;
    }

    boolean hasKeys() {
      return !last.encoded().isEmpty();
    }

    void advance(Snapshot snapshot) {
      if (!hasKeys() && snapshot.everything(BindingTables.ID, watches).next() != null) {
        KeyHealthReader.watchAll(snapshot, watches);
      }
      TreeScan<BoundKey> rows = snapshot.everything(BindingTables.ID, WatchSet.NONE);
      rows.skipTo(last.successor().encoded());
      KeyHealthReader reader = KeyHealthReader.of(snapshot, WatchSet.NONE);
      for (int left = STEP_KEYS; left > 0; left--) {
        BoundKey bound = rows.next();
        if (bound == null) {
          end();
          return;
        }
        last = bound.key();
        visit(last, reader.health(bound));
      }
    }

    private void visit(Key key, KeyHealth health) {
      String before = failingBefore.getOrDefault(key, Check.PASSING);
      String status = awaitsFirstResult(health) ? before : health.status();
      if (!status.equals(Check.PASSING)) {
        if (failing.size() == MAX_FAILING_KEYS) {
          return;
        }
        failing.put(key, status);
      }
      if (status.equals(before) || ++changes > LINES_PER_PASS) {
        return;
      }
      String name = nameOf(key);
      if (health.isPassing()) {
        log.atInfo().addKeyValue("key", name).log("key is passing again");
      } else {
        log.atWarn().addKeyValue("key", name).addKeyValue("status", status).log("key is failing");
      }
    }

    private static boolean awaitsFirstResult(KeyHealth health) {
      return !health.isPassing()
          && health.checks().stream()
              .filter(check -> !check.status().equals(Check.PASSING))
              .allMatch(check -> check.role() == KeyHealth.Role.OWN && check.missing());
    }

    private void end() {
      complete = true;
      if (changes > LINES_PER_PASS) {
        log.atWarn()
            .addKeyValue("keys", changes - LINES_PER_PASS)
            .log("the health of more keys has changed; see consul kv health");
      }
    }
  }
}
