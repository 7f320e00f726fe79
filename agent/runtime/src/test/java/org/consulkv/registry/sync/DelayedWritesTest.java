package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.keycheck.KeyCheckCalls;
import org.consulkv.registry.keycheck.KeyCheckClient;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.local.SimulatedAgent;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.RpcRateLimiter;
import org.consulkv.server.Server;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Holds writes back between an agent and the leader, and delivers them after later ones. They must
/// change nothing, not even briefly: a critical status ends sessions.
@ParameterizedClass
@EnumSource(DelayedWritesTest.Hop.class)
class DelayedWritesTest {
  private static final String WEB =
      "{\"Name\":\"web\",\"Check\":{\"TTL\":\"99h\",\"Status\":\"passing\"}}";
  private static final String CHECK = "service:web";

  /// The connection on which the writes are delayed.
  enum Hop {
    CLIENT_TO_FOLLOWER,
    CLIENT_FORWARDED_TO_LEADER,
    SERVER_TO_LEADER
  }

  private final Hop hop;
  private final SimulatedAgent leader = new SimulatedAgent();
  private final VirtualTime time = leader.time;
  private final SeededRandomSource random = new SeededRandomSource(1);
  private final RpcMethods leaderMethods = new RpcMethods();
  private final List<Runnable> held = new ArrayList<>();
  private int toHold;
  private Agent agent;

  private record Agent(SimulatedAgent local, AntiEntropy sync, KeyCheckClient keyChecks) {}

  DelayedWritesTest(Hop hop) {
    this.hop = hop;
    leader.log.lead(true);
    var _ =
        RegistryOperations.operations(
            router(leaderMethods, true, false), Optional.of(leader.server), leaderMethods);
    agent = startAgent();
  }

  @Test
  void aRegistrationDoesNotOutliveItsRetryAndADeregistration() {
    toHold = 1;
    agent.local.service(WEB);
    time.advance(Duration.ofSeconds(1));
    assertThat(leader.catalogIds()).contains("web");
    agent.local.registrations.deregisterService("web");

    assertLateWritesChangeNothing();
    assertThat(leader.catalogIds()).isEmpty();
  }

  @Test
  void aDeregistrationDoesNotRemoveACheckThatWasRegisteredAgain() {
    String disk = "{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"99h\"}";
    agent.local.check(disk);
    toHold = 1;
    agent.local.registrations.deregisterCheck("disk");
    agent.local.check(disk);

    assertLateWritesChangeNothing();
    assertThat(leader.catalogIds()).containsExactly("disk");
  }

  @Test
  void aStatusIsRevokedEvenIfTheNextOneNeedsNoWrite() {
    agent.local.service(WEB);
    toHold = Integer.MAX_VALUE;
    agent.local.result(CHECK, CheckStatus.CRITICAL, "");
    agent.local.result(CHECK, CheckStatus.PASSING, "");

    assertLateWritesChangeNothing();
    assertThat(leader.catalogCheck(CHECK).status()).isEqualTo("passing");
  }

  @Test
  void aRestartRevokesTheWritesOfTheEarlierRun() {
    toHold = Integer.MAX_VALUE;
    agent.local.service(WEB);
    agent.sync.close();
    agent = startAgent();

    assertLateWritesChangeNothing();
    assertThat(leader.catalogIds()).isEmpty();
  }

  @Test
  void aNewTermDoesNotDelayWrites() {
    leader.log.lead(false);
    leader.log.lead(true);
    agent.local.service(WEB);
    assertThat(leader.catalogIds()).contains("web");
  }

  @Test
  void aResultOfAKeysCheckDoesNotReplaceALaterOne() {
    Key key = new Key(Bytes.utf8("key"));
    var own = new Binding.OwnCheck("node1", "tcp", "", Bytes.utf8("{}"), Duration.ZERO, "critical");
    leader.server.writes().propose(new KvCommand.Set(key, Bytes.EMPTY, 0)).join();
    leader
        .server
        .writes()
        .propose(new ExtendedKvCommand.Bind(key, new Binding(List.of(), own, Duration.ZERO)))
        .join();
    String id =
        leader.store.snapshot().first(BindingTables.ID, key, WatchSet.NONE).orElseThrow().ownId();

    toHold = 1;
    for (String status : List.of("warning", "passing")) {
      var stored = agent.keyChecks.report(List.of(new CheckResult(id, status, "")));
      time.advance(Duration.ofSeconds(1));
      assertThat(stored).isCompleted();
    }

    assertThat(leader.store.snapshot().first(BindingTables.STATUS_ID, key, WatchSet.NONE))
        .map(row -> row.history().status())
        .contains("passing");
    assertLateWritesChangeNothing();
  }

  private void assertLateWritesChangeNothing() {
    toHold = 0;
    time.advance(Duration.ofMinutes(30));
    long index = leader.store.snapshot().index();
    assertThat(held).isNotEmpty();
    held.forEach(Runnable::run);
    assertThat(leader.store.snapshot().index()).isEqualTo(index);
  }

  /// Starts a follower that shares the leader's store, and an agent without registrations.
  private Agent startAgent() {
    var log = new DirectLog<Outcome>(leader.store);
    log.follow(Duration.ZERO);
    Server follower = Server.start(log, leader.store, time, time, random, leader.server.config());
    var methods = new RpcMethods();
    Cluster cluster =
        RegistryOperations.operations(
            router(leaderMethods, false, hop != Hop.CLIENT_TO_FOLLOWER),
            Optional.of(follower),
            methods);
    if (hop != Hop.SERVER_TO_LEADER) {
      cluster =
          RegistryOperations.operations(
              router(methods, false, hop == Hop.CLIENT_TO_FOLLOWER),
              Optional.empty(),
              new RpcMethods());
    }
    NodeCatalog catalog = RegistryOperations.catalog(cluster);
    var local = new SimulatedAgent();
    var sync =
        AntiEntropy.start(
            local.state, catalog, time, random, Runnable::run, () -> 3, SyncIntervals.DEFAULT);
    return new Agent(local, sync, new NodeKeyChecks(cluster, catalog.writer(), "node1", () -> ""));
  }

  private Router router(RpcMethods target, boolean leads, boolean delays) {
    var cluster = new FakeCluster();
    cluster.server("target", "dc1");
    cluster.leader = Optional.of("target");
    cluster.leads = leads;
    return new Router(
        new Connection(target, delays),
        cluster,
        cluster,
        Router.RouterConfig.of("dc1", Duration.ofSeconds(7), () -> 3),
        time,
        time,
        random,
        RpcRateLimiter.NONE,
        _ -> {});
  }

  private final class Connection implements RpcClient {
    private final RpcMethods target;
    private final boolean delays;

    Connection(RpcMethods target, boolean delays) {
      this.target = target;
      this.delays = delays;
    }

    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      var handler = target.handler(method).orElseThrow();
      boolean writes =
          method.equals(CatalogCalls.CHANGE.name()) || method.equals(KeyCheckCalls.REPORT.name());
      if (!delays || !writes || toHold == 0) {
        return handler.answer(request);
      }
      toHold--;
      held.add(() -> assertThat(handler.answer(request)).isCompleted());
      return CompletableFuture.failedFuture(new RpcException(RpcException.Reason.LOST, "held"));
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
