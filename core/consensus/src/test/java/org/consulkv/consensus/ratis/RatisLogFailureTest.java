package org.consulkv.consensus.ratis;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisLogFailureTest {
  private static final Reason UNDONE = Reason.STORAGE;

  @TempDir Path directory;

  private final RecordingStateMachine stateMachine = new RecordingStateMachine();
  private final LeadershipEvents leader = new LeadershipEvents();

  /// Ratis reports the end of leadership first and applies committed entries afterwards.
  @Test
  void acknowledgesCommittedWritesThatAreAppliedAfterLeadershipEnded() throws Exception {
    Path files = directory.resolve("raft");
    RatisLogConfig config = TestLogConfig.singleServer("n0", FreePort.next(), files);
    Files.createDirectories(files);
    try (RaftRpc rpc =
        RaftRpc.open(config, _ -> Optional.empty(), new RpcMethods(), RaftPeerFilter.NONE)) {
      var snapshots =
          new SnapshotFiles(GroupLayout.snapshotDirectory(GroupLayout.groupDirectory(files)));
      var replica =
          new Replica<>(
              stateMachine,
              failure -> {
                throw new AssertionError(failure);
              });
      RatisNode<Long> node =
          RatisNode.start(config, true, new RatisStateMachine<>(replica, snapshots, leader), rpc);
      try {
        leader.ready.orTimeout(20, SECONDS).join();
        stateMachine.beforeApply(leader::awaitEndOfLeadership);
        var batcher = new Batcher<Long>(LogLimits.DEFAULT, Batcher.Linger.NEVER, node::submit);
        long before = node.commitIndex();
        CompletableFuture<Long> first = batcher.propose(Bytes.utf8("a"));
        CompletableFuture<Long> second = batcher.propose(Bytes.utf8("b"));
        Await.until(() -> node.commitIndex() == before + 2);

        node.logFailed();
        node.close();
        node.resolveOutcome(new LogException(UNDONE, "undone"));

        assertThat(stateMachine.commands()).containsExactly("a", "b");
        assertThat(first.orTimeout(20, SECONDS).join()).isEqualTo(1);
        assertThat(second.orTimeout(20, SECONDS).join()).isEqualTo(2);
      } finally {
        node.close();
      }
    }
  }

  private static final class LeadershipEvents implements RatisStateMachine.Events {
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CountDownLatch leadershipEnded = new CountDownLatch(1);

    void awaitEndOfLeadership() {
      try {
        assertThat(leadershipEnded.await(20, SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void leaderReady() {
      ready.complete(true);
    }

    @Override
    public void notLeader() {
      leadershipEnded.countDown();
    }

    @Override
    public void logFailed(Throwable cause) {}

    @Override
    public void closed() {}
  }
}
