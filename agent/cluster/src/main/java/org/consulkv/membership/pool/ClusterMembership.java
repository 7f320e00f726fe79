package org.consulkv.membership.pool;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.wire.KeyMismatchException;
import org.consulkv.membership.AddressFinder;
import org.consulkv.membership.Member;
import org.consulkv.membership.MemberEvent;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.membership.event.UserEvent;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.MemberEventPublisher.MemberEventLog;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This agent's membership in the gossip pools: the LAN pool of its datacenter and, for a server,
/// the WAN pool of all datacenters' servers.
///
/// Threading: thread-safe.
public final class ClusterMembership implements AutoCloseable {
  /// The steps for an agent that [#hasOtherGossipKey]. They keep its data.
  public static final String GOSSIP_KEY_ADVICE =
      "A join file that was saved before a rotation has the old key. Set encrypt to the key that"
          + " \"consul keyring -list-primary\" shows on a server. Stop the agent, delete"
          + " serf/*.keyring* in its data directory, which take precedence, and start it.";

  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final int MAX_JOIN_ERRORS = 8;

  /// How long the members from before a restart wait for an agent of a new `retry_join`.
  private static final Duration REJOIN_DELAY = Duration.ofSeconds(2);

  private final GossipServerDirectory servers;
  private final AgentReleases releases = new AgentReleases();
  private final OldAgents oldAgents;
  private final MemberEventPublisher events;
  private final String datacenter;
  private final BindingFile file;
  private final ClusterBinding binding;
  private final Pool lan;

  /// The pool may report events before the constructor has stored it.
  private final CompletableFuture<Pool> lanStarted = new CompletableFuture<>();

  private volatile Runnable disconnect = () -> {};
  private final Optional<Pool> wan;
  private final List<RetryJoin> retryJoins = new CopyOnWriteArrayList<>();
  private final Optional<WanAutoJoin> wanAutoJoin;
  private final String name;
  private final RandomSource randomSource;
  private final Executor mayBlock;

  private final AtomicBoolean advisedOnKey = new AtomicBoolean();
  private final Map<String, AgentException> joinErrors = new TreeMap<>(); // guarded by itself

  private ClusterMembership(
      AgentConfig config, AgentDependencies parts, AgentNetwork network, Metrics metrics) {
    datacenter = config.node().datacenter();
    name = config.node().name();
    randomSource = parts.randomSource();
    mayBlock = parts.resources().blocking();

    oldAgents = new OldAgents(name, () -> members(false));
    servers = new GossipServerDirectory(datacenter);
    events = new MemberEventPublisher(new MemberEventLog(config.role().server()));
    file = BindingFile.of(parts.identity().directory().map(DataDirectory::path), config, mayBlock);
    binding =
        new ClusterBinding(
            config.role().server(),
            BindingFile.fingerprints(config.join().lan()),
            file.load(),
            parts.clock(),
            new BindingEffects(parts.timers()));
    lan = Pool.start(config, parts, network, metrics, this::onPoolEvent, binding, false);
    lanStarted.complete(lan);
    boolean inWan = config.role().server() && config.ports().serfWan() > 0;
    try {
      wan =
          inWan
              ? Optional.of(
                  Pool.start(config, parts, network, metrics, this::onPoolEvent, null, true))
              : Optional.empty();
    } catch (AgentException e) {
      lan.close();
      throw e;
    }
    wanAutoJoin = wan.map(pool -> wanAutoJoin(pool, parts));
  }

  /// Starts the pools in the background; [#await] reports errors.
  ///
  /// @throws AgentException if the stored gossip keys cannot be read
  public static ClusterMembership start(
      AgentConfig config, AgentDependencies parts, AgentNetwork network, Metrics metrics) {
    return new ClusterMembership(config, parts, network, metrics);
  }

  /// Whether gossip will be encrypted, with the configured key or stored keys.
  public static boolean encrypts(AgentConfig config) {
    return !config.gossip().encrypt().key().isEmpty()
        || KeyringFile.of(config.gossip().encrypt(), config.process().dataDir(), false).exists();
  }

  private WanAutoJoin wanAutoJoin(Pool pool, AgentDependencies parts) {
    WanAutoJoin autoJoin =
        new WanAutoJoin(
            servers::servers,
            pool::alive,
            address -> JoinAttempt.join(pool.await(), address),
            parts.timers(),
            parts.randomSource(),
            mayBlock);
    servers.onChange(autoJoin::joinMissing);
    return autoJoin;
  }

  private void onPoolEvent(PoolEvent event, boolean inWan) {
    if (!inWan) {
      releases.onPoolEvent(event);
      oldAgents.onPoolEvent(event);
      binding.onPoolEvent(event);
    }
    servers.onPoolEvent(event, inWan);
    events.onPoolEvent(event, inWan);
  }

  /// Completes when another member has this agent's name and most members accept that one. This
  /// agent must stop then.
  public CompletableFuture<Void> nameLost() {
    return events.nameLost();
  }

  /// Waits until the pools have started.
  ///
  /// @throws AgentException if one cannot start
  public void await() {
    GossipPool _ = lan.await();
    wan.ifPresent(Pool::await);
  }

  /// The members of the LAN or WAN pool. The WAN pool of a client agent is empty.
  public List<Member> members(boolean inWan) {
    return inWan ? wan.map(Pool::members).orElse(List.of()) : lan.members();
  }

  /// The number of client agents in the LAN pool that are alive.
  public long clients() {
    return lan.clients();
  }

  /// The number of members of the LAN pool, in any status.
  public int size() {
    return lan.size();
  }

  /// This agent as a member of the LAN pool.
  public Member self() {
    return lan.self();
  }

  String datacenter() {
    return datacenter;
  }

  /// The servers according to gossip. Calls are routed with [VerifiedServers].
  public ServerDirectory servers() {
    return servers;
  }

  /// The server ports of HashiCorp Consul's servers that are alive in the LAN pool, by name.
  public Map<String, InetSocketAddress> consulServers() {
    return servers.consulServers();
  }

  OldAgents oldAgents() {
    return oldAgents;
  }

  /// The releases of HashiCorp Consul's client agents in the LAN pool.
  public AgentReleases agentReleases() {
    return releases;
  }

  /// Announces this server's mode for the agents of Consul in the LAN pool.
  ///
  /// @param visible whether these agents take it for a server
  public void announceTakeover(String mode, boolean visible) {
    lan.announceTakeover(mode, visible);
  }

  /// Shows other members of the LAN pool that this agent [is restarting][Member#isRestarting].
  public void announceRestart(Instant until) {
    lan.announceRestart(until);
  }

  /// Broadcasts this agent's tags again. The member that it has joined may have missed the last
  /// tags of its former process, and then others keep those until their next exchange of states.
  public void repeatTags() {
    lan.repeatTags();
  }

  /// As [GossipPool#announceSelf], in the LAN pool.
  public void announceSelf() {
    lan.await().announceSelf();
  }

  /// As [GossipPool#announceFailed], in the LAN pool.
  public void announceFailed(String member) {
    lan.await().announceFailed(member);
  }

  /// Registers a listener for the names of unknown members that left the LAN pool. It runs on the
  /// gossip loop and must not block.
  public void onUnknownLeft(Consumer<String> listener) {
    events.onUnknownLeft(listener);
  }

  /// Registers a listener for changes of members in the LAN pool. It runs on the gossip loop and
  /// must not block.
  public void onMember(Consumer<MemberEvent> listener) {
    events.onMember(listener);
  }

  /// Registers a listener for servers that join or rejoin the LAN pool. It runs on the gossip loop
  /// and must not block.
  public void onServer(Runnable listener) {
    onMember(event -> {
      if (event.kind() == MemberEvent.Kind.JOINED && MemberTags.isServer(event.member().tags())) {
        listener.run();
      }
    });
  }

  /// Joins the pool of another agent. Blocks.
  ///
  /// @param address `host`, `host:port` or a name with several addresses; the default port is this
  ///   agent's own port in that pool
  /// @return the number of agents that were joined
  /// @throws AgentException if none could be joined
  public int join(String address, boolean inWan) {
    if (inWan && wan.isEmpty()) {
      throw new AgentException("Must be a server to join WAN cluster");
    }
    return join(inWan ? wan.get() : lan, address, JoinAttempt.KnownMembers.JOIN);
  }

  private int join(Pool pool, String address, JoinAttempt.KnownMembers known) {
    try {
      int joined = attempt(pool, address, known);
      if (joined > 0 && pool.equals(lan)) {
        synchronized (joinErrors) {
          joinErrors.clear();
        }
      }
      return joined;
    } catch (AgentException e) {
      if (pool.equals(lan)) {
        synchronized (joinErrors) {
          if (joinErrors.size() >= MAX_JOIN_ERRORS) {
            joinErrors.clear();
          }
          joinErrors.put(address, e);
        }
        if (hasOtherGossipKey() && !advisedOnKey.getAndSet(true)) {
          LOG.atWarn()
              .addKeyValue("advice", GOSSIP_KEY_ADVICE)
              .log("the gossip key seems to differ from the cluster's");
        }
      }
      throw e;
    }
  }

  /// Only `retry_join` skips known members.
  private int attempt(Pool pool, String address, JoinAttempt.KnownMembers known) {
    try (ClusterBinding.Join join = binding.startJoin(known == JoinAttempt.KnownMembers.SKIP)) {
      return JoinAttempt.join(
          pool.await(), List.of(address), known, pool.equals(lan) ? join::add : _ -> {});
    }
  }

  /// Sets the identity of this server's cluster. The server contacts the members from before its
  /// restart only after the first call.
  ///
  /// @param id the id from the cluster's bootstrap; empty if the server has no cluster yet
  public void setCluster(String id) {
    binding.assign(id);
  }

  /// Keeps a client agent's calls from a server of another cluster that listens at the address of
  /// one of its own. Gossip takes seconds to notice that.
  public void guard(RpcClient rpc) {
    rpc.checkPeers(ServerDescriptions.check(binding::refusalReason));
    disconnect = rpc::disconnect;
  }

  /// Completes the description of this server, whose tags in the pool follow with a delay. Returns
  /// empty before [#setCluster], when it would pass for a server without a cluster.
  Optional<ServerInfo> withOwnCluster(ServerInfo self) {
    return binding.mayRejoin().isDone()
        ? MemberTags.server(
            self.name(),
            self.address().getAddress(),
            self.alive(),
            MemberTags.withCluster(self.tags(), binding.cluster()))
        : Optional.empty();
  }

  /// Whether a server belongs to another cluster than this agent.
  boolean isOfOtherCluster(ServerInfo server) {
    return binding.isOther(server.tags());
  }

  /// The latest errors of joining the LAN pool; empty while another member is alive.
  public String joinError() {
    return String.join(
        "; ",
        joinErrors().stream()
            .map(e -> String.valueOf(e.getMessage()).replaceAll("\\s+", " ").strip())
            .toList());
  }

  /// Whether one of the errors of [#joinError] suggests that this agent has the wrong gossip key.
  public boolean hasOtherGossipKey() {
    return joinErrors().stream().anyMatch(e -> e.getCause() instanceof KeyMismatchException);
  }

  private List<AgentException> joinErrors() {
    if (hasOthers()) {
      return List.of();
    }
    synchronized (joinErrors) {
      return List.copyOf(joinErrors.values());
    }
  }

  /// Marks a failed member as left. A server that is removed from the LAN pool is removed from the
  /// WAN pool, too.
  ///
  /// @param name of the node; in the WAN pool, the datacenter may be omitted
  /// @param prune whether to remove the member from the list at once
  /// @param onlyWan whether to change only the WAN pool
  /// @return whether this agent knows the member; if not, nothing is changed
  public boolean forceLeave(String name, boolean prune, boolean onlyWan) {
    String full = name.endsWith("." + datacenter) ? name : name + "." + datacenter;
    boolean found = !onlyWan && forceLeave(lan, name, prune);
    if (wan.isPresent()) {
      found |= forceLeave(wan.get(), name, prune) || forceLeave(wan.get(), full, prune);
    }
    return found;
  }

  /// Announces to the other members that a member which this agent does not know has left.
  public void forceLeaveUnknown(String name, boolean prune) {
    lan.await().forceLeave(name, prune);
    wan.ifPresent(pool -> pool.await().forceLeave(name + "." + datacenter, prune));
  }

  private static boolean forceLeave(Pool pool, String name, boolean prune) {
    boolean known = pool.find(name).isPresent();
    if (known) {
      pool.running().ifPresent(running -> running.forceLeave(name, prune));
    }
    return known;
  }

  /// Leaves the WAN pool, then the LAN pool.
  public CompletableFuture<Void> leave() {
    retryJoins.forEach(RetryJoin::close);
    wanAutoJoin.ifPresent(WanAutoJoin::close);
    return wan.map(Pool::leave)
        .orElse(CompletableFuture.completedFuture(null))
        .thenCompose(_ -> lan.leave());
  }

  /// Whether another member of the LAN pool is alive.
  public boolean hasOthers() {
    return lan.hasOthers();
  }

  /// Sends an event to all agents of the datacenter, including this one. Completes when this agent
  /// has received it, or fails with an [ApiException] if the event is too long.
  public CompletableFuture<Void> fire(UserEvent event) {
    try {
      return lan.await().fire(UserEventCodec.name(event), UserEventCodec.encode(event), false);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          new ApiException(
              ErrorKind.REFUSED,
              "1 error occurred:\n\t* error broadcasting event to segment \"\": "
                  + e.getMessage()
                  + "\n\n",
              e));
    }
  }

  /// Announces to all members of the LAN pool that this agent is the new leader.
  public void announceLeader() {
    lan.announce(MemberEventPublisher.NEW_LEADER, Bytes.utf8(name));
  }

  /// Registers a listener for the node name in [#announceLeader], which any member can forge. It
  /// runs on the gossip loop and must not block.
  public void onNewLeader(Consumer<String> listener) {
    events.onNewLeader(listener);
  }

  /// Registers a listener for user events. It runs on the gossip loop and must not block.
  public void onEvent(Consumer<UserEvent> listener) {
    events.onEvent(listener);
  }

  /// Sends a query to one member of the LAN pool, and ignores its answer.
  ///
  /// @return false if the member is not alive; nothing is sent then
  public boolean query(String member, String query, Bytes payload) {
    return lan.query(member, query, payload);
  }

  /// Sets the listener for the payloads of queries with this name, which any member can forge. It
  /// runs on the gossip loop and must not block.
  public void onQuery(String query, Consumer<Bytes> listener) {
    events.onQuery(query, incoming -> listener.accept(incoming.payload()));
  }

  /// Carries the failures that agents cannot write to the leader.
  public FailureChannel failures() {
    return new FailureChannel(lan, events, mayBlock);
  }

  /// Pings the members of the LAN pool with this node name, and returns those that run.
  public CompletableFuture<List<RunningMember>> findRunning(String node) {
    return lan.findRunning(node);
  }

  /// Confirms to servers that ping this agent that it requests a certificate for this key. Blocks.
  public void confirmKey(Bytes publicKey) {
    lan.await().setAckPayload(RunningMember.statementOf(publicKey)).join();
  }

  /// This agent's network coordinate in the LAN pool.
  public Coordinate coordinate() {
    return lan.running().map(pool -> toCoordinate(pool.coordinate())).orElse(Coordinate.ORIGIN);
  }

  static Coordinate toCoordinate(org.consulkv.gossip.coordinate.Coordinate coordinate) {
    return new Coordinate(
        coordinate.vector(), coordinate.error(), coordinate.adjustment(), coordinate.height());
  }

  /// The coordinates of the servers of all datacenters: this datacenter first, the others by
  /// distance.
  public CompletableFuture<List<DatacenterCoordinates>> datacenters() {
    return wan.flatMap(Pool::running)
        .map(pool -> new WanCoordinates(pool, servers).byDistance(datacenter, name))
        .orElseGet(() ->
            CompletableFuture.completedFuture(
                List.of(new DatacenterCoordinates(datacenter, List.of()))));
  }

  /// The statistics of a pool for `consul info`; empty if this agent is not a member.
  public SortedMap<String, String> stats(boolean inWan) {
    return inWan ? wan.map(Pool::stats).orElseGet(TreeMap::new) : lan.stats();
  }

  /// Whether this agent is a member of the WAN pool.
  public boolean isInWan() {
    return wan.isPresent();
  }

  /// Whether this agent's keyring for the LAN has a key, which must be valid Base64.
  public boolean hasKey(String key) {
    return lan.keyring().keys().contains(Keyring.decoded(key));
  }

  /// Lists or changes the keyrings of all members of a pool. The future does not fail.
  public CompletableFuture<KeyringReport> keyring(KeyringRequest request, boolean inWan) {
    GossipPool pool = inWan ? wan.orElseThrow().await() : lan.await();
    return PoolKeyring.run(pool, request, datacenter, inWan);
  }

  /// Starts to join the configured agents in the background.
  ///
  /// @param onGiveUp called when the last permitted attempt has failed
  /// @throws AgentException if an entry needs a finder, and there is none
  public void joinConfigured(
      AgentConfig config, Optional<AddressFinder> finder, Timers timers, Runnable onGiveUp) {
    if (!config.role().server()) {
      timers.after(REJOIN_DELAY, binding::permitRejoin);
    }
    BooleanSupplier lostServers =
        config.role().server()
            ? null
            : () -> servers.servers().stream().noneMatch(ServerInfo::alive);
    startJoining(lan, "LAN", config.join().lan(), finder, lostServers, timers, onGiveUp);
    wan.ifPresent(
        pool -> startJoining(pool, "WAN", config.join().wan(), finder, null, timers, onGiveUp));
  }

  private void startJoining(
      Pool pool,
      String label,
      JoinConfig.Retry retry,
      Optional<AddressFinder> finder,
      @Nullable BooleanSupplier lostServers,
      Timers timers,
      Runnable onGiveUp) {
    if (finder.isEmpty() && !retry.discoveries().isEmpty()) {
      throw new AgentException(
          "cannot join with "
              + retry.discoveries().getFirst()
              + ": this agent was built without the extension auto-join; list addresses instead");
    }
    RetryJoin one =
        new RetryJoin(
            label,
            retry,
            address -> join(pool, address, JoinAttempt.KnownMembers.SKIP),
            entry -> finder.orElseThrow().addresses(entry),
            lostServers,
            timers,
            randomSource,
            mayBlock,
            onGiveUp);
    retryJoins.add(one);
    one.start();
  }

  /// Stops without leaving the pools.
  @Override
  public void close() {
    retryJoins.forEach(RetryJoin::close);
    wanAutoJoin.ifPresent(WanAutoJoin::close);
    wan.ifPresent(Pool::close);
    lan.close();
    file.close();
  }

  private final class BindingEffects implements ClusterBinding.Effects {
    private final Timers timers;

    BindingEffects(Timers timers) {
      this.timers = timers;
    }

    @Override
    public void clusterChanged() {
      AsyncErrors.report(lanStarted.thenAccept(pool -> pool.announceCluster(binding::cluster)));
    }

    @Override
    public void clusterFound(Duration maxDelay) {
      timers.after(Duration.ofNanos(randomSource.below(maxDelay.toNanos())), this::clusterChanged);
    }

    @Override
    public int members() {
      return running().map(GossipPool::memberCount).orElse(0);
    }

    @Override
    public void moved() {
      disconnect.run();
    }

    @Override
    public void save(BindingFile.Content content) {
      file.save(content);
    }

    @Override
    public void exchangeState(Address server) {
      running().ifPresent(pool -> pool.exchangeState(server));
    }

    @Override
    public void replaced(String server) {
      running().ifPresent(pool -> pool.announceFailed(server));
    }

    private Optional<GossipPool> running() {
      return lanStarted.isDone() ? lanStarted.join().running() : Optional.empty();
    }
  }
}
