package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.Readiness;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.cluster.upgrade.UpgradeOperations;
import org.consulkv.server.cluster.upgrade.UpgradeOperations.Finalize;
import org.consulkv.server.cluster.upgrade.UpgradeOperations.Finalized;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.peer.ChecksumReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.keyvalue.keycheck.MoveChecks;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.radix.WatchSet;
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
  private static final Command NEW = new ExtendedKvCommand.CreateSecret("secret");
  private static final int BOUND_KEYS = 40;
  private static final int PREVIOUS = StateVersion.OF_PREVIOUS_RELEASE;

  private static final int LATEST = StateVersion.latest();

  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final FakeClusterMembers pool = new FakeClusterMembers();

  /// The version that each server reports; one that is not there does not answer.
  private final Map<String, Integer> versions = new HashMap<>();

  @Test
  void givesANewClusterTheLatestVersion() {
    addServer("s2", true, LATEST);

    startServer();

    assertThat(store.snapshot().version()).isEqualTo(LATEST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givesANewClusterTheVersionOfItsOldestServer(boolean isMember) {
    addServer("s2", true, LATEST);
    announce("s3", PREVIOUS);
    if (isMember) {
      log.addPeer("s3", true);
    }

    startServer();

    assertThat(store.snapshot().version()).isEqualTo(PREVIOUS);
  }

  @ParameterizedTest
  @ValueSource(ints = {PREVIOUS, 6})
  void usesTheVersionThatAFailedServerOfANewClusterHasAnnounced(int version) {
    addServer("s2", true, version);
    versions.remove("s2");
    pool.is("s2", Status.FAILED);

    startServer();

    assertThat(store.snapshot().version()).isEqualTo(version);
    assertThat(store.snapshot().isNew()).isFalse();
  }

  @Test
  void leavesRoomForThePreviousReleaseIfAMemberOfANewClusterIsUnknown() {
    log.addPeer("s2", true);

    startServer();

    assertThat(store.snapshot().version()).isEqualTo(StateVersion.OF_PREVIOUS_RELEASE);
  }

  @Test
  void appendsNoCommandBeforeTheVersionOfANewCluster() {
    var proposed = new ArrayList<Command>();
    var outcomes = new ArrayList<CompletableFuture<Outcome>>();
    StateUpgrade upgrade = upgradeWithSlowLog(proposed, outcomes);
    Bytes write = CommandCodec.encode(set("a"));

    // The state of a leader that has not started may be empty only because it is being replayed.
    assertNoLeader(upgrade.propose(write));
    assertThat(proposed).isEmpty();

    upgrade.start();
    CompletableFuture<Outcome> first = upgrade.propose(write);
    outcomes.getFirst().completeExceptionally(new LogException(Reason.UNKNOWN, "lost"));
    assertNoLeader(first);

    var _ = upgrade.propose(write);
    var raise = new Command.RaiseVersion(LATEST);
    assertThat(proposed).containsExactly(raise, raise);
    outcomes.getLast().complete(new Outcome.VersionRaised());
    assertThat(proposed).containsExactly(raise, raise, set("a"));
  }

  @Test
  void letsTheNextLeaderOfANewClusterSetTheVersion() {
    log.failWith(Reason.UNKNOWN);
    startServer();
    log.lead(false);
    log.failWith(null);

    log.lead(true);

    assertThat(store.snapshot().version()).isEqualTo(LATEST);
  }

  @Test
  void holdsReadsAndWritesUntilANewClusterHasItsVersion() {
    log.failWith(Reason.UNKNOWN);
    Server server = startServer();
    log.failWith(null);

    CompletableFuture<Void> read = server.reads().barrier(Consistency.DEFAULT);
    CompletableFuture<Integer> write = execute(server, new VersionOfContext());
    assertThat(read).isNotDone();
    assertThat(write).isNotDone();

    time.advance(Duration.ofSeconds(3));
    assertThat(read).isCompleted();
    assertThat(write).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(LATEST);
  }

  /// A write that depends on the version.
  private record VersionOfContext() implements Action<Integer> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Integer> run(Context context) {
      return CompletableFuture.completedFuture(context.snapshot().version());
    }
  }

  @Test
  void keepsTheVersionOfANewClusterWhenAnOlderSnapshotIsRestored(@TempDir Path spool)
      throws IOException {
    var archive = new ByteArrayOutputStream();
    startOnOldState().capability(SnapshotOperations.class).save().writeTo(archive);
    Server fresh = new TestServer().server;

    restore(fresh, archive, spool);

    assertThat(fresh.store().keys()).isOne();
    assertThat(fresh.store().snapshot().version()).isEqualTo(LATEST);
  }

  @Test
  void finalizesAnUpgradeOnce() {
    addServer("s2", true, LATEST);
    Server server = startOnOldState();
    assertThat(execute(server, new UpgradeOperations.Status()).join().canFinalize()).isTrue();

    assertThat(execute(server, new Finalize()))
        .isCompletedWithValue(new Finalized(PREVIOUS, LATEST));
    assertThat(store.snapshot().version()).isEqualTo(LATEST);

    versions.remove("s2");
    assertThat(execute(server, new Finalize())).isCompletedWithValue(new Finalized(LATEST, LATEST));
  }

  @Test
  void refusesToFinalizeAndNamesEachServerThatIsOlderOrSilent() {
    addServer("s2", false, PREVIOUS);
    addServer("s3", true, LATEST);
    versions.remove("s3");

    assertNotFinalized("server s2 runs an older release", "server s3 does not answer");
  }

  @Test
  void refusesToFinalizeWhileThisServerIsTheOlderOne() {
    addServer("s2", true, LATEST + 1);

    assertNotFinalized("server node runs an older release");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void raisesAnOldStateThatHasTheReservedNameWithoutAskingAnyServer(int version) {
    log.addPeer("silent", true);
    Node node =
        new Node(
            new UUID(1, 1).toString(),
            AgentlessNode.NAME,
            "10.0.0.7",
            "dc1",
            null,
            null,
            Locality.NONE,
            0,
            0);
    Service web = Service.of(node.name(), "web1", "web", 80);
    Check check =
        new Check(
            node.name(),
            "c",
            "c",
            "passing",
            "",
            "",
            "web1",
            "web",
            null,
            "",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    apply(new CatalogCommand.Register(node, false, Optional.of(web), List.of(check)));
    bindKeys(node.name());
    apply(new Command.RaiseVersion(version));

    startServer();

    Snapshot state = store.snapshot();
    assertThat(state.version()).isEqualTo(PREVIOUS);
    assertThat(AgentlessNode.conflictingNode(state)).isEmpty();
    String name = "agentless-renamed-2";
    assertThat(state.first(CatalogTables.NODE_NAME, name, WatchSet.NONE).map(Node::id))
        .contains(node.id());
    assertThat(
            state
                .first(CatalogTables.SERVICE_ID, new NodeScopedId(name, "web1"), WatchSet.NONE)
                .map(Service::port))
        .contains(80);
    assertThat(
            state
                .first(CatalogTables.CHECK_ID, new NodeScopedId(name, "c"), WatchSet.NONE)
                .map(Check::status))
        .contains("passing");
    assertThat(state.rows(BindingTables.BINDINGS).toList())
        .hasSize(BOUND_KEYS)
        .allMatch(row -> row.binding().equals(bindingTo(name)));
  }

  @Test
  void keysFollowTheAgentThatHadTheReservedNameToItsNewOne() {
    var node =
        new Node(
            new UUID(1, 1).toString(),
            AgentlessNode.NAME,
            "10.0.0.7",
            "dc1",
            null,
            null,
            Locality.NONE,
            0,
            0);
    apply(new CatalogCommand.Register(node, false, Optional.empty(), List.of()));
    bindKeys(node.name());
    Server server = startServer();

    apply(
        new CatalogCommand.Register(
            node.withId(node.id(), "web"), false, Optional.empty(), List.of()));
    assertThat(execute(server, new MoveChecks(node.name(), "web")))
        .succeedsWithin(Duration.ofSeconds(30));

    assertThat(store.snapshot().rows(BindingTables.BINDINGS).toList())
        .hasSize(BOUND_KEYS)
        .allMatch(row -> row.binding().equals(bindingTo("web")));
  }

  private void bindKeys(String node) {
    for (int i = 0; i < BOUND_KEYS; i++) {
      apply(set("bound/" + i));
      apply(new ExtendedKvCommand.Bind(Key.of("bound/" + i), bindingTo(node)));
    }
  }

  private static Binding bindingTo(String node) {
    var probe =
        new Binding.OwnCheck(node, "tcp", "db:80", Bytes.utf8("{}"), Duration.ZERO, "critical");
    return new Binding(List.of(new Binding.CheckRef(node, "c")), probe, Duration.ofMinutes(1));
  }

  @Test
  void holdsReadsAndWritesUntilAnOldStateIsRaised() {
    log.failWith(Reason.UNKNOWN);
    Server server = startOnOldState();
    log.failWith(null);

    CompletableFuture<Void> read = server.reads().barrier(Consistency.DEFAULT);
    CompletableFuture<Integer> write = execute(server, new VersionOfContext());
    assertThat(read).isNotDone();
    assertThat(write).isNotDone();

    time.advance(Duration.ofSeconds(3));
    assertThat(read).isCompleted();
    assertThat(write).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(PREVIOUS);
  }

  @Test
  void servesNoOldStateAsAFollower() {
    log.failWith(Reason.UNKNOWN);
    Server server = startOnOldState();
    log.lead(false);

    assertThatThrownBy(server.reads()::snapshot).isInstanceOf(UnusableStateException.class);
    log.nameLeader("other");
    assertThat(execute(server, new Readiness.Probe(false)))
        .isCompletedWithValueMatching(
            it -> !it.ready() && it.description().contains("upgrade finalize"));
    apply(new Command.RaiseVersion(PREVIOUS));
    assertThat(server.reads().snapshot().version()).isEqualTo(PREVIOUS);
  }

  private void apply(Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }

  private void assertNotFinalized(String... reasons) {
    Server server = startOnOldState();

    assertThat(execute(server, new UpgradeOperations.Status()).join().canFinalize()).isFalse();
    assertThatThrownBy(() -> execute(server, new Finalize()).join())
        .cause()
        .hasMessageContainingAll(reasons);
    assertThat(store.snapshot().version()).isEqualTo(PREVIOUS);
  }

  private static <R> CompletableFuture<R> execute(Server server, Action<R> action) {
    return server.gateway().execute(Envelope.ofSystem(), action);
  }

  private static void assertNoLeader(CompletableFuture<?> outcome) {
    assertThat(LogErrors.isNoLeader(outcome.exceptionNow())).isTrue();
  }

  /// Records the commands that reach the log, and leaves their outcomes to the test.
  private StateUpgrade upgradeWithSlowLog(
      List<Command> proposed, List<CompletableFuture<Outcome>> outcomes) {
    var slow =
        new ReplicatedLog<Outcome>() {
          @Override
          public CompletableFuture<Outcome> propose(Bytes command) {
            proposed.add(CommandCodec.decode(command));
            outcomes.add(new CompletableFuture<>());
            return outcomes.getLast();
          }

          @Override
          public CompletableFuture<Void> readBarrier() {
            return log.readBarrier();
          }

          @Override
          public LogStatus status() {
            return log.status();
          }

          @Override
          public void onLeadership(LeadershipListener listener) {
            log.onLeadership(listener);
          }

          @Override
          public CompletableFuture<Void> compact() {
            return log.compact();
          }

          @Override
          public void close() {
            log.close();
          }
        };
    return new StateUpgrade(
        slow,
        store::snapshot,
        pool,
        new Reports(),
        new IndexJump(time, () -> ""),
        new Replication("dc1", ""),
        time,
        () -> {});
  }

  @Test
  void raisesTheStateOfAnOlderReleaseOnlyAsFarAsThePreviousOne() {
    Server server = startOnOldState();
    assertThat(propose(server, set("a"))).isEqualTo(KvOutcome.DONE);

    assertThat(store.snapshot().version()).isEqualTo(PREVIOUS);
  }

  @Test
  void refusesACommandOfALaterVersionUntilTheUpgradeIsFinalized() {
    addServer("s2", true, LATEST);
    Server server = startOnOldState();

    assertRefused(() -> propose(server, NEW));
    assertRefused(() -> server.writes().proposeAsLeader(NEW).join());

    execute(server, new Finalize()).join();
    long index = store.snapshot().index();
    propose(server, NEW);
    assertThat(store.snapshot().index()).isGreaterThan(index);
  }

  @Test
  void acceptsACommandOfALaterVersionThatArrivesBeforeANewClusterHasItsVersion() {
    log.failWith(Reason.UNKNOWN);
    Server server = startServer();
    log.failWith(null);

    long index = store.snapshot().index();
    propose(server, NEW);
    assertThat(store.snapshot().index()).isGreaterThan(index);
  }

  @Test
  void refusesToFinalizeWhileAMemberOfTheLogIsNotInThePool() {
    log.addPeer("s2", true);

    assertNotFinalized("server s2 does not answer");
  }

  @Test
  void refusesToFinalizeWhileAServerOfAnOlderReleaseIsAboutToJoin() {
    announce("s4", LATEST - 1);

    assertNotFinalized("server s4 runs an older release");
  }

  @Test
  void restoresASnapshotOfALaterVersionOnlyAfterTheUpgradeIsFinalized(@TempDir Path spool)
      throws IOException {
    var archive = new ByteArrayOutputStream();
    new TestServer().server.capability(SnapshotOperations.class).save().writeTo(archive);
    Server server = startOnOldState();

    assertRefused(() -> restore(server, archive, spool));

    execute(server, new Finalize()).join();
    restore(server, archive, spool);
    assertThat(store.keys()).isZero();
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
    announce(name, version);
  }

  private void announce(String name, int version) {
    pool.put(FakeClusterMembers.supporting(name, version));
    versions.put(name, version);
  }

  private void assertRefused(ThrowingCallable request) {
    long index = store.snapshot().index();
    assertThatThrownBy(request)
        .cause()
        .isInstanceOfSatisfying(
            ApiException.class, it -> assertThat(it.kind()).isEqualTo(ErrorKind.BAD_REQUEST))
        .hasMessageContaining("consul operator upgrade finalize");
    assertThat(store.snapshot().index()).isEqualTo(index);
    assertThat(store.snapshot().version()).isEqualTo(PREVIOUS);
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
    Server server =
        Server.start(
            log,
            store,
            time,
            time,
            new SeededRandomSource(1),
            ProcessResources.system(),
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
      Integer version = versions.get(server.name());
      return version == null
          ? CompletableFuture.failedFuture(new IllegalStateException("no answer"))
          : CompletableFuture.completedFuture(
              new ServerReport(
                  server.id(),
                  0,
                  0,
                  Duration.ZERO,
                  "",
                  "",
                  "",
                  0,
                  0,
                  version,
                  Duration.ZERO,
                  Duration.ZERO));
    }

    @Override
    public CompletableFuture<Void> adopt(ClusterMember server) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<String>> backups(ClusterMember server) {
      return ServerClient.none().backups(server);
    }

    @Override
    public CompletableFuture<ChecksumReport> checksums(ClusterMember server) {
      return CompletableFuture.completedFuture(new ChecksumReport(List.of(), true));
    }
  }
}
