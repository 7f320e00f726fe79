package org.consulkv.benchmarks.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Takes a fleet through five events in virtual time, and prints a Markdown table.
///
/// Threading: confined to the main thread.
public final class VirtualFleet {
  /// Agents that start or deploy "at once" do so at random times within this period.
  private static final Duration AT_ONCE = Duration.ofSeconds(5);

  private static final Duration OUTAGE = Duration.ofSeconds(30);
  private static final Duration LIMIT = Duration.ofMinutes(45);

  /// Traffic is counted for this time after all agents are up to date, to include late retries.
  private static final Duration AFTERMATH = Duration.ofSeconds(30);

  /// The resolution of the reported times.
  private static final Duration STEP = Duration.ofMillis(200);

  /// The server's virtual threads finish their work after each slice of virtual time.
  private static final Duration SLICE = Duration.ofMillis(20);

  private final Network network;
  private final ServerCpu cpu = new ServerCpu();
  private final SampledPool pool;
  private final LeaderView leaderView;
  private final SimulatedServers servers;
  private final List<Machine> serverMachines;
  private final List<Machine> clients;
  private final List<SimulatedAgent> agents = new ArrayList<>();

  /// The machines that were down during the current event, and the others that some member declared
  /// failed.
  private final BitSet wereDown = new BitSet();

  private final BitSet falselyFailed = new BitSet();
  private int port = ServiceWatch.OLD_PORT;

  /// Agents are up to date only if a server answered them after this time.
  private long reconnectNanos;

  private VirtualFleet(int agentCount, int sample) {
    network = new Network(Machine.SERVERS + agentCount);
    serverMachines = network.machines.subList(0, Machine.SERVERS);
    clients = network.machines.subList(Machine.SERVERS, network.machines.size());
    pool = new SampledPool(network, Machine.SERVERS + Math.min(sample, agentCount), this::observe);
    leaderView = new LeaderView(network, serverMachines.getLast(), cpu);
    servers = new SimulatedServers(network, serverMachines.getLast(), leaderView, cpu);
  }

  /// @param args the number of client agents, and how many of them run the whole gossip protocol
  public static void main(String[] args) {
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "WARN");
    new VirtualFleet(Integer.parseInt(args[0]), Integer.parseInt(args[1])).run();
  }

  private void run() {
    System.out.println(
        "| event | members agree | catalog is true | gossip is quiet | false failures | calls"
            + " | packets | state exchanges | CPU |");
    System.out.println("| --- ".repeat(9) + "|");
    serverMachines.forEach(this::start);
    servers.elect();
    advance(Duration.ofSeconds(10));

    measure("all start", () -> clients.forEach(it -> atOnce(() -> start(it))));
    measure("nothing, for 30 s", () -> {});
    measure("deployment", this::deploy);
    measure("leader is killed", this::killLeader);
    restart(serverMachines.subList(0, 1));
    await(() -> pool.agrees() && pool.isQuiet());

    serverMachines.forEach(this::stop);
    servers.loseLeader();
    advance(OUTAGE);
    measure("all servers restart", this::restartServers);
    measure(
        "a third fails",
        () -> clients.stream().filter(it -> it.number() % 3 == 0).forEach(this::stop));
  }

  private void deploy() {
    port = ServiceWatch.NEW_PORT;
    agents.stream()
        .filter(agent -> agent.service.equals(ServiceWatch.SERVICE))
        .forEach(agent -> atOnce(() -> agent.register(port)));
  }

  private void killLeader() {
    stop(serverMachines.getFirst());
    servers.loseLeader();
    servers.elect();
  }

  private void restartServers() {
    reconnectNanos = network.time.nanos();
    restart(serverMachines);
    servers.elect();
  }

  private void restart(List<Machine> machines) {
    machines.forEach(this::start);
    machines.forEach(pool::rejoin);
  }

  private void atOnce(Runnable action) {
    network.time.after(Duration.ofNanos(network.random.below(AT_ONCE.toNanos())), action);
  }

  /// A fifth of the agents have an instance of the large service, and one in a hundred watches it.
  private void start(Machine machine) {
    network.running.set(machine.number());
    pool.start(machine);
    if (!machine.isServer()) {
      int number = machine.number();
      String service = number % 5 == 0 ? ServiceWatch.SERVICE : "service-" + number % 500;
      var agent =
          new SimulatedAgent(network, machine, service, servers, () -> pool.viewOf(machine));
      agents.add(agent);
      if (number % 100 == 4) {
        agent.startWatch();
      }
    }
  }

  private void stop(Machine machine) {
    network.running.clear(machine.number());
    wereDown.set(machine.number());
    pool.stop(machine);
    if (machine.isServer()) {
      servers.disconnect(machine);
    }
  }

  private void observe(GossipMember observer, PoolEvent event) {
    leaderView.observe(observer, event);
    if (event instanceof PoolEvent.Failed(var member)) {
      falselyFailed.set(Machine.numberAt(member.address()));
    } else if (event instanceof PoolEvent.Joined(var member)
        && network.at(member.address()).isServer()) {
      agents.stream()
          .filter(agent -> network.runs(agent.machine) && pool.viewOf(agent.machine) == observer)
          .forEach(SimulatedAgent::serverDiscovered);
    }
  }

  private void measure(String name, Runnable event) {
    List<Traffic> traffic = List.of(servers.calls, pool.packets, pool.exchanges);
    traffic.forEach(Traffic::reset);
    long cpuNanos = cpu.totalNanos();
    long startNanos = network.time.nanos();
    event.run();
    var agree = new Milestone(startNanos, () -> agents.size() == clients.size() && pool.agrees());
    var catalog = new Milestone(startNanos, catalogIsTrue());
    var quiet = new Milestone(startNanos, () -> agree.isReached() && pool.isQuiet());
    List<Milestone> milestones = List.of(agree, catalog, quiet);
    BooleanSupplier check = () -> milestones.stream().filter(Milestone::check).count() == 3;

    await(() -> check.getAsBoolean() || (agree.isReached() && catalog.isReached()));
    long endNanos = network.time.nanos() + AFTERMATH.toNanos();
    await(() -> {
      var _ = check.getAsBoolean();
      return network.time.nanos() >= endNanos;
    });
    String costs =
        String.format(
            Locale.ROOT,
            "%s | %s | %s | %.1f s",
            servers.calls,
            pool.packets,
            pool.exchanges,
            (cpu.totalNanos() - cpuNanos) / 1e9);
    await(check);

    falselyFailed.andNot(wereDown);
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s | %s | %d | %s |%n",
        name,
        agree,
        catalog,
        quiet,
        falselyFailed.cardinality(),
        costs);
    falselyFailed.clear();
    wereDown.clear();
  }

  /// Returns the condition that the catalog and all watches show the state of the machines. Each
  /// machine is checked until it was right once.
  private BooleanSupplier catalogIsTrue() {
    BooleanSupplier health = eachOnce(network.machines, this::hasTrueHealth);
    BooleanSupplier services = eachOnce(agents, this::isSynced);
    return () ->
        agents.size() == clients.size()
            && health.getAsBoolean()
            && services.getAsBoolean()
            && watchesAreTrue();
  }

  private static <T> BooleanSupplier eachOnce(List<T> items, Predicate<T> condition) {
    int[] next = {0};
    return () -> {
      while (next[0] < items.size() && condition.test(items.get(next[0]))) {
        next[0]++;
      }
      return next[0] == items.size();
    };
  }

  private boolean hasTrueHealth(Machine machine) {
    var checks = CatalogQueries.nodeChecks(servers.store.snapshot(), WatchSet.NONE, machine.name());
    return checks.value().stream()
        .anyMatch(check -> check.status().equals(Check.PASSING) == network.runs(machine));
  }

  private boolean isSynced(SimulatedAgent agent) {
    int wanted = agent.service.equals(ServiceWatch.SERVICE) ? port : ServiceWatch.OLD_PORT;
    var node = CatalogQueries.node(servers.store.snapshot(), WatchSet.NONE, agent.machine.name());
    return agent.wasAnsweredSince(reconnectNanos)
        && node.value().stream()
            .flatMap(found -> found.services().stream())
            .anyMatch(service -> service.port() == wanted);
  }

  private boolean watchesAreTrue() {
    List<SimulatedAgent> running = agents.stream().filter(it -> network.runs(it.machine)).toList();
    int instances =
        (int) running.stream().filter(it -> it.service.equals(ServiceWatch.SERVICE)).count();
    return running.stream()
        .flatMap(agent -> agent.watch().stream())
        .allMatch(watch -> watch.sees(instances, port));
  }

  /// Advances the time until the condition holds, or at most by the limit.
  private void await(BooleanSupplier condition) {
    long endNanos = network.time.nanos() + LIMIT.toNanos();
    while (!condition.getAsBoolean() && network.time.nanos() < endNanos) {
      advance(STEP);
    }
  }

  private void advance(Duration time) {
    for (long slices = time.dividedBy(SLICE); slices > 0; slices--) {
      network.time.advance(SLICE);
      cpu.awaitIdle();
    }
  }

  /// The time from the start of an event until a condition first held.
  private final class Milestone {
    private final long startNanos;
    private final BooleanSupplier condition;
    private long takenNanos = -1;

    Milestone(long startNanos, BooleanSupplier condition) {
      this.startNanos = startNanos;
      this.condition = condition;
    }

    boolean check() {
      if (!isReached() && condition.getAsBoolean()) {
        takenNanos = network.time.nanos() - startNanos;
      }
      return isReached();
    }

    boolean isReached() {
      return takenNanos >= 0;
    }

    @Override
    public String toString() {
      return isReached() ? String.format(Locale.ROOT, "%.1f s", takenNanos / 1e9) : "not reached";
    }
  }
}
