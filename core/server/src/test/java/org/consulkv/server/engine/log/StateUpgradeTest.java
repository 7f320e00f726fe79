package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.SystemHeap;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.server.engine.peer.ChecksumReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateUpgradeTest {
  private static final Command NEW =
      new ExtendedKvCommand.Write(
          new KvCommand.Set(Key.of("k"), Bytes.EMPTY, 0),
          Duration.ZERO,
          new Binding(
              List.of(),
              new OwnCheck(OwnCheck.SERVERS, "tcp", "h:1", Bytes.EMPTY, Duration.ZERO, "critical"),
              Duration.ZERO));

  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final FakeClusterMembers pool = new FakeClusterMembers();

  /// The version that each server reports; one that is not there does not answer.
  private final Map<String, Integer> versions = new HashMap<>();

  private int reports;

  @Test
  void givesANewClusterTheFirstVersion() {
    startServer();

    assertThat(store.snapshot().version()).isOne();
  }

  @Test
  void leavesTheStateOfAnOlderReleaseAsItIs() {
    Server server = startOnOldState();
    assertThat(propose(server, set("a"))).isEqualTo(KvOutcome.DONE);

    assertThat(store.snapshot().version()).isOne();
  }

  @Test
  void raisesTheStateForTheFirstCommandThatNeedsIt() {
    addServer("s2", true, 2);
    addServer("s3", false, 2);
    Server server = startOnOldState();

    assertThat(propose(server, NEW)).isEqualTo(KvOutcome.DONE);

    assertThat(store.snapshot().version()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesNewCommandsWhileAMemberOfTheLogRunsAnOlderRelease(boolean voter) {
    addServer("s2", true, 2);
    addServer("s3", voter, 1);
    Server server = startOnOldState();

    assertRefused(server, "server s3 runs an older release (state version 1, needed is 2)");
    versions.put("s3", 2);
    assertThat(propose(server, NEW)).isEqualTo(KvOutcome.DONE);
  }

  @Test
  void refusesNewCommandsWhileAMemberOfTheLogDoesNotAnswer() {
    addServer("s2", true, 2);
    versions.remove("s2");
    pool.is("s2", Status.FAILED);
    assertRefused(startOnOldState(), "server s2 does not answer");
  }

  @Test
  void refusesNewCommandsWhileAMemberOfTheLogIsNotInThePool() {
    log.addPeer("s2", true);
    assertRefused(startOnOldState(), "server s2 does not answer");
  }

  @Test
  void refusesNewCommandsWhileAServerOfAnOlderReleaseIsAboutToJoin() {
    pool.put(FakeClusterMembers.server("s4", 0));
    versions.put("s4", 1);
    Server server = startOnOldState();

    assertRefused(server, "server s4 runs an older release");
    pool.is("s4", Status.LEFT);
    assertThat(propose(server, NEW)).isEqualTo(KvOutcome.DONE);
  }

  @Test
  void callsNoServerOnceTheStateHasTheVersion() {
    Server server = startServer();
    propose(server, NEW);
    addServer("s2", true, 1);
    int before = reports;

    assertThat(propose(server, NEW)).isEqualTo(KvOutcome.DONE);
    assertThat(reports).isEqualTo(before);
  }

  @Test
  void restoresANewerStateOnlyWhenAllServersKnowItsVersion(@TempDir Path spool) throws IOException {
    var archive = new ByteArrayOutputStream();
    Server newer = new TestServer().server;
    propose(newer, new Command.RaiseVersion(StateVersion.latest()));
    newer.capability(SnapshotOperations.class).save().writeTo(archive);
    addServer("s2", true, 1);
    Server server = startOnOldState();
    long index = store.snapshot().index();

    assertThatThrownBy(() -> restore(server, archive, spool))
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("server s2 runs an older release");

    assertThat(store.snapshot().index()).isEqualTo(index);
    versions.put("s2", StateVersion.latest());
    restore(server, archive, spool);
    assertThat(store.snapshot().version()).isEqualTo(StateVersion.latest());
  }

  private static void restore(Server server, ByteArrayOutputStream archive, Path spool) {
    var in = new ByteArrayInputStream(archive.toByteArray());
    server
        .gateway()
        .execute(Envelope.ofSystem(), new SnapshotOperations.Restore(in, spool, false))
        .join();
  }

  private void addServer(String name, boolean voter, int version) {
    log.addPeer(name, voter);
    pool.put(FakeClusterMembers.server(name, 0, voter));
    versions.put(name, version);
  }

  private void assertRefused(Server server, String why) {
    long index = store.snapshot().index();
    assertThatThrownBy(() -> propose(server, NEW))
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageStartingWith("this cannot be written yet: " + why);
    assertThat(store.snapshot().index()).isEqualTo(index);
    assertThat(store.snapshot().version()).isOne();
  }

  private static Outcome propose(Server server, Command command) {
    return server.writes().propose(command).join();
  }

  private static Command set(String key) {
    return new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0);
  }

  /// A server that begins to lead a cluster with data of the first version.
  private Server startOnOldState() {
    store.apply(List.of(CommandCodec.encode(set("old"))));
    return startServer();
  }

  private Server startServer() {
    var time = new VirtualTime();
    Server server =
        Server.start(
            log,
            store,
            time,
            time,
            new SeededRandomSource(1),
            new SystemHeap(),
            ServerConfig.of("s1", "node", "dc1", "127.0.0.1"),
            new ClusterContext(
                pool,
                LogMembership.fixed("nobody joins in this test"),
                new Reports(),
                () -> "",
                AutopilotConfig.DEFAULT,
                Duration.ZERO,
                ServerObserver.NONE,
                "",
                RequestLimit.NONE));
    log.lead(true);
    return server;
  }

  /// Answers as far as [#versions] says.
  private final class Reports implements ServerClient {
    @Override
    public CompletableFuture<ServerReport> report(ClusterMember server) {
      reports++;
      Integer version = versions.get(server.name());
      return version == null
          ? CompletableFuture.failedFuture(new IllegalStateException("no answer"))
          : CompletableFuture.completedFuture(
              new ServerReport(server.id(), 0, 0, Duration.ZERO, "", "", "", 0, 0, version));
    }

    @Override
    public CompletableFuture<Void> adopt(ClusterMember server) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<ChecksumReport> checksums(ClusterMember server) {
      return CompletableFuture.completedFuture(new ChecksumReport(List.of(), true));
    }
  }
}
