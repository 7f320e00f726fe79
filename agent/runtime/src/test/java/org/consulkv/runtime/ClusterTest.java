package org.consulkv.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.cache.view.ViewCalls;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.sync.CatalogCalls;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.registry.sync.RegistryOperations;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.operation.OperationHandler;
import org.consulkv.routing.operation.RemoteFailure;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceLookup;
import org.consulkv.server.discovery.catalog.ProxyDefaultsRead;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.discovery.fence.RenewFence;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.keyvalue.keycheck.MoveChecks;
import org.consulkv.server.security.acl.ResolveToken;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A leader and a follower that share one state, a client agent, and the leader of another
/// datacenter. All deny by default, and run on the test's thread.
class ClusterTest {
  private static final String ROOT = "root";
  private static final SyncReads.View VIEW = new SyncReads.View("node1");
  private static final InstanceLookup INSTANCES =
      new InstanceLookup("web", HealthReads.Target.DIRECT, "");
  private static final CatalogWrites.Change REGISTER = register("");

  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final TestAgent leader = new TestAgent("dc1", store, true);
  private final TestAgent follower = new TestAgent("dc1", store, false);
  private final TestAgent otherDatacenter = new TestAgent("dc2", new Store(), true);
  private final FakeCluster network = new FakeCluster();
  private final Cluster client = declared(network, Optional.empty(), new RpcMethods());
  private final List<Observed> observed = new ArrayList<>();

  private record Observed(
      String datacenter, String token, Provenance provenance, boolean isRevoked) {}

  /// A server, with its audit events and the calls that its request limit has counted.
  private final class TestAgent implements CallAudit.Recorder {
    final FakeCluster network = new FakeCluster();
    final RpcMethods methods = new RpcMethods();
    final List<String> audited = new ArrayList<>();
    final List<String> limited = new ArrayList<>();
    final DirectLog<Outcome> log;
    final Server server;
    final Cluster cluster;
    boolean isOverLimit;

    TestAgent(String datacenter, Store state, boolean leads) {
      log = new DirectLog<>(state);
      var config =
          ServerConfig.of(
              "s",
              "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11",
              datacenter,
              "127.0.0.1",
              new AclSettings(true, false, datacenter, ROOT));
      ClusterContext alone = ClusterContext.none(config);
      var context =
          new ClusterContext(
              alone.pool(),
              alone.membership(),
              alone.calls(),
              () -> datacenter,
              alone.autopilot(),
              alone.heartbeat(),
              alone.observer(),
              "",
              (kind, name, _) -> {
                limited.add(kind + " " + name);
                if (isOverLimit) {
                  throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, "rate limit exceeded");
                }
              });
      server =
          Server.start(
              log,
              state,
              time,
              time,
              new SeededRandomSource(1),
              ProcessResources.system(),
              config,
              context);
      network.leads = leads;
      network.peer = new RpcPeer("10.0.0.2:1", "", "", true, "");
      if (leads) {
        log.lead(true);
      } else {
        log.follow(Duration.ZERO);
        log.nameLeader("leader");
      }
      methods.audit().connect(this);
      cluster = declared(network, Optional.of(server), methods);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> record(
        CallAudit.Call call, Function<AuditTrail, CompletableFuture<T>> action) {
      audited.add(call.operation() + " " + call.method() + " " + call.peer().ip());
      return AsyncErrors.attempt(() -> action.apply(AuditTrail.NONE)).copy();
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> recordRead(
        CallAudit.Call call, Function<AuditTrail, CompletableFuture<T>> action) {
      return record(call, action);
    }

    void degrade() {
      log.health().set(new ServerCondition(ServerCondition.Cause.SLOW_DISK, "slow"));
    }

    boolean hasNode() {
      return server
          .gateway()
          .read(Envelope.ofSystem(), VIEW, QueryOptions.STALE)
          .join()
          .value()
          .node()
          .isPresent();
    }
  }

  ClusterTest() {
    follower.network.server("leader", "dc1", leader.methods);
    follower.network.leader = Optional.of("leader");
    follower.network.server("abroad", "dc2", otherDatacenter.methods);
    network.server("follower", "dc1", follower.methods);
    client.observe((datacenter, token, provenance, isRevoked) ->
        observed.add(new Observed(datacenter, token, provenance, isRevoked)));
  }

  private static Cluster declared(
      FakeCluster network, Optional<Server> server, RpcMethods methods) {
    Cluster cluster = RegistryOperations.operations(network.router(1, 100), server, methods);
    cluster.add(QueryFailover.OPERATIONS);
    cluster.add(List.of(RemoteTokens.OPERATION, RemoteOperation.read(ViewCalls.INSTANCES)));
    return cluster;
  }

  private static CatalogWrites.Change register(String output) {
    var node = new Node("", "node1", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    Check check = Check.of("node1", "c", "c", "").withResult("passing", output);
    return new CatalogWrites.Change(
        new CatalogCommand.Register(node, false, Optional.empty(), List.of(check)), true);
  }

  private static ErrorKind kindOf(CompletableFuture<?> failed) {
    return ((ApiException) failed.exceptionNow()).kind();
  }

  @Test
  void aWriteRunsOnTheLeaderWhicheverAgentStartsIt() {
    assertThat(leader.cluster.execute(REGISTER, ROOT)).isCompleted();
    assertThat(follower.cluster.execute(REGISTER, ROOT)).isCompleted();
    assertThat(client.execute(REGISTER, ROOT)).isCompleted();

    assertThat(leader.hasNode()).isTrue();
    assertThat(leader.network.asked).isEmpty();
    assertThat(follower.network.asked).containsExactly("leader", "leader");
    assertThat(client.router().writes()).isEqualTo(1);
  }

  @Test
  void aForwardedWriteIsNotForwardedAgain() {
    leader.network.leads = false;
    leader.network.leader = Optional.of("follower");
    leader.network.server("follower", "dc1", follower.methods);

    CompletableFuture<Void> write = follower.cluster.execute(REGISTER, ROOT);
    follower.network.time.advance(FakeCluster.HOLD);

    assertThat(kindOf(write)).isEqualTo(ErrorKind.NO_LEADER);
    assertThat(RpcErrors.isOutage(write.exceptionNow())).isTrue();
    assertThat(leader.network.asked).isEmpty();
  }

  @Test
  void aHealthyFollowerAnswersReadsItself() {
    leader.cluster.execute(REGISTER, ROOT).join();

    assertThat(client.read(VIEW, CallOptions.of(ROOT)).resultNow().value().checks()).hasSize(1);
    assertThat(follower.cluster.read(VIEW, CallOptions.of(ROOT))).isCompleted();
    assertThat(follower.network.asked).isEmpty();
  }

  @Test
  void aDegradedServerSendsAllItsReadsToAnotherOne() {
    follower.degrade();
    CallOptions stale = CallOptions.of(ROOT, QueryOptions.STALE);

    assertThat(follower.cluster.read(VIEW, stale)).isCompleted();
    assertThat(follower.cluster.read(new SyncReads.NodeEntry("node1"), stale)).isCompleted();
    assertThat(follower.cluster.read(new ProxyDefaultsRead(), stale)).isCompleted();

    assertThat(follower.network.asked).containsExactly("leader", "leader", "leader");
  }

  @Test
  void aDegradedServerLetsTheCallerTryTheNextOne() {
    follower.degrade();
    var refused = client.read(VIEW, CallOptions.of(ROOT).withoutHolding());
    network.server("leader", "dc1", leader.methods);

    assertThat(RpcErrors.isOutage(refused.exceptionNow())).isTrue();
    assertThat(client.read(VIEW, CallOptions.of(ROOT))).isCompleted();
    assertThat(follower.network.asked).isEmpty();
  }

  @Test
  void aServerForwardsOnlyCacheableReadsToAnotherDatacenter() {
    CallOptions elsewhere = CallOptions.of(ROOT).in("dc2");
    assertThat(client.execute(REGISTER, elsewhere).exceptionNow())
        .hasMessageContaining("cannot leave");
    assertThat(client.read(VIEW, elsewhere).exceptionNow()).hasMessageContaining("cannot leave");
    assertThat(otherDatacenter.hasNode()).isFalse();

    assertThat(follower.cluster.execute(REGISTER, elsewhere)).isCompleted();
    assertThat(client.read(INSTANCES, elsewhere)).isCompleted();

    assertThat(otherDatacenter.hasNode()).isTrue();
    assertThat(leader.hasNode()).isFalse();
    assertThat(observed).extracting(Observed::datacenter).containsExactly("dc2");
    assertThat(client.read(INSTANCES, CallOptions.of(ROOT).in("dc3")).exceptionNow())
        .hasMessage("No path to datacenter")
        .matches(RpcErrors::isOutage);
  }

  @Test
  void errorsKeepTheirKindOverTwoHops() {
    CompletableFuture<Void> denied = client.execute(REGISTER, "");
    var invalid = client.execute(new MoveChecks("node1", "node1"), ROOT);

    assertThat(kindOf(denied)).isEqualTo(ErrorKind.FORBIDDEN);
    assertThat(kindOf(invalid)).isEqualTo(ErrorKind.BAD_REQUEST);
    assertThat(invalid.exceptionNow()).matches(RemoteFailure::isReported);
    assertThat(observed)
        .as("the denial shows the present permissions")
        .singleElement()
        .matches(it -> !it.isRevoked() && it.provenance().permissions() != 0);
  }

  @Test
  void theObserverLearnsOfAnUnknownTokenFromEveryKindOfCall() {
    List<Operation> operations =
        List.of(REGISTER, register("x".repeat(20_000)), VIEW, new ResolveToken());

    for (Operation operation : operations) {
      assertThatThrownBy(client.call(operation, CallOptions.of("gone"))::join)
          .hasCauseInstanceOf(UnknownTokenException.class);
    }

    assertThat(observed)
        .hasSize(4)
        .allMatch(
            it -> it.isRevoked() && it.token().equals("gone") && it.provenance().stateIndex() > 0);
  }

  @Test
  void aServerWithoutALeaderEndsTheWatchesOfAgentsAndRefusesWhatNeedsALeader() {
    var options = CallOptions.of(ROOT, QueryOptions.STALE.blocking(1000, Duration.ofMinutes(5)));
    var watch = client.read(INSTANCES, options);
    network.server("leader", "dc1", leader.methods);
    assertThat(follower.server.waitingQueries()).isOne();

    follower.log.follow(Duration.ofSeconds(4));
    time.advance(Duration.ofSeconds(4));

    assertThat(watch).isNotDone();
    assertThat(leader.server.waitingQueries()).isOne();
    network.dead("leader");
    assertThat(client.execute(REGISTER, CallOptions.of(ROOT).withoutHolding()))
        .isCompletedExceptionally();
    assertThat(follower.network.asked).isEmpty();
  }

  @Test
  void theWatchOfAServerWithoutALeaderMovesToAnotherServer() {
    var options = CallOptions.of(ROOT, QueryOptions.STALE.blocking(1000, Duration.ofMinutes(5)));
    var watch = follower.cluster.read(INSTANCES, options);

    follower.log.follow(Duration.ofSeconds(4));
    time.advance(Duration.ofSeconds(4));

    assertThat(watch).isNotDone();
    assertThat(leader.server.waitingQueries()).isOne();
  }

  @Test
  void theUnknownTokenOfAPreparedQueryDoesNotRevokeTheCallers() {
    var query =
        new PreparedQuery(
            new QueryId(new UUID(0, 0)),
            "q",
            "",
            "gone",
            PreparedQuery.ServiceQuery.of("web"),
            "",
            PreparedQuery.Template.NONE,
            0,
            0);
    leader
        .server
        .gateway()
        .execute(Envelope.ofSystem(), new QueryOperations.Create("", query))
        .join();

    var result =
        client.execute(
            new QueryOperations.Execute("q", new ExecuteOptions(0, false, "", "", "")), ROOT);

    assertThat(result.exceptionNow())
        .hasMessage("ACL not found")
        .isNotInstanceOf(UnknownTokenException.class);
    assertThat(observed).isEmpty();
  }

  @Test
  void theProvenanceHasOnlyThePermissionsOfTheCallsOwnToken() {
    long own = client.call(VIEW, CallOptions.of(ROOT)).resultNow().provenance().permissions();

    assertThat(own).isNotZero();
    assertThat(
            client
                .call(new ResolveToken(), CallOptions.of(ROOT))
                .resultNow()
                .provenance()
                .permissions())
        .isEqualTo(own);
    assertThat(
            follower
                .cluster
                .call(VIEW, CallOptions.of(ROOT))
                .resultNow()
                .provenance()
                .permissions())
        .isZero();
  }

  @Test
  void aLongRequestIsNotDecodedForATokenWithoutPermissions() {
    Bytes garbage = Bytes.utf8("\7".repeat(20_000));
    Function<String, CompletableFuture<Bytes>> send =
        token ->
            leader
                .methods
                .handler("catalog.change")
                .orElseThrow()
                .answer(
                    OperationHandler.FRAME.encodeRequest(
                        new OperationsCodec.OperationCall(
                            CallOptions.of(token),
                            garbage,
                            false,
                            false,
                            new OperationsCodec.Fence("", 0),
                            0,
                            Optional.empty(),
                            Duration.ZERO)));

    assertThat(send.apply("").join().toUtf8()).contains("Permission denied");
    assertThatThrownBy(send.apply(ROOT)::join).hasMessageContaining("malformed request");
  }

  @Test
  void onlyAServerActsForItsAgentWithoutAToken() {
    var renewal = new RenewFence("any");

    assertThat(follower.cluster.execute(renewal, "")).isCompleted();
    assertThat(kindOf(follower.cluster.execute(REGISTER, "")))
        .as("not declared so")
        .isEqualTo(ErrorKind.FORBIDDEN);
    assertThat(client.execute(renewal, ROOT).exceptionNow()).hasMessage("another node");
    assertThat(kindOf(client.execute(new RenewFence("node1"), ""))).isEqualTo(ErrorKind.FORBIDDEN);

    follower.network.peer = network.peer;
    assertThat(follower.cluster.execute(renewal, "").exceptionNow())
        .hasMessageContaining("the call needs a token");
  }

  @Test
  void everyServerOnTheWayAuditsAndLimitsAWrite() {
    client.execute(REGISTER, ROOT).join();

    assertThat(follower.audited).containsExactly("register catalog.change 10.0.0.1");
    assertThat(leader.audited).containsExactly("register catalog.change 10.0.0.2");
    assertThat(follower.limited).containsExactly("WRITE catalog.change");
    assertThat(leader.limited).containsExactly("LEADER_WRITE catalog.change");
  }

  @Test
  void aServerOverItsLimitForwardsNothingButServesItsOwnAgent() {
    follower.isOverLimit = true;

    assertThat(kindOf(client.execute(REGISTER, ROOT))).isEqualTo(ErrorKind.TOO_MANY_REQUESTS);
    assertThat(follower.network.asked).isEmpty();
    assertThat(follower.cluster.execute(REGISTER, ROOT)).isCompleted();
  }

  @Test
  void housekeepingIsNeitherAuditedNorLimited() {
    for (Operation operation :
        List.of(new ResolveToken(), new RenewFence("node1"), new SyncReads.NodeEntry("node1"))) {
      assertThat(client.call(operation, CallOptions.of(ROOT))).isCompleted();
    }

    assertThat(List.of(follower.audited, follower.limited, leader.audited, leader.limited))
        .allMatch(List::isEmpty);
  }

  @Test
  void aPurgeEndsTheWaitOfAnAgent() {
    QueryOptions blocking = QueryOptions.STALE.blocking(Long.MAX_VALUE / 2, Duration.ofMinutes(1));
    var waiting = follower.cluster.read(VIEW, CallOptions.of(ROOT, blocking).in("dc2"));
    assertThat(waiting).isNotDone();

    var _ =
        otherDatacenter
            .server
            .store()
            .apply(List.of(CommandCodec.encode(new HistoryCommand.Purge(Key.of("a")))));

    assertThat(waiting).isCompleted();
  }

  @Test
  void cancellingEndsTheWaitOnEveryServer() {
    CallOptions blocking =
        CallOptions.of(
            ROOT, QueryOptions.STALE.blocking(Long.MAX_VALUE / 2, Duration.ofMinutes(1)));
    var calls =
        List.of(
            client.read(VIEW, blocking),
            client.read(INSTANCES, blocking.in("dc2")),
            leader.cluster.read(VIEW, blocking));
    List<Server> servers = List.of(follower.server, otherDatacenter.server, leader.server);
    assertThat(servers).map(Server::waitingQueries).containsOnly(1);

    calls.forEach(call -> call.cancel(false));

    assertThat(servers).map(Server::waitingQueries).containsOnly(0);
  }

  @Test
  void aReceivedCallRunsUntilItWaitsForAChangeOrIsEncoded() {
    var methods = new RpcMethods();
    List<Runnable> encodings = new ArrayList<>();
    new Cluster(
            leader.cluster.router(),
            Optional.of(leader.server),
            methods,
            new CallWorkers(encodings::add, leader.cluster.router().timers()),
            RequestLog.NO_WARNINGS)
        .add(NodeCatalog.OPERATIONS);
    List<QueryOptions> idle = new ArrayList<>();
    Function<QueryOptions, RunningCall> cancelled =
        query -> {
          var frame =
              new OperationsCodec.OperationCall(
                  CallOptions.of(ROOT, query),
                  CatalogCalls.VIEW.encodeRequest(VIEW),
                  false,
                  false,
                  new OperationsCodec.Fence("", 0),
                  0,
                  Optional.empty(),
                  Duration.ZERO);
          var call =
              (RunningCall)
                  methods
                      .handler("catalog.view")
                      .orElseThrow()
                      .answer(OperationHandler.FRAME.encodeRequest(frame));
          call.whenIdle(() -> idle.add(query));
          call.cancel(false);
          return call;
        };
    QueryOptions blocking = QueryOptions.STALE.blocking(Long.MAX_VALUE / 2, Duration.ofMinutes(1));

    RunningCall immediate = cancelled.apply(QueryOptions.STALE);
    assertThat(cancelled.apply(blocking)).isCancelled();
    assertThat(idle).containsExactly(blocking);

    List.copyOf(encodings).forEach(Runnable::run);
    assertThat(immediate).isCompleted();
  }

  @Test
  void aComparingReadWaitsOnlyIfItsCallerIsUpToDate() {
    var checks =
        new NodeKeyChecks(
            client, new FencedWriter(client, "node1", () -> ROOT), "node1", () -> ROOT);

    assertThat(checks.awaitAssigned(-1, "")).isCompleted();
    assertThat(checks.awaitAssigned(0, "")).isNotDone();
  }

  @Test
  void anAgentWithAnUnknownTokenStillSyncsAndDeregisters() {
    var catalog =
        new NodeCatalog(
            client,
            new FencedWriter(client, "node1", () -> "gone"),
            "node1",
            () -> "gone",
            _ -> {},
            () -> {});

    assertThat(catalog.view()).isCompletedWithValue(CatalogView.EMPTY);
    assertThat(catalog.held(List.of("web"))).isCompleted();
    assertThat(catalog.change(REGISTER.request(), ROOT)).isCompleted();
  }
}
