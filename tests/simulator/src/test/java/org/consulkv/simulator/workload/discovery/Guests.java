package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.membership.Member;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Tokens;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Client agents that come and go, and the judge of their entries in the catalog: once gossip
/// agrees on the members, the catalog must equal them within seconds.
///
/// Threading: confined to the simulation's thread. Most methods block a coroutine.
public final class Guests {
  /// The ACL rules of a guest, and of the registrations on it.
  private static final String RULES =
      """
      node_prefix "guest" { policy = "write" }
      service_prefix "guest" { policy = "write" }
      """;

  private static final Duration POOL_LIMIT = Duration.ofMinutes(6);
  private static final Duration CATALOG_LIMIT = Duration.ofSeconds(15);

  /// An agent can register and die before gossip reports it to the leader. The leader looks for
  /// such entries once a minute, and then gives their agents a minute to appear.
  private static final Duration ABSENCE_LIMIT = Duration.ofMinutes(2);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int ALIVE = 1;
  private static final int LEAVING = 2;
  private static final int FAILED = 4;

  private final Caller operator;
  private final SimulatedCluster cluster;
  private final String token;
  private final List<Node> all = new ArrayList<>();

  /// @param operator has the management token
  public Guests(Caller operator) {
    this.operator = operator;
    cluster = operator.cluster();
    token = cluster.settings().acl() ? Tokens.create(operator, RULES).secret() : "";
  }

  /// One for each start, including those that have ended.
  List<Node> all() {
    return all;
  }

  List<Node> running() {
    return all.stream().filter(it -> it.process().isPresent()).toList();
  }

  public Host newHost() {
    return operator.world().network().addHost("guest-host");
  }

  /// Starts an agent, and registers a common service and one of this start only.
  ///
  /// @param name starts with `guest`
  /// @param id an earlier one for the same data directory
  public Node start(String name, String id, Host host) {
    Node guest = cluster.addGuest(name, id, host, token);
    all.add(guest);
    operator.world().trace().add(name, "has the ID " + id + " and the address " + address(guest));
    guest.start();
    operator.sleep(Duration.ofMillis(operator.random().between(1, 300)));
    register(guest, "guest-web");
    register(guest, "guest-" + all.size());
    return guest;
  }

  /// It may fail, as while no server can resolve the token.
  private void register(Node guest, String service) {
    Request request = Request.put("/v1/agent/service/register", "{\"Name\":\"" + service + "\"}");
    operator.send(guest, request.withToken(token), TIMEOUT);
  }

  /// Waits until gossip agrees, and then judges the catalog.
  public void requireConvergence() {
    operator.await("agreement on the members", POOL_LIMIT, this::disagreement);
    operator.sleep(CATALOG_LIMIT);
    if (catalog().entrySet().stream()
        .anyMatch(it -> atLeader(it.getKey()).isEmpty() && !isCritical(it.getValue()))) {
      operator.sleep(ABSENCE_LIMIT);
    }
    Map<String, String> catalog = catalog();
    Map<String, String> expected = expected(catalog);
    operator
        .world()
        .check(catalog.equals(expected), "the catalog has %s instead of %s", catalog, expected);
  }

  /// Each agent's alive members must be the running agents, with their addresses.
  private Optional<String> disagreement() {
    List<Node> agents = Stream.concat(cluster.nodes().stream(), running().stream()).toList();
    Map<String, String> there = new TreeMap<>();
    agents.forEach(it -> there.put(it.name(), address(it)));
    for (Node agent : agents) {
      Map<String, String> seen = new TreeMap<>();
      for (Member member : members(agent)) {
        if (member.status() == ALIVE || member.status() == LEAVING) {
          seen.put(member.name(), member.status() == ALIVE ? member.address() : "leaving");
        }
      }
      if (!seen.equals(there)) {
        return Optional.of(agent + " sees " + seen + " instead of " + there);
      }
    }
    return Optional.empty();
  }

  /// The running guests with their services, and the failed ones that were not removed yet. A
  /// member that the leader has never heard of counts as failed.
  private Map<String, String> expected(Map<String, String> catalog) {
    Map<String, String> expected = new TreeMap<>();
    for (Node guest : running()) {
      List<String> services = agent(guest).local().services().stream().map(it -> it.id()).toList();
      expected.put(guest.name(), entry(guest.id(), address(guest), "passing", services));
    }
    catalog.forEach((name, entry) -> {
      if (isCritical(entry) && atLeader(name).stream().allMatch(it -> it.status() == FAILED)) {
        expected.put(name, entry);
      }
    });
    return expected;
  }

  /// Describes the entry of each guest in the leader's state, by its name.
  public Map<String, String> catalog() {
    Snapshot state = leader().server().orElseThrow().store().snapshot();
    Map<String, String> entries = new TreeMap<>();
    for (var node : CatalogQueries.nodes(state, WatchSet.NONE).value()) {
      if (node.name().startsWith("guest")) {
        String health =
            CatalogQueries.nodeChecks(state, WatchSet.NONE, node.name()).value().stream()
                .filter(check -> check.id().equals(Check.SERF_HEALTH))
                .map(Check::status)
                .findFirst()
                .orElse("unknown");
        List<String> services =
            CatalogQueries.node(state, WatchSet.NONE, node.name())
                .value()
                .orElseThrow()
                .services()
                .stream()
                .map(it -> it.id())
                .toList();
        entries.put(node.name(), entry(node.id(), node.address(), health, services));
      }
    }
    return entries;
  }

  private static String entry(String id, String address, String health, List<String> services) {
    return id + " " + address + " " + health + " " + services.stream().sorted().toList();
  }

  private static boolean isCritical(String entry) {
    return entry.contains(" critical ");
  }

  private Optional<Member> atLeader(String name) {
    return members(leader()).stream().filter(it -> it.name().equals(name)).findFirst();
  }

  private Node leader() {
    return cluster.leader().orElseThrow();
  }

  private static List<Member> members(Node node) {
    return node.process()
        .flatMap(AgentProcess::agent)
        .map(it -> it.members(false))
        .orElse(List.of());
  }

  private static RunningAgent agent(Node node) {
    return node.process().flatMap(AgentProcess::agent).orElseThrow();
  }

  private static String address(Node node) {
    return node.host().address().getHostAddress();
  }
}
