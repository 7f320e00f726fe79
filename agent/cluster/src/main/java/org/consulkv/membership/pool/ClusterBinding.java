package org.consulkv.membership.pool;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.net.StateOffer;
import org.consulkv.gossip.net.StateOffer.Verdict;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.BindingFile.Content;
import org.consulkv.membership.pool.BindingFile.Server;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the LAN pools of two clusters with the same datacenter name apart. Pools merge as soon as
/// any two members meet, and a client agent uses every server in its pool.
///
/// Each agent belongs to at most one cluster, whose id is in its tags. A server has that of its
/// log. A client agent takes that of the first server that it sees, and saves it. Gossip about a
/// member of another cluster is ignored, and a state exchange with one is refused. Members without
/// the tag are admitted everywhere: new agents, and those of Consul.
///
/// A server never changes its cluster. A client agent _moves_ when it is offered the servers of
/// another one, and one of these holds:
///
/// - It has found them through a `retry_join` that has no entry in common with the one before.
/// - The operator has run `consul join` on it, and no server in its pool answers.
/// - None of its servers answers, and the other cluster may be their replacement: a server has the
///   name and the address of one of them, `retry_join` leads there, or a member of that cluster
///   joins this agent. Except in the first case, it must not be a cluster that the agent has met
///   while its own servers answered, because a replacement does not exist beside the original.
///
/// Servers are pinged for this, because gossip reports a failure only seconds later. An agent that
/// moves forgets all members, so it does not connect the two pools.
///
/// This prevents accidents, not attacks: any member can forge a tag.
///
/// Threading: guarded by its own lock. [Effects] are called with the lock, and must not block.
final class ClusterBinding {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Limits each of the remembered sets; the oldest element is dropped.
  private static final int MAX_REMEMBERED = 32;

  /// Each review that waits for pings holds the state of another member in memory.
  private static final int MAX_WAITING = 8;

  private static final int SMALL_POOL = 100;

  /// A large pool spreads about five changes of members per second.
  private static final Duration SPREAD_PER_MEMBER = Duration.ofMillis(200);

  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final Verdict MERGE = new StateOffer.Merge();

  private final boolean isServer;
  private final Set<String> joinSettings;
  private final Clock clock;
  private final Effects effects;
  private final CompletableFuture<Boolean> mayRejoin = new CompletableFuture<>();

  /// The servers of this agent's cluster, also those that have failed or left.
  private final SequencedSet<Server> servers = new LinkedHashSet<>();

  /// Those that were in the pool since the start.
  private final Set<Server> met = new HashSet<>();

  private final SequencedSet<String> others = new LinkedHashSet<>();

  /// The addresses to which `retry_join` has led.
  private final SequencedSet<Address> configured = new LinkedHashSet<>();

  /// The addresses of the running `consul join` commands.
  private final List<Address> requested = new ArrayList<>();

  private volatile String cluster = "";
  private Set<String> savedJoins;
  private @Nullable Content saved;
  private Settings settings;
  private int waiting;
  private long nextRecheckNanos;
  private long nextLogNanos;

  /// How `retry_join` relates to the one with which this agent has joined its cluster.
  private enum Settings {
    SAME,
    /// The next servers that it leads to are those of this agent.
    NEW,
    /// Nothing is saved. As `NEW`, until the members from before the restart are contacted.
    UNKNOWN
  }

  /// The actions of a binding on its agent.
  interface Effects {
    /// Announces [#cluster] in the tags.
    void clusterChanged();

    /// As [#clusterChanged], but after a random delay of up to this time.
    void clusterFound(Duration maxDelay);

    /// The number of members in the pool.
    int members();

    /// Ends the calls to the servers of the former cluster.
    void moved();

    void save(Content content);

    void exchangeState(Address server);

    /// Declares a server failed, because a member of another cluster has its address.
    void replaced(String server);
  }

  /// @param joinSettings as from [BindingFile#fingerprints]
  ClusterBinding(
      boolean isServer,
      Set<String> joinSettings,
      Optional<Content> stored,
      Clock clock,
      Effects effects) {
    this.isServer = isServer;
    this.joinSettings = joinSettings;
    this.clock = clock;
    this.effects = effects;
    nextRecheckNanos = clock.nanos();
    nextLogNanos = nextRecheckNanos;
    saved = stored.orElse(null);
    savedJoins = stored.map(Content::joins).orElse(Set.of());
    if (isServer
        || joinSettings.isEmpty()
        || joinSettings.stream().anyMatch(savedJoins::contains)) {
      settings = Settings.SAME;
    } else {
      settings = stored.isPresent() ? Settings.NEW : Settings.UNKNOWN;
    }
    if (stored.isPresent()) {
      cluster = stored.get().cluster();
      servers.addAll(stored.get().servers());
      others.addAll(settings == Settings.SAME ? stored.get().others() : List.of());
    }
    if (!isServer && settings == Settings.SAME) {
      mayRejoin.complete(true);
    }
  }

  /// The id of this agent's cluster; empty if it has none yet.
  String cluster() {
    return cluster;
  }

  /// Sets the cluster of a server.
  synchronized void assign(String id) {
    cluster = id;
    effects.clusterChanged();
    mayRejoin.complete(true);
  }

  /// Whether these are the tags of a member of another cluster.
  boolean isOther(Map<String, String> tags) {
    String own = cluster;
    String id = MemberTags.cluster(tags);
    return !own.isEmpty() && !id.isEmpty() && !id.equals(own);
  }

  /// As `MemberAdmission.mayRejoin`.
  CompletableFuture<Boolean> mayRejoin() {
    return mayRejoin.copy();
  }

  /// Ends the wait for an agent of a new `retry_join`.
  synchronized void permitRejoin() {
    if (settings == Settings.UNKNOWN) {
      settings = Settings.SAME;
      save();
    }
    mayRejoin.complete(true);
  }

  /// Starts a join of this agent.
  ///
  /// @param isConfigured true for `retry_join`, false for `consul join`
  Join startJoin(boolean isConfigured) {
    return new Join(isConfigured);
  }

  /// A running join. Threading: confined to the thread that joins.
  final class Join implements AutoCloseable {
    private final boolean isConfigured;
    private final List<Address> addresses = new ArrayList<>();

    private Join(boolean isConfigured) {
      this.isConfigured = isConfigured;
    }

    /// Names an address before it is contacted.
    void add(Address address) {
      synchronized (ClusterBinding.this) {
        if (isConfigured) {
          remember(configured, address);
        } else {
          addresses.add(address);
          requested.add(address);
        }
      }
    }

    @Override
    public void close() {
      synchronized (ClusterBinding.this) {
        addresses.forEach(requested::remove);
      }
    }
  }

  synchronized void onPoolEvent(PoolEvent event) {
    switch (event) {
      case PoolEvent.Joined(var member) -> admitted(member);
      case PoolEvent.Updated(var member) -> admitted(member);
      default -> {}
    }
  }

  private void admitted(Member member) {
    var server = new Server(member.name(), member.address());
    if (!MemberTags.isServer(member.tags())) {
      return;
    }
    servers.removeIf(it -> it.name().equals(server.name()) && !it.equals(server));
    remember(servers, server);
    met.add(server);
    met.retainAll(servers);
    bindIfFirst(MemberTags.cluster(member.tags()));
    save();
  }

  /// All client agents of a pool find its cluster at once when the first server is bootstrapped or
  /// upgraded. Thousands of new tags would delay other gossip for minutes, so they are spread. An
  /// agent that is joining knows no members yet, and does not wait.
  private void bindIfFirst(String id) {
    if (!isServer && cluster.isEmpty() && !id.isEmpty()) {
      cluster = id;
      int members = effects.members();
      if (members <= SMALL_POOL) {
        effects.clusterChanged();
      } else {
        effects.clusterFound(Durations.multiply(SPREAD_PER_MEMBER, members - SMALL_POOL));
      }
    }
  }

  /// Returns whether gossip about a member may be applied. If one of this agent's servers now
  /// claims another cluster, it is asked for its state.
  boolean screen(Node node) {
    if (!isOther(tagsOf(node))) {
      return true;
    }
    recheck(server -> server.address().equals(node.address()));
    return false;
  }

  /// Returns why a server must not be called, and asks the servers at its IP address for their
  /// state: they may have been rebuilt.
  Optional<String> refusalReason(ServerInfo described) {
    if (!isOther(described.tags())) {
      return Optional.empty();
    }
    var ip = described.address().getAddress();
    recheck(server -> server.address().toSocketAddress().getAddress().equals(ip));
    return Optional.of("the server at this address belongs to another cluster");
  }

  private synchronized void recheck(Predicate<Server> isSuspect) {
    List<Server> suspects = servers.stream().filter(isSuspect).toList();
    if (!suspects.isEmpty() && clock.nanos() - nextRecheckNanos >= 0) {
      nextRecheckNanos = clock.nanos() + RECHECK_INTERVAL.toNanos();
      suspects.forEach(server -> effects.exchangeState(server.address()));
    }
  }

  /// As `MemberAdmission.review`.
  synchronized CompletableFuture<Verdict> review(StateOffer offer) {
    boolean byOperator = offer.contacted() != null && requested.contains(offer.contacted());
    if (settings != Settings.SAME && (byOperator || configured.contains(offer.contacted()))) {
      Optional<Verdict> verdict = reviewFirstJoin(offer, byOperator);
      if (verdict.isPresent()) {
        return completedFuture(verdict.get());
      }
    }
    if (!isServer && cluster.isEmpty()) {
      serversOf(offer).forEach(server -> bindIfFirst(clusterOf(server)));
    }
    // Decoding the tags of known members would be too slow in a large pool.
    List<Node> foreign =
        offer.alive().stream()
            .filter(node -> !offer.isKnown().test(node) && isOther(tagsOf(node)))
            .toList();
    if (foreign.isEmpty()) {
      return completedFuture(MERGE);
    }
    Optional<Node> server = foreign.stream().filter(ClusterBinding::isServer).findFirst();
    if (isServer || server.isEmpty() || waiting >= MAX_WAITING) {
      return completedFuture(stay(offer, server.orElse(foreign.getFirst())));
    }
    waiting++;
    return anyAnswers(offer, byOperator)
        .thenApply(answers -> decide(offer, server.get(), byOperator, answers));
  }

  /// Reviews a join while the settings are new. Returns empty if the usual rules apply.
  private Optional<Verdict> reviewFirstJoin(StateOffer offer, boolean byOperator) {
    List<Node> offered = serversOf(offer);
    if (offered.isEmpty()) {
      return Optional.empty();
    }
    settings = Settings.SAME;
    String id =
        offered.stream()
            .map(ClusterBinding::clusterOf)
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse("");
    boolean isOwn =
        (id.isEmpty() || cluster.isEmpty())
            ? offered.stream().anyMatch(this::hasPlaceOfOwnServer)
            : id.equals(cluster);
    mayRejoin.complete(isOwn || byOperator);
    if (isOwn || byOperator || servers.isEmpty()) {
      save();
      return Optional.empty();
    }
    return Optional.of(move(id, "retry_join has changed"));
  }

  /// Pings this agent's servers, except those whose address the offer lists without this cluster:
  /// another cluster's server has it, or one that is about to get that cluster's id.
  private CompletableFuture<Boolean> anyAnswers(StateOffer offer, boolean onlyOfPool) {
    List<Address> taken =
        offer.alive().stream()
            .filter(node -> !clusterOf(node).equals(cluster))
            .map(Node::address)
            .toList();
    var any = new CompletableFuture<Boolean>();
    CompletableFuture<?>[] pings =
        servers.stream()
            .filter(it -> !onlyOfPool || met.contains(it))
            .filter(it -> !taken.contains(it.address()))
            .map(it -> offer.answers().apply(it.name(), it.address()))
            .map(ping -> ping.thenApply(answered -> answered && any.complete(true)))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(pings)
        .thenCompose(_ -> {
          any.complete(false);
          return any;
        });
  }

  private synchronized Verdict decide(
      StateOffer offer, Node server, boolean byOperator, boolean ownAnswer) {
    waiting--;
    String id = clusterOf(server);
    if (id.equals(cluster)) { // another review has moved this agent meanwhile
      return MERGE;
    }
    if (ownAnswer) {
      remember(others, id);
      save();
      return stay(offer, server);
    }
    if (byOperator) {
      return move(id, "consul join");
    }
    if (serversOf(offer).stream()
        .anyMatch(it -> clusterOf(it).equals(id) && hasPlaceOfOwnServer(it))) {
      return move(id, "a server was rebuilt");
    }
    boolean isNamed = configured.contains(offer.contacted()) || offer.joinsAsStranger();
    return isNamed && !others.contains(id)
        ? move(id, "the servers were replaced")
        : stay(offer, server);
  }

  private boolean hasPlaceOfOwnServer(Node node) {
    return servers.contains(new Server(node.name(), node.address()));
  }

  private Verdict move(String id, String trigger) {
    LOG.atWarn()
        .addKeyValue("cluster", id.isEmpty() ? "unknown" : id)
        .addKeyValue("former_cluster", cluster)
        .addKeyValue("trigger", trigger)
        .log("this agent moves to another cluster");
    cluster = id;
    servers.clear();
    met.clear();
    others.remove(id);
    save();
    effects.clusterChanged();
    effects.moved();
    return new StateOffer.Move();
  }

  /// Refuses an offer, unless it is from this agent's cluster and only has some foreign members,
  /// which [#screen] then removes. The servers of an offer decide whose it is, if it has any.
  private Verdict stay(StateOffer offer, Node foreign) {
    List<Node> tagged = offer.alive().stream().filter(it -> !clusterOf(it).isEmpty()).toList();
    List<Node> deciding = tagged.stream().filter(ClusterBinding::isServer).toList();
    if ((deciding.isEmpty() ? tagged : deciding)
        .stream().anyMatch(it -> clusterOf(it).equals(cluster))) {
      return MERGE;
    }
    met.stream()
        .filter(server -> server.address().equals(offer.contacted()))
        .forEach(server -> effects.replaced(server.name()));
    String advice =
        isServer
            ? "a server cannot change its cluster; correct the address that was joined"
            : "to move this agent there, restart it with other retry_join addresses, or run"
                + " consul join on it while it has no server";
    if (clock.nanos() - nextLogNanos >= 0) {
      nextLogNanos = clock.nanos() + LOG_INTERVAL.toNanos();
      LOG.atWarn()
          .addKeyValue("node", foreign.name())
          .addKeyValue("address", foreign.address())
          .addKeyValue("cluster", cluster)
          .addKeyValue("other_cluster", clusterOf(foreign))
          .addKeyValue("advice", advice)
          .log("refusing the members of another cluster with the same datacenter name");
    }
    return new StateOffer.Refuse(
        "Member '" + foreign.name() + "' belongs to another cluster; " + advice);
  }

  private void save() {
    if (settings == Settings.SAME && !joinSettings.isEmpty()) {
      savedJoins = joinSettings;
    }
    var content = new Content(cluster, savedJoins, List.copyOf(servers), List.copyOf(others));
    if (!content.equals(saved)) {
      saved = content;
      effects.save(content);
    }
  }

  private static <T> void remember(SequencedSet<T> set, T element) {
    if (set.add(element) && set.size() > MAX_REMEMBERED) {
      set.removeFirst();
    }
  }

  private static List<Node> serversOf(StateOffer offer) {
    return offer.alive().stream().filter(ClusterBinding::isServer).toList();
  }

  private static boolean isServer(Node node) {
    return MemberTags.isServer(tagsOf(node));
  }

  private static String clusterOf(Node node) {
    return MemberTags.cluster(tagsOf(node));
  }

  private static Map<String, String> tagsOf(Node node) {
    return TagCodec.decode(node.meta());
  }
}
