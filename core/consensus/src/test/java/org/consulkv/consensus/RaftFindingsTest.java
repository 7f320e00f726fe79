package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.consensus.RestartableLog.reasonOf;
import static org.consulkv.consensus.ScriptedGroup.TIMEOUT;
import static org.consulkv.consensus.ScriptedGroup.command;
import static org.consulkv.consensus.ScriptedGroup.configuration;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.FileTrees;
import org.consulkv.consensus.ScriptedGroup.Server;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Forces the orders of events in which other Raft implementations have failed
/// (docs/internals/testing.md). Each test starts with `n0` as a follower that has entry 0 of term
/// 1.
@Execution(CONCURRENT)
@IntegrationTier
class RaftFindingsTest {
  private static final TermIndex START = TermIndex.valueOf(0, -1);
  private static final TermIndex FIRST = TermIndex.valueOf(1, 0);
  private static final long LATER_TERM = 5;

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private ScriptedGroup group;

  @SuppressWarnings("NullAway.Init") // by the method below
  private Server server;

  @BeforeEach
  void start() throws IOException {
    group = new ScriptedGroup(directory);
    server = group.start("n0");
    assertThat(server.append(1, START, -1, configuration(1, 0))).isEqualTo(AppendResult.SUCCESS);
  }

  @AfterEach
  void close() {
    group.close();
  }

  /// hashicorp/raft 695. The commit index of the heartbeat covers the index of the unsynced entry.
  @Test
  void replacesTheEntryThatItWasWritingWhenTheHeartbeatOfANewLeaderArrived() throws IOException {
    server.elect();
    TermIndex common = server.last();
    CompletableFuture<Long> write = server.proposeSlowly("old");

    assertThat(server.append(3, common, 2)).isEqualTo(AppendResult.SUCCESS);

    assertThat(reasonOf(write)).isEqualTo(Reason.UNKNOWN);
    assertThat(reasonOf(server.log.propose(Bytes.utf8("late")))).isEqualTo(Reason.NO_LEADER);
    assertThat(server.last()).as("the old entry keeps its term").isEqualTo(TermIndex.valueOf(2, 2));
    assertThat(server.append(3, TermIndex.valueOf(3, 2), 2)).isEqualTo(AppendResult.INCONSISTENCY);
    server.resumeSync();
    assertThat(server.append(3, common, 2, command(3, 2, "new"))).isEqualTo(AppendResult.SUCCESS);
    server.awaitCommands("new");

    server = group.start("n0");
    assertThat(server.append(3, TermIndex.valueOf(3, 2), 2)).isEqualTo(AppendResult.SUCCESS);
    server.awaitCommands("new");
  }

  /// `RaftReceiver` waits only for the writes of a follower, not for those of a former leader.
  @Test
  void installsTheSnapshotOfANewLeaderWhileItWritesItsOwnEntry() throws IOException {
    server.elect();
    CompletableFuture<Long> write = server.proposeSlowly("old");
    TermIndex at = TermIndex.valueOf(3, 10);

    assertThat(server.install(3, at, "snapshot")).isTrue();
    server.resumeSync();

    assertThat(reasonOf(write)).isEqualTo(Reason.UNKNOWN);
    continuesAfter(at);
  }

  /// hashicorp/raft 696.
  @Test
  void acceptsWritesWhenItIsElectedAgainAfterAnInterruptedTransfer() throws IOException {
    server.elect();
    CompletableFuture<Void> transfer = server.log.membership().transferLeadership("n1");
    assertThat(group.transferRequested).succeedsWithin(TIMEOUT);

    assertThat(server.append(3, server.last(), -1, configuration(3, 2)))
        .isEqualTo(AppendResult.SUCCESS);
    server.elect();

    assertThat(transfer).failsWithin(TIMEOUT);
    server.commit("write");
  }

  /// Ratis sends the request on another thread. Without that thread, the call has always failed by
  /// the time that Ratis looks at it.
  @Test
  void acceptsWritesAfterATransferWhoseRequestFailedAtOnce() throws ReflectiveOperationException {
    server.elect();
    server.commit("before");
    RaftServer.Division division = server.division();
    Await.until(
        () -> LongStream.of(division.getInfo().getFollowerMatchIndices()).allMatch(i -> i == 2));
    Field executor = ScriptedGroup.field(division, "serverExecutor");
    Object threads = executor.get(division);
    executor.set(division, MoreExecutors.newDirectExecutorService());

    assertThat(server.log.membership().transferLeadership("n1")).failsWithin(TIMEOUT);
    executor.set(division, threads);

    assertThat(group.transferRequested).isCompleted();
    server.commit("after");
  }

  /// Ratis replaces a failed appender in two steps, of which this test takes only the first.
  @Test
  void stepsDownAfterATransferToAFollowerWithoutAnAppender() throws ReflectiveOperationException {
    server.elect();
    server.commit("before");
    Object role = ScriptedGroup.field(server.division(), "role").get(server.division());
    var leader = ((AtomicReference<?>) ScriptedGroup.field(role, "leaderState").get(role)).get();
    Method remove = leader.getClass().getDeclaredMethod("stopAndRemoveSenders", Predicate.class);
    remove.setAccessible(true);
    Predicate<LogAppender> ofTarget = it -> it.getFollowerId().toString().equals("n1");
    remove.invoke(leader, ofTarget);

    assertThat(server.log.membership().transferLeadership("n1")).failsWithin(TIMEOUT);

    assertThat(server.log.leads()).isFalse();
    server.elect();
    server.commit("after");
  }

  /// hashicorp/raft 697. The conflicting log ends before, with or after the snapshot, and its
  /// configurations have a fourth voter.
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 5})
  void continuesAfterASnapshotOverAConflictingLog(long lastIndex) throws IOException {
    for (long index = 1; index <= lastIndex; index++) {
      assertThat(server.append(1, server.last(), -1, configuration(1, index, "n3")))
          .isEqualTo(AppendResult.SUCCESS);
    }
    TermIndex at = TermIndex.valueOf(3, 3);

    assertThat(server.install(3, at, "snapshot")).isTrue();

    assertThat(server.log.status().peers()).hasSize(3);
    continuesAfter(at);
    assertThat(server.log.status().peers()).as("after a restart").hasSize(3);
  }

  /// Checks that the entry after a snapshot is accepted, and is still there after a restart.
  private void continuesAfter(TermIndex snapshot) throws IOException {
    long term = snapshot.getTerm();
    long next = snapshot.getIndex() + 1;
    assertThat(server.append(term, snapshot, next, command(term, next, "next")))
        .isEqualTo(AppendResult.SUCCESS);
    server.awaitCommands("snapshot", "next");

    server = group.start("n0");
    assertThat(server.append(term, TermIndex.valueOf(term, next), next))
        .isEqualTo(AppendResult.SUCCESS);
    server.awaitCommands("snapshot", "next");
  }

  /// The requests that can raise the term of a follower.
  enum Request {
    HEARTBEAT,
    ENTRIES,
    SNAPSHOT,
    GRANTED_VOTE,
    REFUSED_VOTE
  }

  /// Specula. Entries and snapshot are of term 1, so that the log does not reveal the later term.
  @ParameterizedTest
  @EnumSource
  void keepsATermInWhichItHasRepliedAlthoughStoringItFailedOnce(Request request)
      throws IOException {
    assertThat(server.append(1, FIRST, -1, command(1, 1, "a"))).isEqualTo(AppendResult.SUCCESS);
    Path obstacle = preventStoringTheTerm();
    assertThatThrownBy(() -> sendInLaterTerm(request)).hasStackTraceContaining("raft-meta.tmp");
    Files.delete(obstacle);

    sendInLaterTerm(request);

    rejectsTheFormerLeaderAfterARestart();
  }

  /// Specula, for a leader that learns the term from a reply.
  @Test
  void keepsATermThatItCouldNotStoreWhenItSteppedDown() throws IOException {
    server.elect();
    Path obstacle = preventStoringTheTerm();
    group.scriptedTerm = LATER_TERM;
    Await.until(() -> server.log.status().term() == LATER_TERM);
    synchronized (server.division()) { // Ratis holds it until the write has failed
      Files.delete(obstacle);
    }
    assertThat(server.log.leads()).isFalse();

    sendInLaterTerm(Request.HEARTBEAT);

    rejectsTheFormerLeaderAfterARestart();
  }

  private Path preventStoringTheTerm() throws IOException {
    Path files = GroupLayout.groupDirectory(server.config.directory());
    return Files.createDirectory(files.resolve("current/raft-meta.tmp"));
  }

  private void sendInLaterTerm(Request request) throws IOException {
    TermIndex last = TermIndex.valueOf(1, 1);
    boolean asExpected =
        switch (request) {
          case HEARTBEAT -> server.append(LATER_TERM, FIRST, -1) == AppendResult.SUCCESS;
          case ENTRIES ->
              server.append(LATER_TERM, last, -1, command(1, 2, "b")) == AppendResult.SUCCESS;
          case SNAPSHOT -> server.install(LATER_TERM, TermIndex.valueOf(1, 10), "snapshot");
          case GRANTED_VOTE -> server.vote(LATER_TERM, last);
          case REFUSED_VOTE -> !server.vote(LATER_TERM, FIRST);
        };
    assertThat(asExpected).as("the reply to %s", request).isTrue();
  }

  private void rejectsTheFormerLeaderAfterARestart() throws IOException {
    server = group.start("n0");
    assertThat(server.log.status().term()).isEqualTo(LATER_TERM);
    assertThat(server.append(LATER_TERM - 1, START, -1)).isEqualTo(AppendResult.NOT_LEADER);
  }

  /// Specula. Ratis acts on the first reason only, and so forgets the later term. That is as if the
  /// replies had been lost: the next election reveals the term.
  @Test
  void stepsDownAndLearnsTheLaterTermWhenTwoReasonsArriveAtOnce()
      throws IOException, ReflectiveOperationException {
    server.elect();
    RaftServer.Division division = server.division();
    Method stepDown =
        division
            .getClass()
            .getDeclaredMethod("stepDownLeaderAsync", TransferLeadershipRequest.class);
    stepDown.setAccessible(true);
    var request =
        new TransferLeadershipRequest(
            ClientId.randomId(), division.getId(), GroupLayout.GROUP, 0, null, TIMEOUT.toMillis());
    CompletableFuture<?> steppedDown;

    synchronized (division) { // Ratis needs it to act on either reason
      steppedDown = (CompletableFuture<?>) stepDown.invoke(division, request);
      group.scriptedTerm = LATER_TERM;
      Await.until(() -> group.rejecting.size() == 2);
    }

    assertThat(steppedDown).succeedsWithin(TIMEOUT);
    assertThat(reasonOf(server.log.propose(Bytes.utf8("write")))).isEqualTo(Reason.NO_LEADER);
    assertThat(reasonOf(server.log.readBarrier())).isEqualTo(Reason.NO_LEADER);
    server.stand();
    Await.until(() -> server.log.status().term() == LATER_TERM);
    assertThat(server.append(LATER_TERM, server.last(), -1, configuration(LATER_TERM, 2)))
        .isEqualTo(AppendResult.SUCCESS);
    server.elect();
    server.commit("write");
  }

  /// No client writes, and the follower's log is longer than that of the leader.
  @Test
  void replacesTheDivergingEntriesOfAFollowerWhileIdle() throws IOException {
    Server follower = startDivergedFollower();

    server.elect();

    Await.until(TIMEOUT, () -> follower.log.appliedIndex() == 2, follower.log.status()::toString);
    assertThat(follower.last()).isEqualTo(server.last());
    assertThat(follower.state.commands()).containsExactly("kept");
  }

  /// The follower returns with an empty directory or an earlier copy of it. It finds no damage, so
  /// it does not ask for a new term, and the leader remembers that it had all entries.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sendsLostEntriesAgainWhileIdle(boolean returnsWithDivergingEntries) throws IOException {
    Server follower = startDivergedFollower();
    Path files = follower.config.directory();
    Path backup = directory.resolve("backup");
    if (returnsWithDivergingEntries) {
      follower.log.close();
      copy(files, backup);
      follower = group.start("n1");
    }
    server.elect();
    server.commit("a");
    server.commit("b");
    follower.awaitCommands("kept", "a", "b");
    follower.log.close();
    FileTrees.delete(files);
    if (returnsWithDivergingEntries) {
      Files.move(backup, files);
    }

    group.start("n1").awaitCommands("kept", "a", "b");
  }

  /// Gives both servers entry 1, and only `n1` two further entries.
  private Server startDivergedFollower() throws IOException {
    assertThat(server.append(1, FIRST, -1, command(1, 1, "kept"))).isEqualTo(AppendResult.SUCCESS);
    Server follower = group.start("n1");
    assertThat(
            follower.append(
                1,
                START,
                -1,
                configuration(1, 0),
                command(1, 1, "kept"),
                command(1, 2, "x"),
                command(1, 3, "y")))
        .isEqualTo(AppendResult.SUCCESS);
    return follower;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
