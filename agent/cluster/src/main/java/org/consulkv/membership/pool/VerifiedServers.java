package org.consulkv.membership.pool;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The servers of this datacenter as this agent uses them. Every member can forge gossip, so gossip
/// only causes a call to the server port, and the answer decides (ADR 0346):
///
/// - A member counts as a server once it has described itself at the address that it advertises.
/// - While a server answers at its known address, its own description takes precedence over gossip.
/// - A server gets a new address only if the known one does not answer.
///
/// Thousands of client agents must not all call a server that starts. So they trust gossip about a
/// new server, and about one that is alive at its known address.
///
/// A server of an old release never passes the verification, and gossip about it is not trusted. It
/// is not expelled from the pool: as an unverified claim, it keeps new servers from bootstrapping
/// an empty cluster beside the existing one.
///
/// Threading: guarded by its own lock, which is not held during calls or while listeners run.
/// Readers of the verified servers take no lock.
public final class VerifiedServers implements ServerDirectory, AddressBook, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  /// A server joins the pool shortly before it answers calls, so the first retries come quickly.
  private static final Duration MIN_PAUSE = Duration.ofMillis(40);

  private static final Duration MIN_CLIENT_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  /// How long a server that restarts at another address may take to answer there before it counts
  /// as failed.
  private static final Duration GRACE = Duration.ofSeconds(10);

  /// Limits the concurrent calls to members that may be forged.
  private static final int MAX_UNTRUSTED_CALLS = 64;

  private final Self self;
  private final ServerDirectory gossip;
  private final Function<InetSocketAddress, CompletableFuture<ServerInfo>> describe;
  private final Predicate<InetSocketAddress> reachable;
  private final Clock clock;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Map<String, Entry> entries = new HashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean refreshIsDue = new AtomicBoolean();
  private int untrustedCalls;
  private boolean closed;
  private volatile Map<String, ServerInfo> verified = Map.of();

  /// Identifies this agent.
  record Self(String id, String name, String datacenter, boolean server) {}

  /// The state of one node id.
  private static final class Entry {
    private final String id;

    /// The members of the pool that have the id.
    private List<ServerInfo> claims = List.of();

    private long claimedNanos;
    private boolean checking;
    private boolean warned;
    private @Nullable Scheduled retry;

    private Entry(String id) {
      this.id = id;
    }
  }

  /// @param describe asks the server at an address to describe itself
  VerifiedServers(
      Self self,
      ServerDirectory gossip,
      Function<InetSocketAddress, CompletableFuture<ServerInfo>> describe,
      Predicate<InetSocketAddress> reachable,
      Clock clock,
      Timers timers,
      RandomSource randomSource) {
    this.self = self;
    this.gossip = gossip;
    this.describe = describe;
    this.reachable = reachable;
    this.clock = clock;
    this.timers = timers;
    this.randomSource = randomSource;
    gossip.onChange(this::refreshSoon);
    refreshSoon();
  }

  /// Starts on a server, which also answers the calls of other agents.
  public static VerifiedServers start(
      ClusterMembership cluster, AgentDependencies parts, RpcClient rpc, RpcMethods methods) {
    VerifiedServers servers = start(cluster, parts, rpc, true);
    ServerDescriptions.addMethod(
        methods.openTo(CallerRole.AGENT),
        cluster.oldAgents(),
        () -> servers.own().flatMap(cluster::withOwnCluster));
    return servers;
  }

  /// Starts on a client agent.
  public static VerifiedServers start(
      ClusterMembership cluster, AgentDependencies parts, RpcClient rpc) {
    return start(cluster, parts, rpc, false);
  }

  private static VerifiedServers start(
      ClusterMembership cluster, AgentDependencies parts, RpcClient rpc, boolean server) {
    Self self =
        new Self(parts.identity().nodeId(), cluster.self().name(), cluster.datacenter(), server);
    return new VerifiedServers(
        self,
        cluster.servers(),
        address ->
            ServerDescriptions.request(rpc, address)
                .thenApply(answer -> requireOwn(cluster, answer)),
        parts.reachable(),
        parts.clock(),
        parts.timers(),
        parts.randomSource());
  }

  private static ServerInfo requireOwn(ClusterMembership cluster, ServerInfo server) {
    if (cluster.isOfOtherCluster(server)) {
      throw new RpcException(RpcException.Reason.REFUSED, "the server is of another cluster");
    }
    return server;
  }

  /// The pool's entry for this agent is trusted, because no other member can change it.
  private Optional<ServerInfo> own() {
    return gossip.servers().stream()
        .filter(server -> server.name().equals(self.name()))
        .findFirst();
  }

  private void refreshSoon() {
    if (!refreshIsDue.getAndSet(true)) {
      timers.after(Duration.ZERO, this::refresh);
    }
  }

  /// Checks the ids whose members have changed.
  private void refresh() {
    refreshIsDue.set(false);
    List<Entry> changed = new ArrayList<>();
    synchronized (this) {
      Map<String, List<ServerInfo>> claims =
          gossip.servers().stream()
              .filter(server -> !server.id().isEmpty() && !server.id().equals(self.id()))
              .collect(Collectors.groupingBy(ServerInfo::id));
      claims.keySet().forEach(id -> entries.computeIfAbsent(id, Entry::new));
      for (Entry entry : entries.values()) {
        List<ServerInfo> current = claims.getOrDefault(entry.id, List.of());
        if (!current.equals(entry.claims)) {
          entry.claims = current;
          entry.claimedNanos = clock.nanos();
          changed.add(entry);
          if (!self.server()) {
            current.forEach(this::believe);
          }
        }
      }
      own().ifPresent(server -> publish(self.id(), server));
    }
    changed.forEach(this::check);
    listeners.forEach(Runnable::run);
  }

  /// Accepts a claim that cannot redirect the calls to a known server.
  private void believe(ServerInfo claim) {
    ServerInfo known = verified.get(claim.id());
    if (!MemberTags.runsOldRelease(claim.tags())
        && (known == null || (claim.alive() && known.address().equals(claim.address())))) {
      publish(claim.id(), claim);
    }
  }

  private boolean mayBeForged(@Nullable ServerInfo known) {
    return known == null || !self.server();
  }

  private void check(Entry entry) {
    ServerInfo known;
    List<ServerInfo> claims;
    synchronized (this) {
      known = verified.get(entry.id);
      claims = entry.claims;
      if (closed || entry.checking || isConfirmed(known, claims)) {
        return;
      }
      if (mayBeForged(known) && untrustedCalls >= MAX_UNTRUSTED_CALLS) {
        retryLater(entry);
        return;
      }
      untrustedCalls += mayBeForged(known) ? 1 : 0;
      entry.checking = true;
    }
    AsyncErrors.report(
        firstAnswer(entry.id, addresses(known, claims))
            .thenAccept(answer -> checked(entry, known, claims, answer)));
  }

  private static boolean isConfirmed(@Nullable ServerInfo known, List<ServerInfo> claims) {
    return known != null && known.alive() && claims.contains(known);
  }

  /// The known address comes first. A server that is gone is not called until a member claims its
  /// id: it may have left, and run as a cluster of its own.
  private static List<InetSocketAddress> addresses(
      @Nullable ServerInfo known, List<ServerInfo> claims) {
    List<ServerInfo> alive = claims.stream().filter(ServerInfo::alive).toList();
    return Stream.concat(
            Stream.ofNullable(known).filter(server -> server.alive() || !alive.isEmpty()),
            alive.stream())
        .map(ServerInfo::address)
        .distinct()
        .toList();
  }

  /// An answer counts only at the server's own address, and not through a proxy that a forged
  /// member controls.
  private CompletableFuture<Optional<ServerInfo>> firstAnswer(
      String id, List<InetSocketAddress> addresses) {
    if (addresses.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    InetSocketAddress address = addresses.getFirst();
    return AsyncErrors.attempt(() -> describe.apply(address))
        .handle((server, _) -> Optional.ofNullable(server))
        .thenApply(answer ->
            answer.filter(server ->
                server.id().equals(id)
                    && server.address().equals(address)
                    && !MemberTags.runsOldRelease(server.tags())
                    && server.datacenter().equals(self.datacenter())))
        .thenCompose(answer ->
            answer.isPresent()
                ? CompletableFuture.completedFuture(answer)
                : firstAnswer(id, addresses.subList(1, addresses.size())));
  }

  private void checked(
      Entry entry,
      @Nullable ServerInfo known,
      List<ServerInfo> claims,
      Optional<ServerInfo> answer) {
    boolean outdated;
    boolean changed;
    synchronized (this) {
      Map<String, ServerInfo> before = verified;
      untrustedCalls -= mayBeForged(known) ? 1 : 0;
      entry.checking = false;
      outdated = !claims.equals(entry.claims);
      if (answer.isPresent()) {
        publish(entry.id, answer.get());
        entry.warned = false;
        if (answer.get().alive()
            ? !claims.contains(answer.get())
            : claims.stream().anyMatch(ServerInfo::alive)) {
          retryLater(entry);
        }
      } else if (!outdated) {
        unanswered(entry, known);
      }
      changed = !before.equals(verified);
    }
    if (outdated) {
      check(entry);
    }
    if (changed) {
      listeners.forEach(Runnable::run);
    }
  }

  private void unanswered(Entry entry, @Nullable ServerInfo known) {
    if (entry.claims.isEmpty()) {
      entries.remove(entry.id, entry);
      publish(entry.id, null);
      return;
    }
    Optional<ServerInfo> claim = entry.claims.stream().filter(ServerInfo::alive).findFirst();
    boolean late = clock.nanos() - entry.claimedNanos >= GRACE.toNanos();
    if (known != null && (claim.isEmpty() || late)) {
      publish(entry.id, known.notAlive());
    }
    if (claim.isPresent()) {
      retryLater(entry);
      if (late && !entry.warned) {
        entry.warned = true;
        LOG.atWarn()
            .addKeyValue("node", claim.get().name())
            .addKeyValue("address", AddressFormat.hostPort(claim.get().address()))
            .log(
                "ignoring a member that does not respond as a server; check its server port and its"
                    + " certificate");
      }
    }
  }

  /// The pause grows with the time since the pool last changed the members with this id.
  private void retryLater(Entry entry) {
    if (entry.retry != null) {
      entry.retry.cancel();
    }
    long pauseNanos =
        Math.clamp(
            (clock.nanos() - entry.claimedNanos) / 8,
            (self.server() ? MIN_PAUSE : MIN_CLIENT_PAUSE).toNanos(),
            MAX_PAUSE.toNanos());
    Duration mean = Duration.ofNanos(pauseNanos);
    Duration pause = self.server() ? mean : randomSource.around(mean);
    entry.retry = closed ? null : timers.after(pause, () -> check(entry));
  }

  /// @param server null to remove it
  private void publish(String id, @Nullable ServerInfo server) {
    Map<String, ServerInfo> changed = new HashMap<>(verified);
    changed.compute(id, (_, _) -> server);
    verified = HashTables.copyOf(changed);
  }

  @Override
  public List<ServerInfo> servers() {
    return verified.values().stream()
        .sorted(Comparator.comparing(ServerInfo::name).thenComparing(ServerInfo::id))
        .toList();
  }

  /// Whether one of the [#servers()] matches. Cheap enough to call for every request.
  public boolean anyMatch(Predicate<ServerInfo> condition) {
    return verified.values().stream().anyMatch(condition);
  }

  /// Servers of other datacenters are verified in each call.
  @Override
  public List<ServerInfo> servers(String datacenter) {
    return datacenter.equals(self.datacenter())
        ? servers()
        : gossip.servers(datacenter).stream()
            .filter(server -> !MemberTags.runsOldRelease(server.tags()))
            .toList();
  }

  /// The servers and, without a vote, the living members that claim to be one but have not answered
  /// yet. These may belong to an existing cluster, so a bootstrap has to wait for them.
  public List<ServerInfo> withUnverified() {
    List<ServerInfo> servers = servers();
    Stream<ServerInfo> unverified =
        gossip.servers().stream()
            .filter(claim ->
                claim.alive()
                    && servers.stream()
                        .noneMatch(server -> server.alive() && server.id().equals(claim.id())))
            .map(ServerInfo::withoutVote);
    return Stream.concat(servers.stream(), unverified).toList();
  }

  @Override
  public List<String> datacenters() {
    return gossip.datacenters();
  }

  @Override
  public Optional<ServerInfo> byId(String id) {
    return Optional.ofNullable(verified.get(id));
  }

  @Override
  public Optional<InetSocketAddress> addressOf(String nodeId) {
    return byId(nodeId).map(ServerInfo::address);
  }

  @Override
  public boolean isReachable(InetSocketAddress address) {
    return reachable.test(address);
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public synchronized void close() {
    closed = true;
  }
}
