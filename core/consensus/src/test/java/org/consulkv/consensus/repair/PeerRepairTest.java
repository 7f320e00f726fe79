package org.consulkv.consensus.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.FileTrees;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.peer.PeerMessages;
import org.consulkv.consensus.storage.Damage;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.consensus.storage.Quarantine;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ProcessTier
class PeerRepairTest {
  @TempDir Path directory;
  private TestServers servers;
  private RestartableLog leader;
  private RestartableLog a;
  private RestartableLog b;

  @BeforeEach
  void start() throws IOException {
    servers = TestServers.startCluster(directory, "n1", "n2", "n3");
    leader = servers.leader();
    List<RestartableLog> followers =
        servers.all().stream().filter(server -> !server.equals(leader)).toList();
    a = followers.getFirst();
    b = followers.getLast();
    leader.commit("first");
    leader.commit("second");
    awaitEverywhere("first", "second");
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void waitsForTheOnlyIntactCopyOfAnAcknowledgedWrite() throws IOException {
    servers.stop(b);
    leader.commit("third");
    servers.stop(leader);
    servers.stop(a);
    Damage.flip(a, "third");
    servers.restart(a);
    servers.restart(b);
    servers.stop(
        a); // the record of the loss must outlast the damage, which the first start has cut
    servers.restart(a);
    Await.until(() -> condition(a).awaited().equals(List.of(leader.config().id())));
    assertThat(condition(a).cause()).isEqualTo(Cause.LOST_LOG_END);
    servers.restart(leader);
    awaitEverywhere("first", "second", "third");
  }

  @Test
  void theLastLeaderAndAnIncompleteServerContinueWithoutTheThird() throws IOException {
    servers.stop(b);
    leader.commit("third");
    servers.stop(a);
    Damage.flip(a, "third");
    servers.restart(a);
    awaitEverywhere("first", "second", "third");
  }

  @Test
  void electsALeaderAfterAllServersLostTheirLastEntry() throws IOException {
    List<RestartableLog> all = List.of(a, b, leader);
    all.forEach(servers::stop);
    for (RestartableLog server : all) {
      Damage.flip(server, "second");
      servers.restart(server);
    }
    awaitEverywhere("first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second"})
  void returnsInANewTermAfterAnEntryWasDamaged(String command) throws IOException {
    long term = leader.log().status().term();
    servers.stop(a);
    Damage.flip(a, command);
    servers.restart(a);
    awaitEverywhere("first", "second");
    assertThat(a.log().status().term()).isGreaterThan(term);
    servers.stop(b);
    servers.stop(a);
    servers.restart(a);
    awaitEverywhere("first", "second");
  }

  @Test
  void aServerThatRestartsWithoutALeaderHasWhatWasCommitted() throws IOException {
    Await.until(
        () -> new LogDirectory(a.config()).progress().committed() == a.log().appliedIndex());
    servers.all().forEach(servers::stop);
    servers.restart(a);
    assertThat(a.stateMachine().commands()).containsExactly("first", "second");
  }

  @Test
  void returnsWithoutItsVoteAndItsMembers() throws IOException {
    servers.stop(a);
    for (String file : List.of("raft-meta", "raft-meta.conf", "../vote", "../members")) {
      Files.writeString(a.current().resolve(file), "?");
    }
    servers.restart(a);
    awaitEverywhere("first", "second");
    assertThat(quarantine(a)).isNotEmptyDirectory();
  }

  /// The silent voter may have been a candidate of a later term, for which this server voted.
  @Test
  void aServerThatLostItsTermWaitsForTheTermsOfAllVoters() throws IOException {
    for (String id : List.of("n4", "n5")) {
      servers.start(id, List.of());
      TestServers.eventually(() -> servers.leader().log().membership().put(new Peer(id, "", true)));
    }
    servers.stop(a);
    servers.stop(b);
    for (String file : List.of("raft-meta", "../vote")) {
      Files.writeString(a.current().resolve(file), "?");
    }

    servers.restart(a);

    Await.until(() ->
        condition(a).detail().contains("needs the terms of all voters")
            && condition(a).awaited().equals(List.of(b.config().id())));
    assertThat(quarantine(a)).doesNotExist();
    servers.restart(b);
    awaitEverywhere("first", "second");
  }

  @Test
  void replacesTheDivergedStateOfTheLeader() {
    leader.stateMachine().apply(List.of(Bytes.utf8("wrong")));
    leader.log().health().diverged("the checksum differs");
    assertThat(condition(leader).hasValidState()).isFalse();
    awaitEverywhere("first", "second");
  }

  @Test
  void twoDamagedServersWaitUntilOneIsRestored() throws IOException {
    servers.stop(a);
    servers.stop(b);
    Damage.flip(a, "first");
    Damage.flip(b, "first");
    servers.restart(a);
    servers.restart(b);
    Await.until(() -> condition(a).awaited().equals(List.of(b.config().id())));
    assertThat(quarantine(a)).doesNotExist();
    assertThat(quarantine(b)).doesNotExist();
    Damage.flip(b, "girst");
    awaitEverywhere("first", "second");
  }

  @Test
  void waitsForTheOperatorAfterTooManyRepairs() throws IOException {
    servers.stop(a);
    for (int i = 0; i < Quarantine.REPAIRS_PER_DAY; i++) {
      Files.createDirectories(
          quarantine(a).resolve(Long.toString(System.currentTimeMillis() - i * 3_600_000L)));
    }
    Damage.flip(a, "first");
    servers.restart(a);
    Await.until(() -> condition(a).detail().contains("5 times within a day"));
    FileTrees.delete(quarantine(a));
    awaitEverywhere("first", "second");
  }

  @Test
  void sendsTheStateToNobodyWithoutTheTicket() {
    Await.until(() -> leader.log().health().peers().containsKey(a.config().id()));
    Bytes request =
        PeerMessages.encode(out -> {
          out.writeUTF(a.config().id());
          out.writeUTF("");
        });
    try (RpcClient client =
        RpcConnections.start("intruder", Optional::empty, RpcLimits.DEFAULT, _ -> true)) {
      assertThatThrownBy(() ->
              client
                  .exchange(
                      leader.config().bind(),
                      StateTransfer.METHOD,
                      new ByteArrayInputStream(request.shared()))
                  .readAllBytes())
          .hasMessageContaining("no report of this server's corruption");
    }
  }

  @Test
  void rewritesDamagedFilesWhileItRuns() throws IOException {
    Damage.flip(a, "first");
    a.scrub();
    Await.until(() -> condition(a).cause() == Cause.REWRITING_FILES);
    awaitEverywhere("first", "second");
    servers.stop(b);
    servers.stop(a);
    servers.restart(a);
    awaitEverywhere("first", "second");
  }

  @Test
  void stopsAppendingToADeletedSegment() throws IOException {
    long term = a.log().status().term();
    for (Path segment : a.segments()) {
      Files.delete(segment);
    }
    a.scrub();
    Await.until(Duration.ofSeconds(20), () -> a.log().status().term() > term, () -> "a new term");
    awaitEverywhere("first", "second");
    servers.leader().commit("third");
    awaitEverywhere("first", "second", "third");
    Damage.flip(a, "third"); // fails unless a file has the entry
  }

  private void awaitEverywhere(String... commands) {
    for (RestartableLog server : servers.all()) {
      Await.until(
          Duration.ofMinutes(1),
          () -> condition(server).isHealthy(),
          () -> condition(server).toString());
      TestServers.eventually(server.log()::readBarrier);
      assertThat(server.stateMachine().commands()).containsExactly(commands);
    }
  }

  private static ServerCondition condition(RestartableLog server) {
    return server.log().health().condition();
  }

  private static Path quarantine(RestartableLog server) {
    return server.config().directory().resolve("damaged");
  }
}
