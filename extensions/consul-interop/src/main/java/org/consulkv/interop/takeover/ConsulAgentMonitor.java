package org.consulkv.interop.takeover;

import static java.util.stream.Collectors.groupingBy;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.interop.support.ConsulSupport;
import org.consulkv.membership.Member;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.Server;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the client agents of Consul that this server does not serve correctly: those of an
/// unsupported release or with an unsupported proxy, and all of them if it stands by in a
/// datacenter without servers of Consul.
///
/// It only reports. Gossip cannot keep a member out, and an agent whose registration is refused
/// changes its server at every attempt.
///
/// Threading: one round runs at a time, on a virtual thread. Readers take no lock.
public final class ConsulAgentMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final int ALIVE = 1;

  /// For lists, and for the lines that one round logs. Anybody who can gossip can add members.
  private static final int MAX_LISTED = 64;

  private static final int MAX_NAMED_NODES = 10;

  private final Supplier<List<Member>> members;
  private final Supplier<Snapshot> state;
  private final Supplier<Mode> mode;
  private final AtomicBoolean membersChanged = new AtomicBoolean(true);
  private final PeriodicTask task;
  private volatile Findings findings = Findings.NONE;
  private Set<Unsupported> known = Set.of();
  private List<Object> examined = List.of();

  /// An agent, and a reason why it is not served correctly.
  public record Unsupported(String node, String reason) {}

  /// The result of the latest round.
  ///
  /// @param unsupported the first ones by name; empty unless the mode is `serving`
  /// @param unsupportedAgents the number of all such agents
  /// @param strandedAgents the number of agents that have no server, because this one stands by
  public record Findings(List<Unsupported> unsupported, int unsupportedAgents, int strandedAgents) {
    public static final Findings NONE = new Findings(List.of(), 0, 0);
  }

  /// The agents of Consul, also its servers, that are alive and run one release.
  ///
  /// @param nodes the first names
  public record ReleaseGroup(
      String release, ConsulSupport support, int count, List<String> nodes) {}

  /// @param members of the LAN pool
  /// @param state of this server
  ConsulAgentMonitor(
      Supplier<List<Member>> members,
      Supplier<Snapshot> state,
      Supplier<Mode> mode,
      Timers timers) {
    this.members = members;
    this.state = state;
    this.mode = mode;
    task =
        PeriodicTask.every("consul_agent_monitor", timers, INTERVAL, this::examine)
            .on(Thread::startVirtualThread);
  }

  static ConsulAgentMonitor start(
      ClusterMembership cluster, Server server, ModeController modes, Timers timers) {
    var monitor =
        new ConsulAgentMonitor(
            () -> cluster.members(false), server.reads()::uncheckedSnapshot, modes::mode, timers);
    cluster.onMember(_ -> monitor.membersChanged());
    monitor.task.startAfter(INTERVAL);
    return monitor;
  }

  /// Makes the next round read the members again. Does not block.
  void membersChanged() {
    membersChanged.set(true);
  }

  public Findings findings() {
    return findings;
  }

  /// Groups the present members. Unsupported releases come first, so that the limit hides none.
  List<ReleaseGroup> releases() {
    return members.get().stream()
        .filter(member -> member.ofConsul() && member.status() == ALIVE)
        .collect(
            groupingBy(
                it -> Map.entry(ConsulSupport.label(build(it)), ConsulSupport.of(build(it))),
                () -> new TreeMap<>(Comparator.comparing(OrderedKey::new)),
                Collectors.toList()))
        .entrySet()
        .stream()
        .map(group ->
            new ReleaseGroup(
                group.getKey().getKey(),
                group.getKey().getValue(),
                group.getValue().size(),
                group.getValue().stream()
                    .map(Member::name)
                    .sorted()
                    .limit(MAX_NAMED_NODES)
                    .toList()))
        .sorted(
            Comparator.comparing((ReleaseGroup group) -> group.support().isServed())
                .thenComparing(ReleaseGroup::release))
        .limit(MAX_LISTED)
        .toList();
  }

  /// Runs one round. It reads the members and the services only if something has changed.
  void examine() {
    Mode now = mode.get();
    Snapshot snapshot = state.get();
    List<Object> inputs = List.of(now, snapshot.lastIndex(CatalogTables.SERVICES));
    if (!membersChanged.getAndSet(false) && inputs.equals(examined)) {
      return;
    }
    examined = inputs;
    Map<String, Member> clients = new HashMap<>();
    boolean hasServers = false;
    for (Member member : members.get()) {
      if (member.ofConsul() && MemberTags.isServer(member.tags())) {
        hasServers = true; // also one that has stopped has the data
      } else if (member.ofConsul() && member.status() == ALIVE) {
        clients.put(FoldedName.fold(member.name()), member);
      }
    }
    report(
        now == Mode.SERVING && !clients.isEmpty() ? unsupported(clients, snapshot) : Set.of(),
        now == Mode.STANDBY && !hasServers ? clients.size() : 0);
  }

  private static Set<Unsupported> unsupported(Map<String, Member> clients, Snapshot snapshot) {
    SortedSet<Unsupported> found =
        new TreeSet<>(Comparator.comparing(Unsupported::node).thenComparing(Unsupported::reason));
    for (Member client : clients.values()) {
      ConsulSupport support = ConsulSupport.of(build(client));
      if (!support.isServed()) {
        String release = ConsulSupport.label(build(client));
        found.add(
            new Unsupported(client.name(), "it runs " + release + "; " + support.description()));
      }
    }
    snapshot
        .rows(CatalogTables.SERVICES)
        .forEach(service -> {
          Optional<ConsulFeature> feature =
              ConsulFeature.ofService(service.kind(), service.mesh().proxy().mode());
          Member client = feature.isEmpty() ? null : clients.get(FoldedName.fold(service.node()));
          if (client != null && !feature.get().worksOn(build(client))) {
            found.add(new Unsupported(client.name(), feature.get().problem()));
          }
        });
    return found;
  }

  private void report(Set<Unsupported> found, int stranded) {
    found.stream()
        .filter(agent -> !known.contains(agent))
        .limit(MAX_LISTED)
        .forEach(agent ->
            LOG.atError()
                .addKeyValue("node", agent.node())
                .addKeyValue("error", agent.reason())
                .log(
                    "a Consul agent is not supported, and may work incorrectly; change its release,"
                        + " or deregister the proxy"));
    if (stranded > 0 && findings.strandedAgents() == 0) {
      LOG.atWarn()
          .addKeyValue("agents", stranded)
          .addKeyValue("request", ModeController.SERVE_REQUEST)
          .log(
              "this server is in standby, so Consul client agents have no server; if there are no"
                  + " Consul servers to take the data from, send this request");
    }
    known = found;
    findings =
        new Findings(
            found.stream().limit(MAX_LISTED).toList(),
            (int) found.stream().map(Unsupported::node).distinct().count(),
            stranded);
  }

  private static String build(Member member) {
    return member.tags().getOrDefault("build", "");
  }

  @Override
  public void close() {
    task.close();
  }
}
