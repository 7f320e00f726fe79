package org.consulkv.consensus.ratis;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowingConsumer;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisLogFailureTest {
  private static final Reason UNDONE = Reason.STORAGE;

  @TempDir Path directory;

  private final RecordingStateMachine stateMachine = new RecordingStateMachine();
  private final LeadershipEvents leader = new LeadershipEvents();

  /// Ratis reports the end of leadership first and applies committed entries afterwards.
  @Test
  void acknowledgesCommittedWritesThatAreAppliedAfterLeadershipEnded() throws Exception {
    withLeader(node -> {
      stateMachine.beforeApply(leader::awaitEndOfLeadership);
      long before = node.commitIndex();
      CompletableFuture<Long> first = propose(node, "a");
      CompletableFuture<Long> second = propose(node, "b");
      Await.until(() -> node.commitIndex() == before + 2);

      node.logFailed();
      node.close();
      node.resolveOutcome(new LogException(UNDONE, "undone"));

      assertThat(stateMachine.commands()).containsExactly("a", "b");
      assertThat(first.orTimeout(20, SECONDS).join()).isEqualTo(1);
      assertThat(second.orTimeout(20, SECONDS).join()).isEqualTo(2);
    });
  }

  /// A failed write closes the log, so the apply thread cannot read the second entry.
  @Test
  void closesAfterAFailedWriteWhileCommittedEntriesAreNotApplied() throws Exception {
    withLeader(node -> {
      var mayApply = new CompletableFuture<Boolean>();
      stateMachine.beforeApply(mayApply::join);
      long before = node.commitIndex();
      var _ = propose(node, "a");
      var _ = propose(node, "b");
      Await.until(() -> node.commitIndex() == before + 2);
      leader.failsToSync = true;
      var _ = propose(node, "c");
      leader.failed.orTimeout(20, SECONDS).join();

      var closed =
          new FutureTask<>(() -> {
            node.close();
            return true;
          });
      var _ = Thread.ofVirtual().start(closed);
      assertThat(closed).as("it waits for the apply thread").failsWithin(1, SECONDS);
      mayApply.complete(true);

      assertThat(closed).succeedsWithin(20, SECONDS);
      assertThat(stateMachine.commands()).startsWith("a").doesNotContain("c");
    });
  }

  /// Otherwise Ratis can deadlock while it closes the log (RATIS-2719).
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endsTheEvictionThreadBeforeTheLogCloses(boolean writeFails) throws Exception {
    withLeader(node -> {
      assertThat(leader.evicts()).isTrue();
      if (writeFails) {
        leader.failsToSync = true;
        var _ = propose(node, "a");
      } else {
        node.close();
      }
      assertThat(leader.evictedAtTheEnd).succeedsWithin(20, SECONDS).isEqualTo(false);
    });
  }

  /// Each command gets its own entry at once.
  private static CompletableFuture<Long> propose(RatisNode<Long> node, String command) {
    return new Batcher<Long>(LogLimits.DEFAULT, Batcher.Linger.NEVER, node::submit)
        .propose(Bytes.utf8(command));
  }

  private void withLeader(ThrowingConsumer<RatisNode<Long>> test) throws Exception {
    Path files = directory.resolve("raft");
    RatisLogConfig config = TestLogConfig.singleServer(leader.id, FreePort.next(), files);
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
          RatisNode.start(
              config,
              true,
              RatisSettings.entryBytes(config.limits()),
              new RatisStateMachine<>(replica, snapshots, leader),
              rpc);
      try {
        leader.ready.orTimeout(20, SECONDS).join();
        test.accept(node);
      } finally {
        node.close();
      }
    }
  }

  private static final class LeadershipEvents implements RatisStateMachine.Events {
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CountDownLatch leadershipEnded = new CountDownLatch(1);
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> evictedAtTheEnd = new CompletableFuture<>();
    private final String id = UUID.randomUUID().toString();
    private volatile boolean failsToSync;

    boolean evicts() {
      return Thread.getAllStackTraces().keySet().stream()
          .map(Thread::getName)
          .anyMatch(name -> name.startsWith(id) && name.contains("cacheEviction"));
    }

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
    public void beforeSync() {
      if (failsToSync) {
        Thread.currentThread().interrupt(); // closes the file
      }
    }

    @Override
    public void logFailed(Throwable cause) {
      evictedAtTheEnd.complete(evicts());
      failed.complete(cause);
    }

    @Override
    public void closed() {
      evictedAtTheEnd.complete(evicts());
    }
  }
}
