package org.consulkv.simulator.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.lock.LockSettings;
import org.consulkv.protocol.lock.Mutex;
import org.consulkv.protocol.lock.SpareSessions;
import org.consulkv.simulator.client.SimulatedClock;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.World;
import org.jspecify.annotations.Nullable;

/// Our client in the queue of one lock, beside clients with Consul's protocol. Their clocks run up
/// to 4 % fast or slow. Holders stall or crash, and in some seeds an operator deletes the lock or
/// destroys its session. The rules:
///
/// - Nobody gets the lock while a self-fencing holder may still work: until its trust ends, and for
///   its stop time. An ordinary holder has that protection only against crashes.
/// - Fencing tokens rise, also across restores.
///
/// After the faults, when no election changes the queue:
///
/// - Waiters get the lock in the order of their arrival, although they renew and ask again.
/// - A waiter that is gone keeps the lock for no longer than its session's lifetime.
/// - A client with Consul's protocol gets a lock that others pass on without a pause.
public final class FairLocks implements Workload {
  private static final String KEY = "fair/lock";
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);
  private static final Duration ORDINARY_TTL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MAX_EXPIRY = Duration.ofSeconds(60).plus(ExpiryGuard.MAX_EXTENSION);

  private final List<Hold> holds = new ArrayList<>();
  private boolean hasBreaker;
  private long highestFence;

  enum Situation {
    FAIR_ACQUIRED,
    PLAIN_ACQUIRED,
    /// The lock was granted after a holder had crashed or stalled.
    FAIR_HOLDER_REPLACED,
    FAIR_LOCK_BROKEN,
    FAIR_CONTENDER_FAILED
  }

  /// A holder that has not reported its end.
  private static final class Hold {
    final long fence;
    final boolean isFair;
    final long restoreIndex;

    /// The time of the [World] until which it may work.
    long busyNanos;

    Hold(long fence, boolean isFair, long restoreIndex) {
      this.fence = fence;
      this.isFair = isFair;
      this.restoreIndex = restoreIndex;
    }
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return """
    key_prefix "fair/" { policy = "write" }
    session "fair" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    operator.require(
        Request.put("/v1/catalog/register", "{\"Node\": \"fair\", \"Address\": \"10.1.0.3\"}"));
    Map<String, Client> clients = new HashMap<>();
    callers.repeat(
        "queuer",
        operator.random().between(2, 4),
        caller -> compete(clients.computeIfAbsent(caller.name(), _ -> Client.fair(caller))));
    callers.repeat(
        "plain", operator.random().between(0, 1), caller -> compete(Client.ordinary(caller)));
    hasBreaker = operator.random().chance(0.5);
    callers.repeat("breaker", hasBreaker ? 1 : 0, FairLocks::breakLock);
  }

  /// A program with a clock of its own.
  private record Client(Caller caller, double rate, LockSettings settings, SpareSessions spares) {
    static Client fair(Caller caller) {
      return of(
          caller,
          Duration.ofSeconds(caller.random().between(2, 6)),
          Duration.ofSeconds(caller.random().between(0, 1)));
    }

    static Client ordinary(Caller caller) {
      return of(caller, ORDINARY_TTL, null);
    }

    static Client of(Caller caller, Duration ttl, @Nullable Duration stopTime) {
      double rate = 0.96 + 0.08 * caller.random().fraction();
      return new Client(
          caller,
          rate,
          new LockSettings(
              "fair", ttl, Duration.ZERO, true, stopTime, "fair", List.of(), "", false),
          new SpareSessions(new SimulatedClock(caller.process())));
    }

    Mutex contender() {
      var requests =
          new LockRequests(
              new SimulatedTransport(
                      caller, () -> caller.random().pick(caller.cluster().nodes()), TIMEOUT)
                  .withClockRate(rate),
              org.consulkv.protocol.http.Request::sendExpecting);
      return new Mutex(requests, requests, settings, KEY, spares);
    }

    /// The latest time of the [World] at which a holder that trusts its lock now has stopped.
    long busyNanos(Contender holder) {
      Duration stopTime = Objects.requireNonNullElse(settings.stopTime(), Duration.ZERO);
      return caller.world().nowNanos()
          + (long) (holder.limit(MAX_EXPIRY).plus(stopTime).toNanos() / rate);
    }
  }

  private static Contender.Attempt acquire(Contender contender, Duration limit) {
    try {
      return contender.acquire(limit, contender::renewAndAttempt);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts a contender", e);
    }
  }

  private void compete(Client client) {
    Caller caller = client.caller();
    Mutex contender = client.contender();
    long restoreIndex = caller.cluster().restoreIndex();
    long earlier = highestFence;
    try {
      Contender.Attempt attempt =
          acquire(contender, caller.random().between(Duration.ofMillis(1), Duration.ofSeconds(15)));
      if (attempt.isHeld() && contender.isHeld()) {
        // A restore may revive a session with its lock and its token.
        caller
            .world()
            .check(
                attempt.fence() > earlier || caller.cluster().restoreIndex() != restoreIndex,
                "the fencing token %d follows %d",
                attempt.fence(),
                earlier);
        var hold = new Hold(attempt.fence(), contender.session().isFair(), restoreIndex);
        hold.busyNanos = client.busyNanos(contender);
        begin(caller, hold);
        if (!work(client, contender, hold)) {
          return;
        }
        holds.remove(hold);
      }
      if (!contender.session().id().isEmpty()) {
        contender.release();
        client.spares().replace(contender.session());
      }
    } catch (ClientError _) {
      caller.world().reached(Situation.FAIR_CONTENDER_FAILED); // its session expires
    }
  }

  private void begin(Caller caller, Hold hold) {
    World world = caller.world();
    world.reached(hold.isFair ? Situation.FAIR_ACQUIRED : Situation.PLAIN_ACQUIRED);
    if (holds.removeIf(it -> it.busyNanos < world.nowNanos())) {
      world.reached(Situation.FAIR_HOLDER_REPLACED);
    }
    for (Hold other : holds) {
      Hold first = other.fence < hold.fence ? other : hold; // a response may be late
      world.check(
          !first.isFair && (hasBreaker || first.restoreIndex != caller.cluster().restoreIndex()),
          "the holders with the tokens %d and %d both trust the lock",
          other.fence,
          hold.fence);
    }
    holds.add(hold);
    highestFence = Math.max(highestFence, hold.fence);
  }

  /// Returns false if the holder crashes.
  private static boolean work(Client client, Contender contender, Hold hold) {
    Caller caller = client.caller();
    for (int steps = caller.random().between(0, 2); steps > 0 && contender.isHeld(); steps--) {
      if (caller.random().chance(0.4)) {
        caller.sleep(caller.random().between(SECOND, Duration.ofSeconds(10)));
      }
      try {
        if (contender.keep()) {
          hold.busyNanos = client.busyNanos(contender);
        }
      } catch (ClientError _) {
        caller.sleep(Duration.ofMillis(250));
      } catch (InterruptedException e) {
        throw new IllegalStateException("nothing interrupts a holder", e);
      }
    }
    return caller.random().chance(0.85);
  }

  private static void breakLock(Caller caller) {
    caller.sleep(caller.random().between(SECOND, Duration.ofSeconds(8)));
    Reply read = caller.send(Request.get("/v1/kv/" + KEY));
    String session = read.isOk() ? read.json().path(0).path("Session").asString("") : "";
    if (!session.isEmpty()) {
      Request breaking =
          caller
              .random()
              .pick(
                  List.of(
                      Request.delete("/v1/kv/" + KEY),
                      Request.delete("/v1/kv/fair/?recurse"),
                      Request.put("/v1/kv/" + KEY + "?release=" + session, ""),
                      Request.put("/v1/session/destroy/" + session, "")));
      if (caller.send(breaking).isOk()) {
        caller.world().reached(Situation.FAIR_LOCK_BROKEN);
      }
    }
  }

  @Override
  public void judge(Caller operator) {
    judgeOrder(operator);
    judgeGoneWaiter(operator);
    judgePlainCaller(operator);
  }

  private static Mutex take(Client client, Duration limit, String who) {
    Mutex contender = client.contender();
    client
        .caller()
        .world()
        .check(acquire(contender, limit).isHeld(), "%s got no lock within %s", who, limit);
    return contender;
  }

  private static Mutex takeForLong(Caller operator) {
    return take(
        Client.of(operator, Duration.ofMinutes(5), Duration.ZERO), MAX_EXPIRY, "the operator");
  }

  private static void judgeOrder(Caller operator) {
    Mutex holder = takeForLong(operator);
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int position = i;
      operator
          .process()
          .spawn(() -> {
            Mutex waiter =
                take(Client.of(operator, ORDINARY_TTL, Duration.ZERO), MAX_EXPIRY, "a waiter");
            order.add(position);
            waiter.session().destroy();
          });
      operator.sleep(SECOND);
    }
    operator.sleep(operator.random().between(SECOND, ORDINARY_TTL));
    holder.session().destroy();
    operator.await(
        "three turns",
        TIMEOUT,
        () -> order.size() == 3 ? Optional.empty() : Optional.of("only " + order));
    operator.world().check(order.equals(List.of(0, 1, 2)), "the turns had the order %s", order);
  }

  /// The waiter's request stays parked, as if its machine had vanished.
  private static void judgeGoneWaiter(Caller operator) {
    Mutex holder = takeForLong(operator);
    Mutex gone = Client.of(operator, SHORT_TTL, Duration.ZERO).contender();
    gone.session().open();
    Request queue =
        Request.put("/v1/kv/" + KEY + "?queue&wait=1m&acquire=" + gone.session().id(), "");
    try (HttpCall _ = operator.open(operator.agent(), queue)) {
      operator.sleep(SECOND);
      holder.session().destroy();
      take(
              Client.of(operator, ORDINARY_TTL, Duration.ZERO),
              SHORT_TTL.plus(SECOND),
              "the successor of a waiter that is gone")
          .session()
          .destroy();
    }
  }

  private static void judgePlainCaller(Caller operator) {
    var plainHasEnded = new CompletableFuture<Boolean>();
    List<Client> running = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Client client = Client.of(operator, ORDINARY_TTL, Duration.ZERO);
      running.add(client);
      operator
          .process()
          .spawn(() -> {
            while (!plainHasEnded.isDone()) {
              Mutex turn = take(client, TIMEOUT, "a waiter beside a plain caller");
              operator.sleep(Duration.ofMillis(300));
              client.spares().replace(turn.session());
            }
            client.spares().close();
            running.remove(client);
          });
    }
    operator.sleep(SECOND);
    Mutex plain = take(Client.ordinary(operator), Duration.ofSeconds(30), "a plain caller");
    plainHasEnded.complete(true);
    plain.release();
    plain.session().destroy();
    operator.await(
        "the last turns",
        TIMEOUT,
        () -> running.isEmpty() ? Optional.empty() : Optional.of(running.size() + " wait"));
  }
}
