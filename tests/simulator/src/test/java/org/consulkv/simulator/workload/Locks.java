package org.consulkv.simulator.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.testkit.linearizability.Operation;

/// Locks that several callers compete for. In each round a caller creates a session, tries to
/// acquire a lock, holds it for a while, and ends the session or lets it expire. The rules:
///
/// - The holder of a lock is a linearizable register.
/// - A session with a TTL frees its lock no earlier than one TTL after its last renewal was sent,
///   and it does so in the end. One that depends on a node's health may end at any time.
/// - No two holders have the same `LockIndex`, which programs use as a fencing token.
/// - Our own fencing tokens rise, also across restores, and stay below 2^53. Indexes fit into 32
///   bits.
/// - A request creates at most one session.
///
/// These callers stand for other people's programs. Our own client runs as [LockHolders].
public final class Locks implements Workload {
  private static final Duration TTL = Duration.ofSeconds(10);

  /// A session expires after twice its TTL, and a new leader starts that time again. The last
  /// faults may have extended it.
  private static final Duration MAX_EXPIRY = Duration.ofSeconds(30).plus(ExpiryGuard.MAX_EXTENSION);

  private final RegisterHistory.Keys locks = new RegisterHistory.Keys("lock/");
  private final List<Round> rounds = new ArrayList<>();
  private final Map<String, Integer> holdersBySession = new HashMap<>(Map.of("", Operation.ABSENT));
  private final Map<FencingToken, String> sessionsByToken = new HashMap<>();
  private long highestFence;

  private record FencingToken(String key, long lockIndex) {}

  enum Situation {
    CLIENT_ACQUIRED,

    /// Our client has acquired a lock while its former holder had not yet given it up.
    HOLDER_REPLACED,

    /// An error has ended an acquisition or a release of our client.
    CONTENDER_FAILED,

    LOCK_CONTENDED,

    /// The holder of a lock has found out that it has lost it.
    LOCK_LOST,

    /// A session was created although its caller got an error or no response.
    UNKNOWN_SESSION_CREATED
  }

  /// The reason for which a session may end without its caller.
  private enum Lifetime {
    UNLIMITED("\"Node\": \"locks\", \"NodeChecks\": []"),
    RENEWED("\"Node\": \"locks\", \"NodeChecks\": [], \"TTL\": \"" + TTL.toSeconds() + "s\""),

    /// The default: the session belongs to the agent's node.
    HEALTHY_NODE("\"Behavior\": \"release\"");

    private final String fields;

    Lifetime(String fields) {
      this.fields = fields;
    }
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return """
    key_prefix "lock/" { policy = "write" }
    session_prefix "" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    operator.require(
        Request.put("/v1/catalog/register", "{\"Node\": \"locks\", \"Address\": \"10.1.0.2\"}"));
    int count = operator.random().between(1, 3);
    callers.repeat(
        "locker",
        operator.random().between(2, 4),
        caller -> {
          rounds.add(new Round(caller, locks.pick(caller, count), rounds.size() + 1));
          rounds.getLast().run();
        });
    var holders = new LockHolders();
    int slots = operator.random().between(1, 2);
    callers.repeat("holder", slots + 2, caller -> holders.round(caller, slots));
  }

  /// One session, and its attempt to hold a lock.
  private final class Round {
    private final Caller caller;
    private final RegisterHistory lock;
    private final int holder;
    private final Lifetime lifetime;

    /// Empty unless its creation was acknowledged.
    private String session = "";

    private long renewedNanos;

    Round(Caller caller, RegisterHistory lock, int holder) {
      this.caller = caller;
      this.lock = lock;
      this.holder = holder;
      lifetime = caller.random().pick(List.of(Lifetime.values()));
    }

    void run() {
      renewedNanos = caller.world().nowNanos();
      Reply created =
          caller.send(
              Request.put(
                  "/v1/session/create",
                  "{\"Name\": \"%s\", \"LockDelay\": \"0s\", %s}"
                      .formatted(name(), lifetime.fields)));
      if (!created.isOk()) {
        return;
      }
      session = created.json().path("ID").asString();
      holdersBySession.put(session, holder);
      if (acquire()) {
        hold();
      } else if (read(caller, lock)
          .filter(it -> !it.session().isEmpty() && !it.session().equals(session))
          .isPresent()) {
        caller.world().reached(Situation.LOCK_CONTENDED);
      }
      end();
    }

    private boolean acquire() {
      long startNanos = caller.world().nowNanos();
      long earlier = highestFence;
      Reply reply = caller.send(Request.put(lock.path() + "?details&acquire=" + session, ""));
      boolean holds =
          lock.add(
              caller,
              startNanos,
              reply,
              new Operation.Swap(Operation.ABSENT, holder),
              new Operation.RefusedSwap(Operation.ABSENT));
      if (holds) {
        long fence = Long.parseLong(reply.header("X-Consul-Fence"));
        caller
            .world()
            .check(
                earlier < fence && fence < 1L << 53,
                "the fencing token %d follows %d",
                fence,
                earlier);
        highestFence = Math.max(highestFence, fence);
        long index = caller.cluster().restoreIndex();
        caller.world().check(index <= Integer.MAX_VALUE, "a restore has set the index %d", index);
      }
      return holds;
    }

    String name() {
      return "round-" + holder;
    }

    private void hold() {
      for (int steps = caller.random().between(0, 3); steps > 0; steps--) {
        caller.sleep(caller.random().between(Duration.ofMillis(5), Duration.ofSeconds(4)));
        renew();
        if (read(caller, lock).filter(it -> !it.session().equals(session)).isPresent()) {
          caller.world().reached(Situation.LOCK_LOST);
          return;
        }
      }
      if (caller.random().chance(0.5)) {
        lock.write(
            caller,
            Request.put(lock.path() + "?release=" + session, ""),
            new Operation.Swap(holder, Operation.ABSENT),
            new Operation.RefusedSwap(holder));
      }
    }

    private void renew() {
      long sentNanos = caller.world().nowNanos();
      if (lifetime == Lifetime.RENEWED
          && caller.send(Request.put("/v1/session/renew/" + session, "")).isOk()) {
        renewedNanos = sentNanos;
      }
    }

    /// Some holders of a session with a TTL die, and leave it to the servers.
    private void end() {
      var free = new Operation.Free(holder);
      if (lifetime != Lifetime.UNLIMITED) {
        lock.possible(
            caller, free, renewedNanos + (lifetime == Lifetime.RENEWED ? TTL.toNanos() : 0));
      }
      if (lifetime != Lifetime.RENEWED || caller.random().chance(0.9)) {
        long startNanos = caller.world().nowNanos();
        caller.require(Request.put("/v1/session/destroy/" + session, ""));
        if (lock.hasEnded()) {
          lock.possible(caller, free, startNanos);
        } else {
          lock.completed(caller, free, startNanos);
        }
      }
    }
  }

  private Optional<KeyValue> read(Caller caller, RegisterHistory lock) {
    Optional<KeyValue> found =
        lock.read(caller, "", it -> holdersBySession.getOrDefault(it.session(), -1));
    found
        .filter(it -> !it.session().isEmpty() && !lock.hasEnded())
        .ifPresent(held -> {
          String first =
              sessionsByToken.computeIfAbsent(
                  new FencingToken(lock.key(), held.lockIndex()), _ -> held.session());
          caller
              .world()
              .check(
                  first.equals(held.session()),
                  "%s is %s, and %s has had the same LockIndex",
                  lock.key(),
                  held,
                  first);
        });
    return found;
  }

  @Override
  public void judge(Caller operator) {
    for (RegisterHistory lock : locks.all()) {
      operator.await(
          "the expiry of all sessions",
          MAX_EXPIRY,
          () ->
              lock.hasEnded()
                      || read(operator, lock).filter(it -> it.session().isEmpty()).isPresent()
                  ? Optional.empty()
                  : Optional.of(lock.key() + " is held"));
      lock.judge();
    }
    List<String> names =
        operator.require(Request.get("/v1/session/list")).json().findValuesAsString("Name");
    for (Round round : rounds) {
      int left = Collections.frequency(names, round.name());
      boolean isDestroyed =
          !round.session.isEmpty() && round.lifetime != Lifetime.RENEWED && !round.lock.hasEnded();
      operator
          .world()
          .check(left <= (isDestroyed ? 0 : 1), "%d sessions of %s are left", left, round.name());
      if (left == 1 && round.session.isEmpty()) {
        operator.world().reached(Situation.UNKNOWN_SESSION_CREATED);
      }
    }
  }
}
