package org.consulkv.membership.pool;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.AgentConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.environment.process.ServerPort;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.net.PoolListener;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.QueryFilter;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.gossip.serf.SerfStats;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.membership.Member;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.Ascii;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// One of this agent's gossip pools, which starts in the background.
///
/// Threading: thread-safe; the tags are guarded by its own lock.
final class Pool implements AutoCloseable {
  /// Limits the pings for one node. A further spelling counts as a member that does not answer.
  private static final int MAX_SPELLINGS = 4;

  private final String label;
  private final PoolConfig config;
  private final Member self;
  private final Supplier<Keyring> keyring;
  private final CompletableFuture<GossipPool> started;
  private Map<String, String> tags;

  private Pool(
      String label,
      PoolConfig config,
      Member self,
      Supplier<Keyring> keyring,
      CompletableFuture<GossipPool> started) {
    this.label = label;
    this.keyring = keyring;
    this.config = config;
    this.self = self;
    this.started = started;
    tags = config.tags();
  }

  /// Starts the pool in the background; [#await] reports errors.
  ///
  /// @param onEvent receives the pool's events on the gossip loop, and whether it is the WAN pool
  /// @param binding null for the WAN pool, which has the servers of many clusters
  /// @throws AgentException if the stored gossip keys cannot be read
  static Pool start(
      AgentConfig config,
      AgentDependencies parts,
      AgentNetwork sockets,
      Metrics metrics,
      BiConsumer<PoolEvent, Boolean> onEvent,
      @Nullable ClusterBinding binding,
      boolean inWan) {
    String network = inWan ? "wan" : "lan";
    PoolMetrics meters = new PoolMetrics(metrics, network);
    Optional<Path> directory = parts.identity().directory().map(DataDirectory::path);
    KeyringFile keys = KeyringFile.of(config.gossip().encrypt(), directory, inWan);
    Keyring _ = keys.load(config.gossip().encrypt().key());
    Pool pool =
        start(
            Ascii.upper(network),
            sockets,
            PoolSettings.of(
                config,
                MemberTags.withCluster(
                    MemberTags.of(config, parts.identity().nodeId(), inWan),
                    binding == null ? "" : binding.cluster()),
                directory,
                new PoolAdmission(config, inWan, binding),
                inWan),
            keys::latest,
            parts.resources().blocking(),
            parts.randomSource(),
            new PoolListener() {
              @Override
              public void onPoolEvent(PoolEvent event) {
                onEvent.accept(event, inWan);
              }

              @Override
              public void keysChanged(Keyring keyring) {
                keys.changed(keyring);
              }

              @Override
              public SwimMetrics metrics() {
                return meters;
              }
            });
    metrics.gauge(GaugeMetric.MEMBERLIST_HEALTH_SCORE, pool::healthScore, network);
    Map.of("alive", MemberStatus.ALIVE, "dead", MemberStatus.FAILED, "left", MemberStatus.LEFT)
        .forEach((state, status) ->
            metrics.gauge(
                GaugeMetric.MEMBERLIST_NODE_INSTANCES,
                () -> pool.members().stream().filter(it -> it.status() == status.number()).count(),
                network,
                state));
    return pool;
  }

  /// @param label `LAN` or `WAN`, for errors
  private static Pool start(
      String label,
      AgentNetwork sockets,
      PoolConfig config,
      Supplier<Keyring> keyring,
      Executor mayBlock,
      RandomSource randomSource,
      PoolListener listener) {
    Member self =
        toMember(
            new org.consulkv.gossip.serf.Member(
                config.name(),
                Objects.requireNonNull(config.advertise()),
                config.tags(),
                MemberStatus.ALIVE,
                config.versions()));
    CompletableFuture<GossipPool> started = new CompletableFuture<>();
    mayBlock.execute(() -> {
      try {
        GossipPool pool = sockets.pool(config, keyring.get(), randomSource, listener);
        var _ = pool.setAckPayload(RunningMember.NO_KEY);
        started.complete(pool);
      } catch (IOException | RuntimeException | Error e) {
        started.completeExceptionally(e);
      }
    });
    return new Pool(label, config, self, keyring, started);
  }

  /// Waits until the pool has started.
  ///
  /// @throws AgentException if it cannot start
  GossipPool await() {
    try {
      return started.join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new AgentException("Failed to start " + label + " Serf: " + describe(cause), cause);
    }
  }

  private String describe(Throwable failure) {
    String address = config.bind().getHostString() + ":" + config.bind().getPort();
    return failure instanceof IOException io
        ? ServerPort.bindError(address, io)
        : String.valueOf(failure.getMessage());
  }

  /// The pool, once it has started.
  Optional<GossipPool> running() {
    return started.isDone() && !started.isCompletedExceptionally()
        ? Optional.of(started.join())
        : Optional.empty();
  }

  /// All members; only this agent before the pool has started.
  List<Member> members() {
    List<Member> all = unconverted().stream().map(Pool::toMember).toList();
    return all.isEmpty() ? List.of(self) : all;
  }

  Member self() {
    return find(self.name()).orElse(self);
  }

  Optional<Member> find(String name) {
    return running().flatMap(pool -> pool.member(name)).map(Pool::toMember);
  }

  /// The number of members in any status.
  int size() {
    return Math.max(1, running().map(GossipPool::memberCount).orElse(0));
  }

  /// The number of client agents that are alive.
  long clients() {
    return unconverted().stream()
        .filter(
            member -> member.status() == MemberStatus.ALIVE && !MemberTags.isServer(member.tags()))
        .count();
  }

  /// Converting a member copies its tags, which is too slow for counting thousands.
  List<org.consulkv.gossip.serf.Member> unconverted() {
    return running().map(GossipPool::members).orElse(List.of());
  }

  /// The names of the members that are alive.
  Set<String> alive() {
    return members().stream()
        .filter(member -> member.status() == MemberStatus.ALIVE.number())
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  /// The statistics for `consul info`; empty before the pool has started.
  SortedMap<String, String> stats() {
    return running().map(pool -> PoolStats.of(pool, !keyring().isEmpty())).orElseGet(TreeMap::new);
  }

  Keyring keyring() {
    return keyring.get();
  }

  /// How unhealthy this agent considers itself in the pool; 0 is healthy.
  int healthScore() {
    return running().map(pool -> pool.stats().healthScore()).orElse(0);
  }

  /// Leaves the pool; completes when that was broadcast.
  CompletableFuture<Void> leave() {
    return started.thenCompose(GossipPool::leave);
  }

  /// Changes this server's tags for the agents of Consul.
  void announceTakeover(String mode, boolean visible) {
    changeTags(await(), old -> MemberTags.withTakeover(old, mode, visible));
  }

  void announceRestart(Instant until) {
    changeTags(
        await(),
        old -> {
          Map<String, String> changed = new TreeMap<>(old);
          changed.put(Member.RESTART_TAG, Long.toString(until.getEpochSecond()));
          return changed;
        });
  }

  /// Blocks until the pool has started.
  void announceFailures(String tag) {
    changeTags(await(), old -> MemberTags.withFailures(old, tag));
  }

  synchronized void repeatTags() {
    running().ifPresent(pool -> pool.setTags(tags));
  }

  /// Sets the id of this agent's cluster in its tags, once the pool has started.
  ///
  /// @param cluster is asked at that time, so that the latest id wins
  void announceCluster(Supplier<String> cluster) {
    var _ =
        started.thenAccept(
            pool -> changeTags(pool, old -> MemberTags.withCluster(old, cluster.get())));
  }

  private synchronized void changeTags(GossipPool pool, UnaryOperator<Map<String, String>> change) {
    Map<String, String> changed = change.apply(tags);
    if (!changed.equals(tags)) {
      pool.setTags(changed);
      tags = changed;
    }
  }

  /// Sends an event to all members, once the pool has started.
  void announce(String event, Bytes payload) {
    var _ = started.thenCompose(pool -> pool.fire(event, payload, false));
  }

  /// Sends a query to one member, and ignores its answer. Returns false if it is not alive.
  boolean query(String member, String query, Bytes payload) {
    if (find(member).filter(it -> it.status() == MemberStatus.ALIVE.number()).isEmpty()) {
      return false;
    }
    var options =
        new QueryOptions(List.of(new QueryFilter.Named(List.of(member))), false, 0, Duration.ZERO);
    await()
        .query(
            query,
            payload,
            options,
            new QueryListener() {
              @Override
              public void answered(String from, Bytes answer) {}

              @Override
              public void ended() {}
            });
    return true;
  }

  /// As [ClusterMembership#findRunning]. It also pings members that have failed or left, because
  /// gossip about that may be forged.
  CompletableFuture<List<RunningMember>> findRunning(String node) {
    List<CompletableFuture<Optional<RunningMember>>> pings = new ArrayList<>();
    for (var member : unconverted()) {
      if (FoldedName.same(member.name(), node)) {
        if (pings.size() == MAX_SPELLINGS) {
          return CompletableFuture.completedFuture(List.of(new RunningMember("", false, null)));
        }
        pings.add(
            await()
                .ping(member)
                .handle((ack, failure) -> {
                  boolean runs =
                      failure == null
                          || (member.status() == MemberStatus.ALIVE
                              && !(AsyncErrors.cause(failure) instanceof ConnectException));
                  return runs ? Optional.of(toRunning(member, ack)) : Optional.empty();
                }));
      }
    }
    return CompletableFuture.allOf(pings.toArray(CompletableFuture[]::new))
        .thenApply(_ -> pings.stream().flatMap(ping -> ping.join().stream()).toList());
  }

  private static RunningMember toRunning(
      org.consulkv.gossip.serf.Member member, @Nullable Bytes ack) {
    String ip = AddressFormat.ip(member.address().toSocketAddress().getAddress());
    return new RunningMember(ip, MemberTags.isForeign(member.tags()), ack);
  }

  /// Whether another member is alive.
  boolean hasOthers() {
    return members().stream()
        .anyMatch(member ->
            member.status() == MemberStatus.ALIVE.number() && !member.name().equals(self.name()));
  }

  static Member toMember(org.consulkv.gossip.serf.Member member) {
    ProtocolVersions versions = member.versions();
    return new Member(
        member.name(),
        member.address().host(),
        member.address().port(),
        MemberTags.shown(member.tags()),
        member.status().number(),
        versions.protocolMin(),
        versions.protocolMax(),
        versions.protocol(),
        versions.delegateMin(),
        versions.delegateMax(),
        versions.delegate(),
        MemberTags.release(member.tags()),
        MemberTags.isForeign(member.tags()));
  }

  @Override
  public void close() {
    started
        .handle((pool, failure) -> pool)
        .thenAccept(pool -> {
          if (pool != null) {
            pool.close();
          }
        })
        .join();
  }

  /// The statistics of a pool for `consul info`.
  static final class PoolStats {
    private PoolStats() {}

    static SortedMap<String, String> of(GossipPool pool, boolean encrypted) {
      SerfStats now = pool.stats();
      List<MemberStatus> states = pool.members().stream().map(member -> member.status()).toList();
      SortedMap<String, String> stats = new TreeMap<>();
      stats.put("coordinate_resets", Integer.toString(now.coordinateResets()));
      stats.put("encrypted", Boolean.toString(encrypted));
      stats.put("event_queue", Integer.toString(now.eventQueue()));
      stats.put("event_time", Long.toString(now.eventTime()));
      stats.put("failed", count(states, MemberStatus.FAILED));
      stats.put("health_score", Integer.toString(now.healthScore()));
      stats.put("intent_queue", Integer.toString(now.intentQueue()));
      stats.put("left", count(states, MemberStatus.LEFT));
      stats.put("member_time", Long.toString(now.memberTime()));
      stats.put("members", Integer.toString(states.size()));
      stats.put("query_queue", Integer.toString(now.queryQueue()));
      stats.put("query_time", Long.toString(now.queryTime()));
      return stats;
    }

    private static String count(List<MemberStatus> states, MemberStatus status) {
      return Long.toString(states.stream().filter(state -> state == status).count());
    }
  }
}
