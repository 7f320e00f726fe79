package org.consulkv.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawHttp2Client;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;

/// A leader with its API, a follower, a client agent, and a server of another datacenter.
final class ForwardingCluster implements AutoCloseable {
  final TestNetwork network = new TestNetwork();
  private final SystemTimers timers = new SystemTimers();
  final RunningApi leader;
  final RunningApi otherDatacenter = new RunningApi(network, "abroad", "dc2");

  /// The log of the follower.
  final DirectLog<Outcome> log = new DirectLog<>(new Store());

  /// How often the follower will find no leader.
  final AtomicInteger election = new AtomicInteger();

  final Server following;
  private final Map<String, FakeAgent> started = new HashMap<>();
  private final HttpServer follower;
  private final HttpServer client;

  /// @param settings of the follower and the client agent, in HCL
  ForwardingCluster(String... settings) {
    this(AclSettings.DISABLED, settings);
  }

  /// @param acl of the leader
  ForwardingCluster(AclSettings acl, String... settings) {
    this(acl, AclSettings.DISABLED, settings);
  }

  ForwardingCluster(AclSettings acl, AclSettings followerAcl, String... settings) {
    following = follower(log, timers, followerAcl);
    leader = new RunningApi(network, "leader", "dc1", acl);
    follower = start("follower", Optional.of(following), new Election(), network, settings);
    client = start("client", Optional.empty(), Leadership.NONE, network, settings);
  }

  static Server follower(DirectLog<Outcome> log, SystemTimers timers, AclSettings acl) {
    var empty = new Store();
    var _ =
        empty.apply(List.of(CommandCodec.encode(new Command.RaiseVersion(StateVersion.latest()))));
    return Server.start(
        log,
        empty,
        new SystemClock(),
        timers,
        new SystemRandomSource(),
        ServerConfig.of("follower", "id-of-the-follower", "dc1", "127.0.0.1", acl));
  }

  private HttpServer start(
      String name,
      Optional<Server> server,
      Leadership leadership,
      TestNetwork peers,
      String... settings) {
    Router router = peers.router("dc1", leadership, timers);
    FakeAgent agent =
        new FakeAgent(RunningApi.config(name, "dc1", settings), server, router, timers);
    started.put(name, agent);
    server.ifPresent(it -> it.tokens().connect(RemoteTokens.forDegradedServer(agent.cluster())));
    try {
      return HttpServer.start(agent, List.of(new ListenAddress.Tcp("127.0.0.1", 0)), List.of());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private final class Election implements Leadership {
    @Override
    public boolean leads() {
      return false;
    }

    @Override
    public Optional<InetSocketAddress> leader() {
      return election.getAndDecrement() > 0 ? Optional.empty() : TestNetwork.led("leader").leader();
    }
  }

  FakeAgent agent(String name) {
    return Objects.requireNonNull(started.get(name));
  }

  /// Starts a further client agent, which knows only the follower.
  HttpServer startAgentOfFollower() {
    var peers = new TestNetwork();
    peers.add("follower", "dc1", agent("follower").rpc());
    return start("second", Optional.empty(), Leadership.NONE, peers);
  }

  /// Lets other agents call the follower too.
  void announceFollower() {
    network.add("follower", "dc1", agent("follower").rpc());
  }

  /// A client of the follower's API.
  RawClient toFollower() throws IOException {
    return RawClient.to(follower.addresses().getFirst());
  }

  /// A client of the client agent's API.
  RawClient toClientAgent() throws IOException {
    return RawClient.to(client.addresses().getFirst());
  }

  /// A client of the client agent's API that uses HTTP/2.
  RawHttp2Client toClientAgentWithHttp2() throws IOException {
    return new RawHttp2Client(client.addresses().getFirst(), 1 << 30);
  }

  @Override
  public void close() {
    follower.close();
    client.close();
    following.close();
    leader.close();
    otherDatacenter.close();
    timers.close();
  }
}
