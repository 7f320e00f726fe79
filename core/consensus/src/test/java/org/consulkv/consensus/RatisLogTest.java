package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.ports.CloseTimeoutException;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisLogTest {
  @TempDir Path directory;

  private RestartableLog server;

  @BeforeEach
  void open() throws IOException {
    server = new RestartableLog(directory).open();
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void completesEachProposalWithTheOutcomeOfItsCommand() {
    assertThat(server.commit("a")).isEqualTo(1);
    assertThat(server.commit("b")).isEqualTo(2);
    assertThat(server.stateMachine().commands()).containsExactly("a", "b");
  }

  @Test
  void soleVoterLeadsAndReadsWithoutWaiting() throws Exception {
    var leads = new CompletableFuture<Boolean>();
    server.log().onLeadership(leads::complete);
    assertThat(leads.get(20, SECONDS)).isTrue();
    assertThat(server.log().readBarrier()).isCompleted();
  }

  @Test
  void reportsItsStatus() {
    server.commit("a");
    LogStatus status = server.log().status();
    assertThat(status.leads()).isTrue();
    assertThat(status.leader()).contains("n1");
    assertThat(status.peers()).containsExactly(server.config().initialMembers().getFirst());
    assertThat(status.peersIndex()).isEqualTo(1);
    assertThat(status.term()).isEqualTo(1);
    assertThat(status.lastLogIndex()).isEqualTo(2); // the configuration came first
    assertThat(status.lastLogTerm()).isEqualTo(1);
    assertThat(status.commitIndex()).isEqualTo(2);
    assertThat(status.appliedIndex()).isEqualTo(2);
    assertThat(status.snapshotIndex()).isZero();
    assertThat(status.pendingApply()).isZero();
    assertThat(status.lastContact()).isZero();
  }

  @Test
  void batchesCommandsInOrder() {
    List<String> commands = server.commitMany("c", 2000);
    assertThat(server.stateMachine().commands()).isEqualTo(commands);
    assertThat(server.stateMachine().entrySizes().size()).isLessThan(500);
  }

  @Test
  void keepsAcknowledgedCommandsWhenItIsClosedUnderLoad() throws IOException {
    var outcomes =
        IntStream.range(0, 500).mapToObj(_ -> server.propose("x".repeat(10_000))).toList();
    outcomes.get(50).orTimeout(60, SECONDS).join();

    server.reopen();

    long acknowledged =
        outcomes.stream().filter(outcome -> outcome.state() == Future.State.SUCCESS).count();
    assertThat(server.commit("next")).isGreaterThan(acknowledged);
  }

  @Test
  void restoresAllCommandsAfterARestart() throws IOException {
    List<String> commands = server.commitMany("c", 100);
    long index = server.log().status().lastLogIndex();
    server.reopen();
    assertThat(server.stateMachine().commands()).isEqualTo(commands);
    assertThat(server.log().status().term()).isEqualTo(2);
    assertThat(server.log().status().lastLogIndex()).isGreaterThan(index);
    assertThat(server.commit("next")).isEqualTo(101);
  }

  @Test
  void acceptsCommandsUpToTheLimit() throws IOException {
    byte[] largest = new byte[server.config().limits().commandBytes()];
    assertThat(server.log().propose(Bytes.owning(largest)).orTimeout(20, SECONDS).join())
        .isEqualTo(1);
    byte[] tooLarge = new byte[largest.length + 1];
    assertThat(RestartableLog.reasonOf(server.log().propose(Bytes.owning(tooLarge))))
        .isEqualTo(Reason.TOO_LARGE);
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize(1);
  }

  @Test
  @IntegrationTier
  void failsToCloseAfterRatisHungDuringARestart(@TempDir Path other) throws Exception {
    RestartableLog hung = new RestartableLog(other).open();
    var applying = new CompletableFuture<Boolean>();
    var mayApply = new CompletableFuture<Boolean>();
    hung.stateMachine()
        .beforeApply(() -> {
          applying.complete(true);
          mayApply.join();
        });
    try {
      var _ = hung.propose("a");
      applying.get(20, SECONDS);

      hung.log().health().diverged("the checksum differs");

      assertThat(hung.fatal().get(90, SECONDS)).isInstanceOf(CloseTimeoutException.class);
      assertThatThrownBy(hung.log()::close).isInstanceOf(CloseTimeoutException.class);
    } finally {
      mayApply.complete(true);
      Path lock = GroupLayout.groupDirectory(hung.config().directory()).resolve("in_use.lock");
      Await.until(() -> FaultyGroup.isFree(lock));
    }
  }

  @Test
  void closesAndNotifiesTheNodeWhenApplyingFails() throws Exception {
    server.commit("a");
    server.stateMachine().beforeApply(() -> Invariant.check(false, "broken"));
    assertThat(RestartableLog.reasonOf(server.propose("b"))).isEqualTo(Reason.UNKNOWN);
    assertThat(server.fatal().get(20, SECONDS)).isInstanceOf(Invariant.Broken.class);
    assertThat(RestartableLog.reasonOf(server.propose("c"))).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void finishesClosingIfApplyingFailsMeanwhile() throws Exception {
    var closing = new CompletableFuture<CompletableFuture<Void>>();
    server
        .stateMachine()
        .beforeApply(() -> {
          closing.complete(CompletableFuture.runAsync(server::close, Thread.ofPlatform()::start));
          Await.until(
              Duration.ofMinutes(1), RatisLogTest::waitsForApplyThread, () -> "Ratis is closing");
          Invariant.check(false, "broken");
        });

    var outcome = server.propose("a");

    closing.get(20, SECONDS).get(20, SECONDS);
    assertThat(server.fatal().get(20, SECONDS)).isInstanceOf(Invariant.Broken.class);
    assertThat(RestartableLog.reasonOf(outcome)).isEqualTo(Reason.UNKNOWN);
    assertThat(server.open().stateMachine().commands()).containsExactly("a");
  }

  private static boolean waitsForApplyThread() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
  }

  @Test
  void refusesCommandsOnceItIsClosed() {
    server.close();
    assertThat(RestartableLog.reasonOf(server.propose("late"))).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void reportsAPortThatIsInUse() throws IOException {
    try (var taken = new ServerSocket(0)) {
      RatisLogConfig config =
          TestLogConfig.singleServer("n2", taken.getLocalPort(), directory.resolve("n2"));
      assertThatThrownBy(() -> OpenedLog.open(config, new RecordingStateMachine(), broken -> {}))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot listen on")
          .hasMessageContaining(":" + taken.getLocalPort());
    }
  }

  @Test
  void failsLinearizableReadsWithoutAMajority() throws IOException {
    int port = FreePort.next();
    RatisLogConfig config =
        TestLogConfig.member(
            "n2",
            port,
            directory.resolve("n2"),
            List.of(
                new Peer("n2", "127.0.0.1:" + port, true),
                new Peer("n3", "127.0.0.1:" + FreePort.next(), true),
                new Peer("n4", "127.0.0.1:" + FreePort.next(), true)),
            5);
    try (var one = OpenedLog.open(config, new RecordingStateMachine(), broken -> {})) {
      assertThat(RestartableLog.reasonOf(one.readBarrier())).isEqualTo(Reason.NO_LEADER);
      assertThat(RestartableLog.reasonOf(one.propose(Bytes.utf8("x")))).isEqualTo(Reason.NO_LEADER);
    }
  }
}
