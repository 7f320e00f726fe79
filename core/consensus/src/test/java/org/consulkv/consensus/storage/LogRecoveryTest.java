package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@IntegrationTier
class LogRecoveryTest {
  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  @SuppressWarnings("NullAway.Init") // by the method below
  private RestartableLog survivor;

  @SuppressWarnings("NullAway.Init") // by the method below
  private LogRecovery.LastEntry last;

  @BeforeEach
  void loseMajority() throws IOException {
    servers = TestServers.startCluster(directory, "n0", "n1", "n2");
    servers.leader().commit("a");
    Await.until(
        () -> servers.all().stream().allMatch(s -> s.stateMachine().commands().size() == 1));
    survivor = servers.get("n1");
    servers.stop(survivor); // first, because one of the others could still be elected
    LogStatus status = survivor.log().status();
    last = new LogRecovery.LastEntry(status.lastLogTerm(), status.lastLogIndex());
    servers.all().forEach(servers::stop);
  }

  @AfterEach
  void close() {
    servers.close();
  }

  @Test
  void oneServerContinuesTheLog() throws IOException {
    LogRecovery.rewrite(survivor.config(), List.of(new Peer("n1", "", true)));
    servers.restart(survivor);
    assertThat(servers.leader().commit("b")).isEqualTo(2);
    assertThat(survivor.stateMachine().commands()).containsExactly("a", "b");
    assertThat(survivor.log().status().peers()).extracting(Peer::id).containsExactly("n1");

    servers.stop(survivor);
    servers.restart(survivor);
    assertThat(servers.leader().commit("c")).isEqualTo(3);
  }

  @Test
  void aServerCanBeAddedAfterwards() throws IOException {
    LogRecovery.rewrite(survivor.config(), List.of(new Peer("n1", "", true)));
    servers.restart(survivor);
    RestartableLog leader = servers.leader();
    RestartableLog fresh = servers.start("n7", List.of());
    TestServers.eventually(() -> leader.log().membership().put(new Peer("n7", "", true)));
    Await.until(() -> fresh.stateMachine().commands().equals(List.of("a")));
  }

  @Test
  void serversWithTheSameNewMembersFormACluster() throws IOException {
    List<Peer> left = List.of(new Peer("n1", "", true), new Peer("n2", "", true));
    RatisLogConfig config =
        TestLogConfig.singleServer("n2", FreePort.next(), directory.resolve("n2"));
    LogRecovery.rewrite(survivor.config(), left);
    LogRecovery.rewrite(config, left);
    servers.restart(survivor);
    servers.start("n2", List.of());
    assertThat(servers.leader().commit("b")).isEqualTo(2);
    assertThat(survivor.log().status().peers())
        .extracting(Peer::id)
        .containsExactlyInAnyOrder("n1", "n2");
  }

  @Test
  void reportsADamagedEntryWithoutChangingIt() throws IOException {
    Path log = survivor.config().directory();
    assertThat(LogRecovery.logDamage(log)).isEmpty();
    LogSegment segment =
        new LogFiles(GroupLayout.groupDirectory(log).resolve("current")).segments().getFirst();
    byte[] bytes = Files.readAllBytes(segment.file());
    bytes[(int) segment.scan(segment.end()).intactBytes() - 1] ^= 1;
    Files.write(segment.file(), bytes);
    assertThat(LogRecovery.logDamage(log).orElseThrow())
        .contains(segment.file().toString(), "checksum");
    assertThat(Files.readAllBytes(segment.file())).isEqualTo(bytes);
  }

  @Test
  void returnsTheLastEntryOfAStoppedServer() throws IOException {
    assertThat(LogRecovery.lastEntry(survivor.config().directory())).contains(last);
    assertThat(LogRecovery.lastEntry(directory.resolve("nobody"))).isEmpty();
  }

  @Test
  void refusesMembersThatCannotFormACluster() {
    RatisLogConfig config = survivor.config();
    assertThatThrownBy(() -> LogRecovery.rewrite(config, List.of(new Peer("n0", "", true))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("n1");
    assertThatThrownBy(() -> LogRecovery.rewrite(config, List.of(new Peer("n1", "", false))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() ->
            LogRecovery.rewrite(
                config, List.of(new Peer("n1", "", true), new Peer("n1", "x:1", true))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("twice");
  }
}
