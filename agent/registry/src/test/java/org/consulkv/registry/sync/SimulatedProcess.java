package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.serf.SerfEffect;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.SwimCodec;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Timers;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalAliasSource;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.registry.local.SimulatedAgent;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.jspecify.annotations.Nullable;

/// One process of an agent, with its gossip member, services and, on a server, state. Its timers
/// end with it.
final class SimulatedProcess implements ClusterMembers {
  final String name;
  final String id;
  final String ip;
  final Serf serf;
  final @Nullable Store store;
  final @Nullable DirectLog<Outcome> log;
  final @Nullable Server server;
  final Registrations registrations;
  final LocalState state;
  boolean running = true;
  private final SimulatedCluster cluster;
  private final AntiEntropy antiEntropy;
  private final CatalogEntryWatch entryWatch;
  private final List<Runnable> listeners = new ArrayList<>();
  private final Map<String, ClusterMember> reaped = new LinkedHashMap<>();
  private long wakeAtNanos = Long.MAX_VALUE;

  /// @param disk the state that an earlier process of this server left; null for a client agent
  SimulatedProcess(
      SimulatedCluster cluster, String name, String id, String ip, @Nullable Store disk) {
    this.cluster = cluster;
    this.name = name;
    this.id = id;
    this.ip = ip;
    store = disk;
    Map<String, String> tags =
        new TreeMap<>(Map.of("id", id, "role", disk == null ? "node" : "consul"));
    serf =
        new Serf(
            SerfConfig.LAN,
            new org.consulkv.gossip.swim.Node(
                name, Address.of(ip, 8301), TagCodec.encode(tags), ProtocolVersions.OURS),
            Keyring.NONE,
            new Swim.Dependencies(Delegate.NONE, SwimCodec::size, _ -> true, SwimMetrics.NONE),
            cluster.randomSource);
    Timers timers =
        (delay, action) ->
            cluster.time.after(
                delay,
                () -> {
                  if (running) {
                    action.run();
                  }
                });
    log = disk == null ? null : new DirectLog<>(cluster.replicated(disk));
    server =
        disk == null || log == null
            ? null
            : Server.start(
                log,
                disk,
                cluster.time,
                timers,
                cluster.randomSource,
                ProcessResources.system(),
                ServerConfig.of(name, id, "dc1", ip),
                ClusterContext.of(this));
    state =
        new LocalState(
            new Node(
                id,
                name,
                ip,
                "dc1",
                Map.of("lan", ip),
                Map.of("consul-network-segment", ""),
                Locality.NONE,
                0,
                0),
            cluster.time,
            new DeferredOutputs(timers, cluster.randomSource, Duration.ZERO),
            AgentTokens.DISABLED);
    CheckRunners runners =
        new CheckRunners(
            CheckSettings.DEFAULT,
            cluster.time,
            timers,
            cluster.randomSource,
            new LocalAliasSource(
                state, (_, _, _) -> () -> {}, Optional.empty(), () -> "", false, timers),
            state,
            () -> CheckTls.SYSTEM);
    registrations =
        new Registrations(
            state,
            runners,
            CheckSettings.DEFAULT,
            Optional.empty(),
            cluster.time,
            timers,
            Runnable::run);
    SimulatedCatalog catalog = new SimulatedCatalog(cluster, this);
    antiEntropy =
        AntiEntropy.start(
            state,
            catalog,
            timers,
            cluster.randomSource,
            Runnable::run,
            () -> 5,
            SyncIntervals.DEFAULT);
    entryWatch =
        CatalogEntryWatch.start(
            catalog::awaitEntryChange,
            timers,
            cluster.randomSource,
            SyncIntervals.DEFAULT.backoff(() -> 1, cluster.randomSource),
            antiEntropy::syncAll);
  }

  void register(String service) {
    registrations.register(
        SimulatedAgent.serviceOf("{\"Name\":\"%s\",\"Port\":80}".formatted(service)),
        Origin.REMOTE,
        false);
  }

  void step(SerfInput input) {
    if (!running) {
      return;
    }
    serf.on(input, cluster.time.nanos()).forEach(this::act);
    long next = serf.wakeAtNanos();
    if (next < wakeAtNanos) {
      wakeAtNanos = next;
      cluster.time.after(Duration.ofNanos(next - cluster.time.nanos()), () -> wake(next));
    }
  }

  private void wake(long planned) {
    if (planned == wakeAtNanos) {
      wakeAtNanos = Long.MAX_VALUE;
      step(new SerfInput.TimePassed());
    }
  }

  private void act(SerfEffect effect) {
    switch (effect) {
      case SerfEffect.SendPacket(var to, _, var messages) -> cluster.send(this, to, messages);
      case SerfEffect.StreamPing(var to, var ping, _) -> cluster.ping(this, to, ping);
      case SerfEffect.ExchangeState(var with) ->
          cluster.at(with).ifPresent(it -> cluster.exchange(this, it));
      case SerfEffect.EventOccurred(var event) -> happened(event);
      case SerfEffect.AppendToSnapshot(var line) -> cluster.remember(id, line);
      case SerfEffect.LeftPool _ -> running = false;
      default -> {}
    }
  }

  private void happened(PoolEvent event) {
    switch (event) {
      case PoolEvent.NameLost _ -> running = false; // the agent ends itself
      case PoolEvent.Joined(var member) -> {
        reaped.remove(member.name());
        if ("consul".equals(member.tags().get("role"))) {
          antiEntropy.serverDiscovered();
        }
      }
      case PoolEvent.Reaped(var member) ->
          reaped.put(member.name(), shown(member).with(Status.REAPED));
      default -> {}
    }
    listeners.forEach(Runnable::run);
  }

  void leave() {
    entryWatch.close();
    antiEntropy.close();
    step(new SerfInput.Leave());
  }

  /// Whether it knows a running server.
  boolean knowsServers() {
    return serf.members().stream()
        .anyMatch(
            it -> it.status() == MemberStatus.ALIVE && "consul".equals(it.tags().get("role")));
  }

  @Override
  public List<ClusterMember> members() {
    List<ClusterMember> all = new ArrayList<>(serf.members().stream().map(this::shown).toList());
    all.addAll(reaped.values());
    return all;
  }

  private ClusterMember shown(Member member) {
    boolean here = member.name().equals(name);
    Status status =
        switch (member.status()) {
          case ALIVE -> Status.ALIVE;
          case LEAVING -> Status.LEAVING;
          case LEFT -> Status.LEFT;
          case FAILED, NONE -> Status.FAILED;
        };
    String address = member.address().host();
    return new ClusterMember(
        member.name(),
        member.tags().getOrDefault("id", ""),
        address,
        here ? state.node().taggedAddresses() : null,
        here ? state.node().meta() : null,
        status,
        "consul".equals(member.tags().get("role"))
            ? Optional.of(new ServerPart(address + ":8300", 8300, true, 3, "1", Map.of()))
            : Optional.empty());
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public String toString() {
    return name + "/" + id.substring(0, 4) + "@" + ip;
  }
}
