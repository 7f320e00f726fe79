package org.consulkv.simulator.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.lock.LockSettings;
import org.consulkv.protocol.lock.Mutex;
import org.consulkv.protocol.lock.Permit;
import org.consulkv.simulator.client.SimulatedTransport;

/// Our own locks and semaphores, as the Java client drives them. Some holders stall, as a paused
/// process does, and then still ask whether they hold the lock. The rules:
///
/// - Never do more holders trust a lock than it has slots, also without a lock delay.
/// - A fence is above those of all holders before its attempt, also across restores, and no two are
///   equal.
///
/// A restore ends sessions at any time, so the contenders then move to other keys.
///
/// Threading: confined to the simulation's thread.
final class LockHolders {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofMillis(250);

  private final Map<String, Lock> locks = new HashMap<>();
  private final TreeSet<Long> fences = new TreeSet<>(List.of(0L));

  /// Threading: as its owner.
  private static final class Lock {
    final List<Contender> holders = new ArrayList<>();
  }

  /// Competes for a lock once.
  void round(Caller caller, int slots) {
    long restoreIndex = caller.cluster().restoreIndex();
    String key = "lock/client-" + restoreIndex;
    Lock lock = locks.computeIfAbsent(key, _ -> new Lock());
    Contender contender = contender(caller, key, slots);
    long[] earlier = {0};
    try {
      Contender.Attempt attempt =
          contender.acquire(
              caller.random().between(Duration.ofMillis(1), Duration.ofSeconds(15)),
              limit -> {
                earlier[0] = fences.last();
                return contender.renewAndAttempt(limit);
              });
      if (attempt.isHeld() && caller.cluster().restoreIndex() == restoreIndex) {
        long fence = attempt.fence();
        caller
            .world()
            .check(
                fence > earlier[0] && fences.add(fence),
                "the fence %d of %s follows %d, or was given twice",
                fence,
                key,
                earlier[0]);
        lock.holders.add(contender);
        caller.world().reached(Locks.Situation.CLIENT_ACQUIRED);
        long trusting = lock.holders.stream().filter(Contender::isHeld).count();
        caller
            .world()
            .check(
                trusting <= slots, "%d holders trust %s, which has %d slots", trusting, key, slots);
        if (lock.holders.size() > slots) {
          caller.world().reached(Locks.Situation.HOLDER_REPLACED);
        }
        hold(caller, contender);
      }
    } catch (ClientError _) {
      caller.world().reached(Locks.Situation.CONTENDER_FAILED);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts a contender", e);
    }
    lock.holders.remove(contender);
    end(caller, contender);
  }

  private static Contender contender(Caller caller, String key, int slots) {
    var agent = caller.random().pick(caller.cluster().nodes());
    var transport = new SimulatedTransport(caller, () -> agent).withTimeout(TIMEOUT);
    var kv = new LockRequests(transport, Request::sendExpecting);
    Duration delay = Duration.ofSeconds(caller.random().between(0, 1));
    var settings =
        new LockSettings("client", TTL, delay, true, null, "locks", List.of(), "", false);
    return slots == 1 ? new Mutex(kv, kv, settings, key) : new Permit(kv, kv, settings, key, slots);
  }

  private static void hold(Caller caller, Contender contender) throws InterruptedException {
    for (int steps = caller.random().between(0, 2); steps > 0 && contender.isHeld(); steps--) {
      if (caller.random().chance(0.5)) {
        caller.sleep(caller.random().between(Duration.ofSeconds(20), Duration.ofSeconds(45)));
      }
      try {
        contender.keep();
      } catch (ClientError _) {
        caller.sleep(RETRY);
      }
    }
  }

  private static void end(Caller caller, Contender contender) {
    try {
      if (!contender.session().id().isEmpty()) {
        contender.release();
        contender.session().destroy();
      }
    } catch (ClientError _) {
      caller.world().reached(Locks.Situation.CONTENDER_FAILED); // its session expires
    }
  }
}
