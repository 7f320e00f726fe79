package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.log.LeaderWait;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.jspecify.annotations.Nullable;

/// What all `RetryLoop`s of an agent share: which server leads, in which order to call them,
/// whether they are in reach, and the limits and pauses of requests. It sends nothing itself.
///
/// Threading: thread-safe.
public final class Router implements AutoCloseable {
  static final String NO_PATH = "No path to datacenter";

  /// Longer than the pauses between the calls that every agent makes in an outage.
  private static final Duration UNREACHABLE_FOR = Duration.ofSeconds(25);

  private final RpcClient rpc;
  private final ServerDirectory directory;
  private final Leadership leadership;
  private final RouterConfig config;
  private final Clock clock;
  private final Timers timers;
  private final RandomSource randomSource;
  private final RpcRateLimiter rateLimiter;
  private final Counter remoteCalls;

  private final Map<String, ServerSelector> selectors = new ConcurrentHashMap<>();
  private final Attempts attempts;
  private final LeaderWait leaderWait;
  private final Account waiting;
  private final ForwardingQueues forwarding;

  /// Counted by datacenter, so that the requests for one that is down cannot exhaust the limit for
  /// the others.
  private final Map<String, Account> waitingForRemote = new ConcurrentHashMap<>();

  private final ServerSelector indirectSelector;
  private volatile Runnable onUnreachable = () -> {};

  private volatile Consumer<ServerInfo> onNewLeader = _ -> {};

  /// The leader that other agents have last reported to this client agent.
  private volatile @Nullable ServerInfo reportedLeader;

  /// The queries of [#endWithLeadership] that are unanswered, with the address of their server.
  private final OpenCalls<InetSocketAddress> openQueries = new OpenCalls<>();

  private final AtomicLong writes = new AtomicLong();
  private volatile long unreachableUntilNanos;

  private Scheduled nextShuffle;
  private boolean closed;

  /// @param rateLimiter counts and limits calls to any server
  /// @param remoteCalls counts calls to other datacenters
  public Router(
      RpcClient rpc,
      ServerDirectory directory,
      Leadership leadership,
      RouterConfig config,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      RpcRateLimiter rateLimiter,
      Counter remoteCalls) {
    this.rpc = rpc;
    this.directory = directory;
    this.leadership = leadership;
    this.config = config;
    this.clock = clock;
    unreachableUntilNanos = clock.nanos();
    this.timers = timers;
    this.randomSource = randomSource;
    this.rateLimiter = rateLimiter;
    this.remoteCalls = remoteCalls;
    attempts = new Attempts(clock, randomSource);
    leaderWait = new LeaderWait(timers, randomSource);
    leadership.onLeaderReady(this::leaderReady);
    waiting = Account.ofSlots(config.maxWaiting());
    forwarding = ForwardingQueues.of(MemoryPlan.PROCESS.openRequests(), clock, timers);
    indirectSelector = newSelector(config.datacenter());
    nextShuffle = timers.after(shufflePause(), this::shuffleServers);
  }

  /// False from a call that has reached no server of this datacenter until one that does, but for
  /// at most 25 s. A server without a leader counts as reached.
  public boolean serversInReach() {
    return clock.nanos() - unreachableUntilNanos >= 0;
  }

  public ForwardingQueues forwarding() {
    return forwarding;
  }

  /// Sets the action that runs when [#serversInReach] becomes false. It must not block.
  public void onUnreachable(Runnable action) {
    onUnreachable = action;
  }

  /// Whether enough voters are alive, according to gossip, to have a leader without any one of
  /// them.
  public boolean othersHaveMajority() {
    List<ServerInfo> voters =
        directory.servers(config.datacenter()).stream().filter(ServerInfo::voter).toList();
    return voters.stream().filter(ServerInfo::alive).count() - 1 > voters.size() / 2;
  }

  void reportReach(boolean reached) {
    if (!reached) {
      boolean isNew = serversInReach();
      unreachableUntilNanos = clock.nanos() + UNREACHABLE_FOR.toNanos();
      if (isNew) {
        onUnreachable.run();
      }
    } else if (!serversInReach()) {
      unreachableUntilNanos = clock.nanos();
    }
  }

  /// The number of writes that servers of this datacenter have answered. A view that was confirmed
  /// before the last one may lack it.
  public long writes() {
    return writes.get();
  }

  /// Counts a call that is not repeatable.
  public void countWrite() {
    writes.incrementAndGet();
  }

  /// Reports which server leads, as far as another agent knows; see [ServerSelector].
  public void leaderReported(Predicate<ServerInfo> isLeader) {
    selector(config.datacenter()).leaderReported(isLeader);
    ServerInfo former = reportedLeader;
    if (former != null && isLeader.test(former)) {
      return;
    }
    Optional<ServerInfo> leader =
        directory.servers(config.datacenter()).stream().filter(isLeader).findAny();
    if (leader.isPresent()) {
      reportedLeader = leader.get();
      if (former != null) { // it may be frozen, which a call would notice only after seconds
        selector(config.datacenter()).failed(former.id());
        indirectSelector.failed(former.id());
        moveQueries(former.address()::equals);
      }
      onNewLeader.accept(leader.get());
      leaderWait.leaderReady();
    }
  }

  /// Sets the action that runs when [#leaderReported] names another server. It must not block.
  public void onNewLeader(Consumer<ServerInfo> action) {
    onNewLeader = action;
  }

  private void leaderReady() {
    Optional<InetSocketAddress> leader = leadership.leader();
    if (leader.isPresent() || leads()) {
      moveQueries(server -> !leader.equals(Optional.of(server)));
    }
    leaderWait.leaderReady();
  }

  /// Lets a query continue on another server if this one loses the leadership. A leader that is
  /// frozen or cut off would keep it until its connection times out.
  ///
  /// @param blocks whether it may wait for so long that the server becomes the leader first
  public void endWithLeadership(
      InetSocketAddress server, boolean blocks, CompletableFuture<?> query) {
    ServerInfo reported = reportedLeader;
    boolean mayLead =
        reported == null
            ? server.equals(leadership.leader().orElse(null))
            : blocks || server.equals(reported.address());
    if (mayLead) {
      openQueries.add(query, server);
    }
  }

  private void moveQueries(Predicate<InetSocketAddress> isFormerLeader) {
    openQueries.forEach((answer, server) -> {
      if (isFormerLeader.test(server)) {
        answer.completeExceptionally(
            new RpcException(RpcException.Reason.LOST, "the server is no longer the leader"));
      }
    });
  }

  /// Whether gossip shows more than one server of this datacenter, alive or not.
  public boolean hasSeveralServers() {
    return directory.servers(config.datacenter()).size() > 1;
  }

  /// Whether this agent is the leader.
  public boolean leads() {
    return leadership.leads();
  }

  public boolean isServer() {
    return !leadership.equals(Leadership.NONE);
  }

  /// Whether this agent knows servers of a datacenter.
  public boolean knows(String datacenter) {
    return !directory.servers(datacenter).isEmpty();
  }

  /// The shortest time after which a server of this datacenter ends a blocking query.
  ///
  /// @see ServerInfo#waitLimit
  public Optional<Duration> waitLimit(Duration requested) {
    return directory.servers(config.datacenter()).stream()
        .filter(ServerInfo::alive)
        .flatMap(server -> server.waitLimit(requested).stream())
        .min(Duration::compareTo);
  }

  public long nanos() {
    return clock.nanos();
  }

  public Timers timers() {
    return timers;
  }

  public Attempts attempts() {
    return attempts;
  }

  public RpcRateLimiter rateLimiter() {
    return rateLimiter;
  }

  public Duration holdTimeout() {
    return config.holdTimeout();
  }

  public RandomSource randomSource() {
    return randomSource;
  }

  public RpcClient rpc() {
    return rpc;
  }

  /// The client for one call.
  public RpcClient rpc(Destination destination) {
    if (destination instanceof Destination.Datacenter(String name)) {
      remoteCalls.add(1);
      return rpc.in(name);
    }
    return rpc;
  }

  public Leadership leadership() {
    return leadership;
  }

  ServerSelector selector(String datacenter) {
    return selectors.computeIfAbsent(datacenter, this::newSelector);
  }

  /// The order of this datacenter's servers for [indirect calls][RoutedCall.Trait#INDIRECT].
  ServerSelector indirectSelector() {
    return indirectSelector;
  }

  private ServerSelector newSelector(String datacenter) {
    return new ServerSelector(() -> directory.servers(datacenter), config.agents(), randomSource);
  }

  /// The places of the requests that wait for a destination.
  public Account waitingPlaces(Destination destination) {
    return destination instanceof Destination.Datacenter(String name)
        ? waitingForRemote.computeIfAbsent(name, _ -> Account.ofSlots(config.maxWaiting()))
        : waiting;
  }

  /// The name of this agent's datacenter.
  public String datacenter() {
    return config.datacenter();
  }

  /// Whether this is the name of another datacenter; an empty one stands for this.
  public boolean isRemote(String datacenter) {
    return !datacenter.isEmpty() && !datacenter.equals(config.datacenter());
  }

  /// Runs a step after a pause, which a new leader of this datacenter ends early. The pauses of
  /// client agents grow with each round and with the cluster, because thousands may be waiting. So
  /// do those of a server before its first leader, because each round takes time from its start.
  ///
  /// @param earlier the number of the request's earlier pauses
  public void pause(Destination destination, int earlier, Duration limit, Runnable step) {
    if (destination instanceof Destination.Datacenter) {
      Duration pause = randomSource.around(config.pause(earlier));
      timers.after(pause.compareTo(limit) < 0 ? pause : limit, step);
    } else {
      boolean isEager = isServer() && !leadership.isStarting();
      leaderWait.retry(isEager ? Duration.ZERO : config.pause(earlier), limit, step);
    }
  }

  private void shuffleServers() {
    List.copyOf(selectors.values()).forEach(ServerSelector::shuffle);
    indirectSelector.shuffle();
    synchronized (this) {
      if (!closed) {
        nextShuffle = timers.after(shufflePause(), this::shuffleServers);
      }
    }
  }

  private Duration shufflePause() {
    long minNanos = config.shuffleInterval().toNanos();
    return Duration.ofNanos(minNanos + randomSource.below(Math.max(1, minNanos / 2)));
  }

  @Override
  public synchronized void close() {
    closed = true;
    nextShuffle.cancel();
  }

  /// The leader that is known to this agent; it may be outdated.
  ///
  /// Threading: thread-safe, and cheap enough for every request.
  public interface Leadership {
    /// Whether this agent is the leader.
    public boolean leads();

    /// The leader's address, if another agent is the leader and its address is known.
    Optional<InetSocketAddress> leader();

    /// Whether this is a server whose state no leader has confirmed since its start.
    default boolean isStarting() {
      return false;
    }

    /// As `ReplicatedLog.onLeaderReady`.
    default void onLeaderReady(Runnable listener) {}

    /// For a client agent.
    Leadership NONE =
        new Leadership() {
          @Override
          public boolean leads() {
            return false;
          }

          @Override
          public Optional<InetSocketAddress> leader() {
            return Optional.empty();
          }
        };
  }

  /// Settings of a router.
  ///
  /// @param datacenter this agent's own
  /// @param holdTimeout `performance.rpc_hold_timeout`: how long a request waits for a server that
  ///   can answer
  /// @param shuffleInterval the minimum time between two changes of the order of servers; up to
  ///   half of it is added
  /// @param maxWaiting the maximum number of waiting requests for each datacenter; further ones
  ///   fail at once
  /// @param agents the number of agents in this datacenter
  public record RouterConfig(
      String datacenter,
      Duration holdTimeout,
      Duration shuffleInterval,
      int maxWaiting,
      IntSupplier agents) {
    private static final Backoff BACKOFF =
        Backoff.doubling(Duration.ofMillis(20), Duration.ofMillis(320));
    private static final int AGENTS_PER_FACTOR = 500;

    /// Leaves room for several rounds within the default `rpc_hold_timeout`.
    private static final int MAX_FACTOR = 8;

    public static RouterConfig of(String datacenter, Duration holdTimeout, IntSupplier agents) {
      return new RouterConfig(datacenter, holdTimeout, Duration.ofMinutes(2), 8192, agents);
    }

    /// The approximate pause after this number of rounds.
    Duration pause(int tries) {
      long factor = Math.clamp(agents.getAsInt() / AGENTS_PER_FACTOR, 1, MAX_FACTOR);
      return Durations.multiply(BACKOFF.pause(tries + 1), factor);
    }
  }
}
