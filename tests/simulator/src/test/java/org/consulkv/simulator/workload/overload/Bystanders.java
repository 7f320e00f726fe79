package org.consulkv.simulator.workload.overload;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consulkv.ports.Invariant;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.KeyValue;

/// Programs that keep something alive, give something up or report bad news during a [Storm]. Each
/// has an address of its own and stays with one agent. They judge at once, and expect no faults.
///
/// Threading: confined to the simulation's thread.
final class Bystanders {
  private static final Duration TTL = ofSeconds(10);

  /// The time in which a request with priority must be answered, or have its effect.
  private static final Duration PROMPT = ofSeconds(5);

  private static final Duration PATIENT = ofSeconds(60);

  /// A connection is open and its request is on the way after this time.
  private static final Duration SENT = ofMillis(2);

  /// Requests on two connections have no order unless they are further apart than a thread is late.
  private static final Duration APART = ofMillis(50);

  private final Schedule schedule;

  Bystanders(Schedule schedule) {
    this.schedule = schedule;
  }

  /// The programs prepare their data before the storm starts.
  void start(Callers callers, Caller operator) {
    operator.require(
        Request.put(
            "/v1/catalog/register", "{\"Node\": \"bystanders\", \"Address\": \"10.1.0.3\"}"));
    start(callers, operator, "holder1", this::holdLock);
    start(callers, operator, "holder2", this::holdLock);
    start(callers, operator, "dying", this::dieWithLock);
    start(callers, operator, "releasing", this::releaseAndLeave);
    start(callers, operator, "leaving", this::deregisterAndLeave);
    start(callers, operator, "failing", this::failCheck);
    start(callers, operator, "changing", this::takeAndGiveUp);
  }

  private static void start(
      Callers callers, Caller operator, String name, Consumer<Caller> program) {
    callers.start(operator.world().network().addHost(name), name, program);
  }

  private void holdLock(Caller holder) {
    String session = createLock(holder, TTL);
    renewUntil(holder, session, schedule.endNanos());
    requireHolder(holder, session);
  }

  /// A session expires after twice its TTL. Renewals get through, so the storm extends nothing.
  private void dieWithLock(Caller holder) {
    String session = createLock(holder, TTL);
    renewUntil(holder, session, earlyInStorm(holder));
    holder.await(
        "the expiry of a dead holder",
        TTL.multipliedBy(2).plus(PROMPT),
        () -> holderOf(holder).isEmpty() ? Optional.empty() : Optional.of("it has its lock"));
    if (holder.world().nowNanos() < schedule.calmNanos()) {
      holder.world().reached(Storm.Situation.EXPIRED_DURING_STORM);
    }
  }

  /// The release must take effect, and before an acquisition that follows it.
  private void releaseAndLeave(Caller holder) {
    String session = createLock(holder, Duration.ofHours(1));
    Request acquire = Request.put(lockOf(holder) + "?acquire=" + session, "");
    List<Request> releases =
        List.of(
            Request.put(lockOf(holder) + "?release=" + session, ""),
            Request.put(
                "/v1/txn",
                "[{\"KV\": {\"Verb\": \"unlock\", \"Key\": \"bystander/%s\", \"Session\": \"%s\"}}]"
                    .formatted(holder.name(), session)));
    sleepUntil(holder, earlyInStorm(holder));
    while (holder.world().nowNanos() < schedule.calmNanos()) {
      sendAndLeave(holder, holder.random().pick(releases));
      holder.sleep(APART);
      boolean isHeld = holder.random().chance(0.5) && send(holder, acquire, PATIENT).isOk();
      holder.sleep(PROMPT);
      requireHolder(holder, isHeld ? session : "");
      if (isHeld) {
        holder.world().reached(Storm.Situation.ACQUIRED_BEHIND_RELEASE);
      }
      while (!isHeld) {
        isHeld = send(holder, acquire, PATIENT).isOk();
        holder.sleep(APART);
      }
    }
  }

  /// The first request stays open, as behind a proxy, and the second may go to another agent.
  private void takeAndGiveUp(Caller owner) {
    var kind = owner.random().pick(List.of(Possession.Kind.values()));
    Possession thing = Possession.of(kind, owner);
    sleepUntil(owner, schedule.startNanos());
    while (owner.world().nowNanos() < schedule.calmNanos()) {
      Reply givenUp;
      boolean startsLate = owner.random().chance(0.3);
      if (startsLate) {
        Duration delay = owner.random().between(ofMillis(600), ofSeconds(2));
        owner
            .agent()
            .process()
            .flatMap(AgentProcess::http)
            .ifPresent(port -> port.delay(thing.take(), delay));
      }
      try (HttpCall take = owner.open(owner.agent(), thing.take())) {
        owner.sleep(APART.multipliedBy(3));
        Node agent =
            startsLate || owner.random().chance(0.5)
                ? owner.agent()
                : owner.random().pick(owner.cluster().nodes());
        givenUp = owner.send(agent, thing.giveUp(), PATIENT);
        take.await(PATIENT);
      }
      owner
          .world()
          .check(
              givenUp.status() < 500 && givenUp.status() != 429,
              "giving up %s has failed: %s",
              kind,
              givenUp);
      owner.world().check(!thing.isTaken(owner), "%s is taken although it was given up", kind);
    }
  }

  private void deregisterAndLeave(Caller service) {
    String name = "bystander-leaving";
    String list = "/v1/catalog/service/" + name;
    boolean usesCatalog = service.random().chance(0.5);
    if (usesCatalog) {
      put(service, "/v1/catalog/register", registration(name, "passing"));
    } else {
      put(service, "/v1/agent/service/register", "{\"Name\": \"%s\"}".formatted(name));
    }
    awaitRead(service, list, text -> text.contains(name));
    sleepUntil(service, earlyInStorm(service));
    sendAndLeave(
        service,
        usesCatalog
            ? Request.put(
                "/v1/catalog/deregister",
                "{\"Node\": \"bystanders\", \"ServiceID\": \"%s\"}".formatted(name))
            : Request.put("/v1/agent/service/deregister/" + name, ""));
    awaitRead(service, list, text -> !text.contains(name));
  }

  private void failCheck(Caller service) {
    String name = "bystander-failing";
    String checks = "/v1/health/checks/" + name;
    boolean usesCatalog = service.random().chance(0.5);
    if (usesCatalog) {
      put(service, "/v1/catalog/register", registration(name, "passing"));
    } else {
      put(
          service,
          "/v1/agent/service/register",
          "{\"Name\": \"%s\", \"Check\": {\"TTL\": \"1h\", \"Status\": \"passing\"}}"
              .formatted(name));
    }
    awaitRead(service, checks, text -> text.contains("passing"));
    sleepUntil(service, earlyInStorm(service));
    if (usesCatalog) {
      put(service, "/v1/catalog/register", registration(name, "critical"));
    } else {
      put(service, "/v1/agent/check/fail/service:" + name, "");
    }
    awaitRead(service, checks, text -> text.contains("critical"));
  }

  private static String registration(String service, String status) {
    return """
    {"Node": "bystanders", "Address": "10.1.0.3", "Service": {"Service": "%s"},
     "Check": {"Name": "%s", "ServiceID": "%s", "Status": "%s"}}
    """
        .formatted(service, service, service, status);
  }

  /// Returns the session that holds it.
  private static String createLock(Caller holder, Duration ttl) {
    String body =
        "{\"Node\": \"bystanders\", \"NodeChecks\": [], \"TTL\": \"%ds\"}"
            .formatted(ttl.toSeconds());
    String session = put(holder, "/v1/session/create", body).json().path("ID").asString();
    put(holder, lockOf(holder) + "?acquire=" + session, "");
    return session;
  }

  /// Returns right after the last renewal.
  private static void renewUntil(Caller holder, String session, long endNanos) {
    while (holder.world().nowNanos() < endNanos) {
      holder.sleep(TTL.dividedBy(4));
      put(holder, "/v1/session/renew/" + session, "");
    }
  }

  private static String lockOf(Caller holder) {
    return "/v1/kv/bystander/" + holder.name();
  }

  /// Empty if the caller's lock is free.
  private static String holderOf(Caller caller) {
    Reply reply = expectOk(caller, Request.get(lockOf(caller) + "?consistent"));
    return KeyValue.of(reply).orElseThrow().session();
  }

  private static void requireHolder(Caller caller, String expected) {
    String actual = holderOf(caller);
    caller
        .world()
        .check(
            actual.equals(expected),
            "%s is held by '%s', and not by '%s'",
            lockOf(caller),
            actual,
            expected);
  }

  private static void awaitRead(Caller caller, String target, Predicate<String> isExpected) {
    caller.await(
        "a change of " + target,
        PROMPT,
        () ->
            Optional.of(expectOk(caller, Request.get(target + "?stale")).text())
                .filter(isExpected.negate()));
  }

  private static void sendAndLeave(Caller caller, Request request) {
    try (HttpCall _ = caller.open(caller.agent(), request)) {
      caller.sleep(SENT);
    }
  }

  private static Reply put(Caller caller, String target, String body) {
    return expectOk(caller, Request.put(target, body));
  }

  private static Reply expectOk(Caller caller, Request request) {
    Reply reply = send(caller, request, PROMPT);
    Invariant.check(reply.isOk(), "%s of %s has failed: %s", request, caller.name(), reply);
    return reply;
  }

  private static Reply send(Caller caller, Request request, Duration timeout) {
    return caller.send(caller.agent(), request, timeout);
  }

  /// A time before or after the agents have noticed the overload.
  private long earlyInStorm(Caller caller) {
    return schedule.startNanos() + ofMillis(caller.random().between(500, 6000)).toNanos();
  }

  private static void sleepUntil(Caller caller, long nanos) {
    caller.sleep(Duration.ofNanos(Math.max(0, nanos - caller.world().nowNanos())));
  }
}
