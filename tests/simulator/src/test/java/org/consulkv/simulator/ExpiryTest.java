package org.consulkv.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpPort;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Expiry needs evidence (ADR 0880): a holder that renews in time keeps what it holds through a
/// fault of the agents, and one that dies loses it within the bound.
class ExpiryTest {
  /// The time after which each [Subject] expires on a healthy cluster.
  private static final Duration LIFETIME = ofSeconds(20);

  private static final Duration PAUSE = ofSeconds(40);

  /// For the first tick, a poll, the second to catch up, and the judge's own requests.
  private static final Duration MARGIN = ofSeconds(3);

  enum Subject {
    SESSION,
    KEY,
    KEY_CHECK,
    AGENTLESS_CHECK,
    AGENT_CHECK
  }

  /// Creates a subject through one agent, and sends all its renewals there.
  private static final class Holder {
    private final Caller caller;
    private final Node agent;
    private final Subject subject;
    private final Request renewal;

    Holder(Caller caller, Node agent, Subject subject) {
      this.caller = caller;
      this.agent = agent;
      this.subject = subject;
      renewal = Request.put(create(), "");
      renewFor(ofSeconds(3));
    }

    /// Returns the target of the renewals.
    private String create() {
      String service = "{\"Name\":\"web\",\"Check\":{\"TTL\":\"20s\"}}";
      return switch (subject) {
        case SESSION -> {
          put("/v1/catalog/register", "{\"Node\":\"locks\",\"Address\":\"10.1.0.2\"}");
          String session = "{\"Node\":\"locks\",\"NodeChecks\":[],\"TTL\":\"10s\"}";
          yield "/v1/session/renew/"
              + put("/v1/session/create", session).json().path("ID").asString();
        }
        case KEY -> {
          put("/v1/kv/web?ttl=20s", "");
          yield "/v1/kv-renew/web";
        }
        case KEY_CHECK -> {
          put("/v1/kv/web?check-ttl=20s", "");
          yield "/v1/kv-heartbeat/web?status=passing";
        }
        case AGENTLESS_CHECK -> {
          put("/v1/agent/service/register?agentless", service);
          yield "/v1/agent/check/pass/service:web?agentless";
        }
        case AGENT_CHECK -> {
          put("/v1/agent/service/register", service);
          yield "/v1/agent/check/pass/service:web";
        }
      };
    }

    private Reply put(String target, String body) {
      Reply reply = caller.send(agent, Request.put(target, body), ofSeconds(10));
      assertThat(reply.isOk()).as("%s: %s", target, reply).isTrue();
      return reply;
    }

    /// Gives up each renewal after a second.
    void renewFor(Duration time) {
      long endNanos = caller.world().nowNanos() + time.toNanos();
      while (caller.world().nowNanos() < endNanos) {
        if (caller.send(agent, renewal, ofSeconds(1)).status() > 0) {
          caller.sleep(ofSeconds(1));
        }
      }
    }

    /// A check must never have failed: a later heartbeat would hide that from its status.
    boolean hasExpired() {
      return switch (subject) {
        case SESSION -> get("/v1/session/list").json().isEmpty();
        case KEY -> get("/v1/kv/web").status() == 404;
        case KEY_CHECK -> get("/v1/kv-health/web").text().contains("TTL expired");
        case AGENTLESS_CHECK, AGENT_CHECK ->
            get("/v1/health/checks/web?details").text().contains("TTL expired");
      };
    }

    private Reply get(String target) {
      Node leader = caller.cluster().leader().orElseThrow();
      Reply reply = caller.send(leader, Request.get(target), ofSeconds(10));
      assertThat(reply.status()).as("%s: %s", target, reply).isIn(200, 404);
      return reply;
    }

    /// Sends a last renewal, and returns the time until the expiry.
    ///
    /// @param meanwhile runs several times a second
    Duration die(Runnable meanwhile) {
      long sentNanos = caller.world().nowNanos();
      put(renewal.target(), "");
      while (!hasExpired()) {
        meanwhile.run();
        caller.sleep(ofMillis(100));
      }
      return Duration.ofNanos(caller.world().nowNanos() - sentNanos);
    }

    void survivesAPauseOfItsAgent() {
      agent.process().orElseThrow().process().pause(PAUSE);
      renewFor(PAUSE.plusSeconds(15));
      assertThat(hasExpired()).isFalse();
      assertThat(die(() -> {})).isBetween(LIFETIME, LIFETIME.plusMillis(500));
    }
  }

  private static void run(int servers, Consumer<Caller> steps) {
    Script.run(
        new Gen(1, 1),
        new ClusterSettings(servers, 1, false, 1, LogSettings.DEFAULT, List.of()),
        steps);
  }

  private static Node leader(Caller operator) {
    return operator.cluster().leader().orElseThrow();
  }

  private static Node follower(Caller operator) {
    Node leader = leader(operator);
    return operator.cluster().servers().stream()
        .filter(it -> !it.equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private static ExpiryGuard guard(Node agent) {
    return agent.process().orElseThrow().resources().expiry();
  }

  @ParameterizedTest
  @EnumSource
  void survivesAPauseOfTheOnlyServer(Subject subject) {
    run(1, operator -> new Holder(operator, leader(operator), subject).survivesAPauseOfItsAgent());
  }

  @ParameterizedTest
  @EnumSource
  void survivesAPauseOfTheLeader(Subject subject) {
    run(3, operator -> new Holder(operator, leader(operator), subject).survivesAPauseOfItsAgent());
  }

  @ParameterizedTest
  @EnumSource
  void survivesAPauseOfTheFollowerThatForwardsTheRenewals(Subject subject) {
    run(
        3,
        operator -> new Holder(operator, follower(operator), subject).survivesAPauseOfItsAgent());
  }

  @ParameterizedTest
  @EnumSource(names = "AGENT_CHECK")
  void survivesAPauseOfTheClientAgentThatRunsTheCheck(Subject subject) {
    run(
        1,
        operator ->
            new Holder(operator, operator.cluster().clients().getFirst(), subject)
                .survivesAPauseOfItsAgent());
  }

  @ParameterizedTest
  @EnumSource
  void expiresAfterTheLongestExtensionWhileAFollowerRefusesRenewals(Subject subject) {
    run(
        3,
        operator -> {
          ExpiryGuard overloaded = guard(follower(operator));
          var holder = new Holder(operator, leader(operator), subject);
          Duration longest = LIFETIME.plus(ExpiryGuard.MAX_EXTENSION);
          assertThat(holder.die(() -> overloaded.missed(Duration.ZERO)))
              .isBetween(longest, longest.plusMillis(500));
        });
  }

  /// The holder's renewals do not get through, as when the kernel turns its connections away.
  @ParameterizedTest
  @EnumSource
  void survivesACongestionOfItsClientAgent(Subject subject) {
    run(
        3,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          var holder = new Holder(operator, agent, subject);
          for (int i = 0; i < PAUSE.dividedBy(ofMillis(100)); i++) {
            congest(agent);
            operator.sleep(ofMillis(100));
          }
          holder.renewFor(ofSeconds(15));
          assertThat(holder.hasExpired()).isFalse();
          assertThat(holder.die(() -> {})).isBetween(LIFETIME, LIFETIME.plusMillis(500));
        });
  }

  @Test
  void expiresAfterTheLongestExtensionWhileAClientAgentIsCongested() {
    run(
        1,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          var holder = new Holder(operator, agent, Subject.SESSION);
          Duration longest = LIFETIME.plus(ExpiryGuard.MAX_EXTENSION);
          assertThat(holder.die(() -> congest(agent))).isBetween(longest, longest.plusMillis(500));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void isNotExtendedByAClientAgentThatIsOnlyOverloadedOrOnlyPaused(boolean isOverloaded) {
    run(
        1,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          var holder = new Holder(operator, leader(operator), Subject.SESSION);
          Runnable fault =
              isOverloaded ? () -> overload(agent) : () -> guard(agent).missed(Duration.ZERO);
          assertThat(holder.die(fault)).isBetween(LIFETIME, LIFETIME.plusMillis(500));
        });
  }

  /// Does what the listener does in a storm of TLS connections, which the simulator lacks.
  private static void congest(Node agent) {
    overload(agent);
    guard(agent).missed(Duration.ZERO);
  }

  private static void overload(Node agent) {
    HttpPort port = agent.process().orElseThrow().http().orElseThrow();
    for (int i = 0; i < 10; i++) {
      port.timeOutHandshake();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "KEY"})
  void isNotExtendedByAServerWhoseProcessHasEnded(Subject subject) {
    run(
        3,
        operator -> {
          var holder = new Holder(operator, leader(operator), subject);
          Node ended = follower(operator);
          ended.process().orElseThrow().process().kill();
          assertThat(holder.die(() -> {})).isBetween(LIFETIME, LIFETIME.plusMillis(500));
          ended.start();
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "KEY"})
  void isExtendedByALostMachineOnlyAtFirst(Subject subject) {
    run(
        3,
        operator -> {
          Node leader = leader(operator);
          var holder = new Holder(operator, leader, subject);
          Node lost = follower(operator);
          lost.host().cutPower();
          holder.renewFor(ofSeconds(30).plus(MARGIN));
          assertThat(holder.die(() -> {})).isBetween(LIFETIME, LIFETIME.plusMillis(500));
          lost.start();
        });
  }
}
