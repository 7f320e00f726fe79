package org.consulkv.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.net.MachineName;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class LockTest {
  private static final String FLAGS = "3304740253564472344";
  private static final String READ = "GET /v1/kv/job/.lock?consistent=";
  private static final String WATCH = READ + "&index=5&wait=1000ms";
  private static final String ACQUIRE = "PUT /v1/kv/job/.lock?acquire=s1&details=&flags=" + FLAGS;
  private static final String RELEASE = "PUT /v1/kv/job/.lock?flags=" + FLAGS + "&release=s1";
  private static final String FENCE = "X-Consul-Fence: 77";
  private static final String INDEX = "X-Consul-Index: 5";

  @TempDir private Path folder = Path.of("");
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @BeforeEach
  void prepare() {
    shell.with("PATH", System.getenv("PATH"));
    agent
        .on("PUT /v1/session/create", 200, "{\"ID\":\"s1\"}")
        .on("PUT /v1/session/destroy/s1", 200, "true")
        .on(RELEASE, 200, "true");
  }

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void stopsTheProgramIfEveryConfirmationIsRefusedUntilTheLeaseEnds() {
    String held =
        "[{\"Key\":\"job/.lock\",\"Flags\":" + FLAGS + ",\"Session\":\"s1\",\"ModifyIndex\":5}]";
    agent.on(ACQUIRE, 200, "true", FENCE);
    agent.on(READ, 200, held, INDEX).on(WATCH, 429, "limited").otherwise(429, "limited");
    agent.on(READ, 200, held, INDEX).on(READ, 429, "limited");

    assertThat(shell.run("lock", "-monitor-retry=0", "job", "sleep 600")).isEqualTo(1);
    assertThat(shell.err()).contains("did not confirm it in time");
    assertThat(agent.requests()).anyMatch(request -> request.contains("check-session"));
  }

  @Test
  void keepsTheLockWhileAnOverloadRefusesItsWaits() {
    String[] overloaded = {"X-Consul-Error-Kind: overloaded", "Retry-After: 1"};
    String held = heldBy("s1").replace("[", "").replace("]", "");
    agent.on(ACQUIRE, 200, "true", FENCE);
    agent.on(READ, 200, heldBy("s1"), INDEX).on(READ, 200, heldBy("s1"), INDEX);
    agent.on(READ, 503, "busy", overloaded).on(WATCH, 503, "busy", overloaded);
    agent.on("PUT /v1/txn?consistent=", 200, "{\"Results\":[{\"KV\":" + held + "}]}");

    assertThat(shell.run("lock", "-monitor-retry=0", "job", "sleep 3")).isZero();
    assertThat(agent.requests()).filteredOn(WATCH::equals).hasSizeBetween(1, 10);
  }

  private static String heldBy(String session) {
    return "[{\"Key\":\"job/.lock\",\"Flags\":"
        + FLAGS
        + ",\"Session\":\""
        + session
        + "\",\"Value\":null,\"ModifyIndex\":4}]";
  }

  private void lockIsFree() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .on(WATCH, 200, heldBy("s1"), INDEX);
  }

  @Test
  void namesTheSessionWithoutAVariableThatTheCommandSets() {
    lockIsFree();
    assertThat(shell.run("lock", "job", "PASSWORD=secret", "true")).isZero();
    assertThat(agent.requests().getFirst())
        .contains("{\"Name\":\"Consul lock at 'job' on " + MachineName.VALUE + "\",");
  }

  @Test
  void runsTheProgramWhileTheLockIsHeld() {
    lockIsFree();
    Path ran = folder.resolve("ran");
    assertThat(
            shell.run(
                "lock",
                "/job",
                "test $CONSUL_LOCK_HELD$CONSUL_LOCK_FENCE = true77 && touch " + ran))
        .isZero();
    assertThat(ran).exists();
    assertThat(agent.requests())
        .startsWith(
            "PUT /v1/session/create {\"Name\":\"Consul lock for 'test' at"
                + " 'job' on "
                + MachineName.VALUE
                + "\",\"TTL\":\"15s\",\"Behavior\":\"release\",\"StopTime\":\"0s\"}",
            READ,
            ACQUIRE)
        .contains(RELEASE, "PUT /v1/session/destroy/s1");
  }

  @Test
  void deletesTheKeyAfterwards() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .on(READ, 200, heldBy(""), INDEX)
        .on(WATCH, 200, heldBy("s1"), INDEX)
        .on("DELETE /v1/kv/job/.lock?cas=4", 200, "true");
    assertThat(shell.run("lock", "-verbose", "job", "true")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            Setting up lock at path: job/.lock
            Attempting lock acquisition
            Starting handler
            Child terminated, releasing lock
            Cleanup succeeded
            """);
  }

  @Test
  void keepsTheKeyIfAnotherClientHoldsTheLock() {
    lockIsFree();
    assertThat(shell.run("lock", "-verbose", "job", "true")).isZero();
    assertThat(shell.out()).endsWith("Cleanup aborted, lock in use\n");
  }

  @Test
  void failsIfTheProgramFails() {
    lockIsFree();
    assertThat(shell.run("lock", "job", "exit 3")).isEqualTo(2);
    assertThat(shell.err()).isEqualTo("Error running handler: exit status 3\n");
  }

  @Test
  void ignoresAFailureOfTheProgramIfRequested() {
    lockIsFree();
    assertThat(shell.run("lock", "-child-exit-code=false", "job", "exit 3")).isZero();
  }

  @Test
  void failsWithTheProgramIfRequested() {
    lockIsFree();
    assertThat(shell.run("lock", "-child-exit-code", "job", "exit 3")).isEqualTo(2);
  }

  @Test
  void doesNotRunTheProgramIfTheLockIsNotAcquiredInTime() {
    agent.on(READ, 200, heldBy("s2"), INDEX).onBytes(READ + "&index=5&wait=300ms", "");
    Path ran = folder.resolve("ran");
    assertThat(shell.run("lock", "-try=50ms", "job", "touch " + ran)).isEqualTo(1);
    assertThat(ran).doesNotExist();
    assertThat(agent.requests()).contains("PUT /v1/session/destroy/s1");
  }

  @Test
  void terminatesTheProgramWhenTheLockIsLost() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .on(WATCH, 200, heldBy("s2"), INDEX);
    assertThat(shell.run("lock", "job", "sleep 600")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Error running handler: signal: terminated\n");
  }

  @Test
  void doesNotRunTheProgramIfTheLockIsLostAtOnce() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s2"), INDEX);
    Path ran = folder.resolve("ran");
    assertThat(shell.run("lock", "job", "touch " + ran)).isEqualTo(1);
    assertThat(ran).doesNotExist();
  }

  /// A busy machine can exceed the lifetime of a connection, and a watch may start.
  @Test
  void sendsSeveralRequestsOnAConnection() {
    lockIsFree();
    agent.keepConnections();
    assertThat(shell.run("lock", "job", "true")).isZero();
    assertThat(agent.connections()).isLessThan(agent.requests().size() / 2);
  }

  @Test
  void lengthensTheLockDelayForFurtherRetries() {
    lockIsFree();
    assertThat(shell.run("lock", "-monitor-retry=13", "job", "true")).isZero();
    assertThat(agent.requests().stream().filter(it -> it.startsWith("PUT /v1/session/create")))
        .last(STRING)
        .contains("\"LockDelay\":\"25s\"");
  }

  @Test
  void terminatesTheProgramWhenTheLockCannotBeChecked() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .on(READ, 500, "No cluster leader")
        .on(WATCH, 500, "No cluster leader");
    assertThat(shell.run("lock", "-monitor-retry=0", "job", "sleep 600")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Error running handler: signal: terminated\n");
  }

  @Test
  void continuesWhenTheLockCanBeCheckedAgain() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .on(WATCH, 500, "No cluster leader")
        .on(WATCH, 200, heldBy("s1"), INDEX);
    Path file = folder.resolve("asked-again");
    assertThat(shell.run("lock", "-child-exit-code", "job", "sleep 1.5 && touch " + file)).isZero();
    assertThat(file).exists();
  }

  @Test
  void repeatsEachRequestThatABalancerSendsToAFailedAgent() {
    try (var flaky = new FakeAgent()) {
      for (String request :
          List.of("PUT /v1/session/create", READ, ACQUIRE, RELEASE, "PUT /v1/session/destroy/s1")) {
        flaky.onBytes(request, "").on(request, 503, "this agent is stopping");
      }
      flaky
          .on("PUT /v1/session/create", 200, "{\"ID\":\"s1\"}")
          .on(READ, 404, "", INDEX)
          .on(READ, 200, heldBy("s1"), INDEX)
          .onBytes(WATCH, "")
          .on(ACQUIRE, 200, "true", FENCE)
          .on(RELEASE, 200, "true")
          .on("PUT /v1/session/destroy/s1", 200, "true");
      CliRunner behind = CliRunner.of(flaky).with("PATH", System.getenv("PATH"));
      assertThat(behind.run("lock", "-monitor-retry=0", "job", "sleep 0.2"))
          .as(behind::err)
          .isZero();
    }
  }

  @Test
  void keepsTheLockWhileTheConnectionOfItsMonitorHangs() {
    agent
        .on(READ, 404, "", INDEX)
        .on(ACQUIRE, 200, "true", FENCE)
        .on(READ, 200, heldBy("s1"), INDEX)
        .hangOn(WATCH)
        .on("PUT /v1/session/renew/s1", 200, "[]")
        .on(
            "PUT /v1/txn?consistent=",
            200,
            "{\"Results\":[{\"KV\":{\"Key\":\"job/.lock\",\"Session\":\"s1\"}}]}");
    assertThat(shell.run("lock", "job", "sleep 10")).as(shell::err).isZero();
  }

  @Test
  void asksForASessionOnTheVirtualNode() {
    lockIsFree();
    assertThat(shell.run("lock", "-agentless", "job", "true")).isZero();
    assertThat(agent.requests().getFirst()).contains("\"Node\":\"_agentless\"");
  }

  @Test
  void refusesAKeyThatIsNotALock() {
    agent.on(READ, 200, heldBy("").replace(FLAGS, "0"), INDEX);
    assertThat(shell.run("lock", "job", "true")).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo("Lock acquisition failed: Existing key does not match lock use\n");
  }

  @Test
  void passesArgumentsUnchangedWithoutAShell() throws java.io.IOException {
    lockIsFree();
    Path file = Files.createFile(folder.resolve("a b"));
    assertThat(shell.run("lock", "-shell=false", "-child-exit-code", "job", "rm", file.toString()))
        .isZero();
    assertThat(file).doesNotExist();
  }

  @Test
  void requiresAPrefixAndAPositiveLimit() {
    assertThat(shell.run("lock", "job")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Key prefix and child command must be specified\n");
    assertThat(shell.run("lock", "-n=0", "job", "true")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Lock holder limit must be positive\n");
  }
}
