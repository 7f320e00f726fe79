package org.consulkv.faults.discovery;

import static org.consulkv.faults.node.Retry.succeed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.faults.discovery.Deployment.Token;
import org.consulkv.faults.discovery.Observer.Sighting;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.testkit.discovery.DiscoveryContract;
import org.consulkv.testkit.discovery.DiscoveryContract.Expected;

/// Checks the contract of discovery (`docs/reference/discovery.md`) under partial faults.
///
/// The checker owns the backends, so it knows which of them are alive. It works in steps. A step
/// changes about half of the [Instance]s, and then judges every [Observer] whose agent can reach a
/// leader: within [#BOUND], it must list exactly the living backends. Each fault lasts for several
/// steps, and one more follows after it has healed. So an answer that is right only once the fault
/// is over fails the check. So does an answer from the cache for outages, if the fault is
/// elsewhere.
///
/// Nothing may correct a wrong answer by accident, because the bound is far longer than the few
/// seconds that the contract allows, so that it holds on a busy machine too:
///
/// - The agents' periodic full sync is hours apart.
/// - Blocking queries and streams wait ten minutes.
/// - Each [Lookup] has a token of its own, so that it shares no cached view with another.
///
/// After each fault, [ActivityChecker] compares the activity log with what the observers saw.
///
/// The seed chooses where the backends run, their actions and the targets of faults. Threads and
/// time are real, so a replay may need several attempts.
///
/// Threading: confined to its creator. Observers run on virtual threads.
public final class DiscoveryChecker implements AutoCloseable {
  private static final Duration BOUND =
      Duration.ofSeconds(Long.getLong("faults.bound_seconds", 60));
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);
  private static final int STEPS_PER_FAULT = 2;
  private static final int OBSERVERS_SHOWN = 12;

  /// On a busy machine, an agent may get no response from its servers for a moment.
  private static final int OUTAGE_ANSWERS_TOLERATED = 3;

  private final long seed;
  private final Random random;
  private final Deployment deployment;
  private final Balancer balancer;
  private final List<ActivityChecker> activity;
  private final Journal journal = new Journal();
  private final List<Instance> instances = new ArrayList<>();
  private final List<Observer> observers = new ArrayList<>();
  private final Map<Lookup, Token> tokens = new ConcurrentHashMap<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Queue<String> outageAnswers = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /// An observer's last answer in a step.
  ///
  /// @param wrong the ports that it lists or omits against the contract
  /// @param after the time from the start of the judgement
  private record Verdict(Observer observer, Sighting seen, List<Integer> wrong, Duration after) {
    boolean isRight() {
      return seen.ports().isPresent() && wrong.isEmpty();
    }
  }

  private DiscoveryChecker(Deployment deployment, long seed) {
    this.deployment = deployment;
    this.seed = seed;
    random =
        new Random(new Random(seed).nextLong()); // the first numbers of similar seeds are close
    balancer = new Balancer(Reachability.of(deployment).readyAgents(), random.nextLong());
    activity =
        List.of(
            new ActivityChecker(deployment.servers(), List.of(Subject.SERVICE, Subject.KEYS)),
            new ActivityChecker(List.of(deployment.remote()), List.of(Subject.REMOTE_SERVICE)));
  }

  /// Starts the agents, backends and observers, and returns when all answers are right.
  ///
  /// @param folder for the agents' data and logs
  public static DiscoveryChecker start(Path folder, long seed) {
    return start(Deployment.start(folder), seed);
  }

  /// The same on agents that are running. The checker closes the deployment.
  static DiscoveryChecker start(Deployment deployment, long seed) {
    var checker = new DiscoveryChecker(deployment, seed);
    try {
      checker.startInstances();
      checker.startObservers();
      checker.judge();
      return checker;
    } catch (AssertionError | RuntimeException e) {
      checker.close();
      throw e;
    }
  }

  private void startInstances() {
    for (Registration registration : Registration.values()) {
      if (registration.isAgentless()) {
        addAgentless(registration);
        addAgentless(registration);
      } else if (registration == Registration.JAVA_CLIENT) {
        // The servers' setting would make it agentless.
        deployment.clients().forEach(client -> add(registration, client));
      } else {
        add(registration, PartialFault.any(deployment.clients(), random));
        add(registration, PartialFault.any(deployment.servers(), random));
      }
    }
    add(Registration.PROBED_SERVICE, deployment.remote());
    add(Registration.HEARTBEAT_SERVICE, deployment.remote());
    add(Registration.PRESENCE_SERVICE, deployment.remote());
    instances.forEach(Instance::start);
  }

  private void add(Registration registration, Node agent) {
    instances.add(
        new Instance("web-" + instances.size(), registration, agent, deployment, journal));
  }

  private void addAgentless(Registration registration) {
    instances.add(
        new Instance("web-" + instances.size(), registration, balancer, deployment, journal));
  }

  private void registerAliases() {
    Token token = deployment.createToken("alias", "discover");
    for (Node agent : deployment.agents()) {
      for (Instance instance : instances) {
        if (Lookup.ALIAS_CHECKS.isAvailable(instance.subject(), agent)) {
          registerAlias(agent, instance, token);
        }
      }
    }
  }

  private void startObservers() {
    rotateObserverTokens();
    deployment.createPolicy("alias", "service \"alias\" { policy = \"write\" }");
    registerAliases();
    for (Node agent : deployment.agents()) {
      for (Lookup lookup : Lookup.values()) {
        var context =
            new Observer.Context(
                () -> Objects.requireNonNull(tokens.get(lookup)).secret(),
                () -> deployment.starts(agent),
                instances,
                deployment,
                violations::add,
                (subject, reply) -> activity.forEach(it -> it.saw(subject, reply)));
        Stream.of(Subject.values())
            .filter(subject -> lookup.isAvailable(subject, agent))
            .forEach(subject -> start(new Observer(lookup, subject, agent, context)));
      }
    }
    deployment.clients().forEach(this::askBothDatacenters);
  }

  private static void registerAlias(Node agent, Instance of, Token token) {
    String node = of.node().equals(Deployment.name(agent)) ? "" : of.node();
    String service =
        """
        {"ID":"alias-%1$s","Name":"alias","Check":{"AliasNode":"%2$s","AliasService":"%1$s"}}\
        """
            .formatted(of.id(), node);
    succeed(
        "register an alias",
        () -> Destination.local(agent).put(token.secret(), "/v1/agent/service/register", service));
  }

  private void start(Observer observer) {
    observers.add(observer);
    if (observer.lookup().waits()) {
      inBackground(observer, observer::watch);
    }
  }

  /// Imitates applications that keep asking for both datacenters, also while one is down.
  private void askBothDatacenters(Node client) {
    Observer remote = observer(Lookup.DNS, Subject.REMOTE_SERVICE, client);
    repeat(remote, LOOK_INTERVAL, remote::look);
    repeat(remote, LOOK_INTERVAL, () -> Thread.startVirtualThread(remote::resolveAnotherService));
    Observer local = observer(Lookup.STALE_READ, Subject.KEYS, client);
    repeat(
        local,
        Deployment.RETRY_DELAY,
        () -> {
          if (local.getsOutageAnswer()) {
            outageAnswers.add(local + " at " + Journal.now());
          }
        });
  }

  private void repeat(Observer observer, Duration pause, Runnable task) {
    inBackground(
        observer,
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            task.run();
            LockSupport.parkNanos(pause.toNanos());
          }
        });
  }

  private Observer observer(Lookup lookup, Subject subject, Node agent) {
    return observers.stream()
        .filter(it -> it.lookup() == lookup && it.subject() == subject && it.agent().equals(agent))
        .findAny()
        .orElseThrow();
  }

  private void inBackground(Observer observer, Runnable task) {
    threads.execute(() -> {
      try {
        task.run();
      } catch (AssertionError | RuntimeException e) {
        violations.add(observer + " cannot read an answer: " + e);
      }
    });
  }

  List<Instance> instances() {
    return List.copyOf(instances);
  }

  void rotateObserverTokens() {
    for (Lookup lookup : Lookup.values()) {
      Token former = tokens.put(lookup, deployment.createToken("discover"));
      if (former != null) {
        deployment.deleteToken(former);
      }
    }
  }

  /// Injects a fault, checks the contract while it lasts, heals it, and checks again.
  ///
  /// @throws AssertionError with the seed, the observers, and the events of the instances
  public void check(PartialFault fault) {
    var delays = new RandomDelays(random.nextLong());
    change(); // the fault starts while these changes are on their way
    delays.pause(Duration.ZERO, Duration.ofSeconds(1));
    outageAnswers.clear();
    PartialFault.Injected injected = fault.inject(deployment, this, random);
    journal.addFault(fault + ": " + injected.details());
    long endNanos = System.nanoTime() + fault.minimumDuration().toNanos();
    for (int i = 0; i < STEPS_PER_FAULT || System.nanoTime() - endNanos < 0; i++) {
      change();
      judge();
      delays.pause(Duration.ZERO, Duration.ofSeconds(2));
    }
    if (fault.sparesTheDatacenter() && outageAnswers.size() > OUTAGE_ANSWERS_TOLERATED) {
      violations.add("a healthy datacenter was treated as unreachable by " + outageAnswers);
    }
    injected.heal().run();
    journal.addFault(fault + " has healed");
    change();
    judge();
    activity.forEach(it -> violations.addAll(it.compare()));
    if (!violations.isEmpty()) {
      throw new AssertionError(report(List.of()));
    }
  }

  /// Stops an agent and starts it with other settings. Checks the contract in between and after.
  void restart(Node agent, NodeSettings settings) {
    change();
    deployment.terminate(agent);
    journal.addFault("stopped " + Deployment.name(agent));
    change();
    judge();
    agent.change(settings);
    deployment.start(List.of(agent));
    journal.addFault(
        "started %s as %s".formatted(Deployment.name(agent), settings.distribution().executable()));
    change();
    judge();
  }

  /// Restarts a client agent gracefully, and checks that no watcher loses an instance meanwhile.
  ///
  /// @param meanwhile runs while the agent is down
  void restartGracefully(Node agent, Runnable meanwhile) {
    observers.forEach(Observer::takeOmittedPorts);
    deployment.stopForRestart(agent);
    journal.addFault("stopped %s for a restart".formatted(Deployment.name(agent)));
    checkReadiness();
    meanwhile.run();
    deployment.start(List.of(agent));
    judge();
    for (Observer observer : observers) {
      Set<Integer> omitted = observer.takeOmittedPorts();
      instances.stream()
          .filter(it -> omitted.contains(it.port()) && !it.needsForwardingBy(agent))
          .forEach(it -> violations.add(observer + " has omitted " + it));
    }
    if (!violations.isEmpty()) {
      throw new AssertionError(report(List.of()));
    }
  }

  /// Finds out which agents reach the leader, and leaves only those in the balancer.
  private Reachability checkReadiness() {
    Reachability reachability = Reachability.of(deployment);
    balancer.setReady(reachability.readyAgents());
    return reachability;
  }

  private void change() {
    Reachability reachability = checkReadiness();
    for (Instance instance : instances) {
      if (random.nextInt(5) < 3) {
        instance.change(random, reachability);
      }
    }
  }

  private void judge() {
    Reachability reachability = checkReadiness();
    List<Verdict> verdicts = judge(reachability);
    if (!verdicts.stream().allMatch(Verdict::isRight)) {
      // After an unplanned election, a cut link may separate other agents from the leader.
      Reachability now = checkReadiness();
      verdicts = now.equals(reachability) ? verdicts : judge(now);
    }
    List<Verdict> failed = verdicts.stream().filter(verdict -> !verdict.isRight()).toList();
    if (!failed.isEmpty() || !violations.isEmpty()) {
      throw new AssertionError(report(failed));
    }
    verdicts.stream()
        .max(Comparator.comparing(Verdict::after))
        .ifPresent(slowest ->
            System.out.printf(
                "%s all observers were right after %d ms; the last was %s%n",
                Journal.now(), slowest.after().toMillis(), slowest.observer()));
  }

  private List<Verdict> judge(Reachability reachability) {
    long startNanos = System.nanoTime();
    Map<Subject, List<Expected>> expected =
        instances.stream()
            .collect(
                Collectors.groupingBy(
                    Instance::subject,
                    Collectors.mapping(it -> it.expected(reachability), Collectors.toList())));
    List<CompletableFuture<Verdict>> verdicts =
        observers.stream()
            .filter(it -> reachability.reachesLeader(it.agent(), it.subject().datacenter()))
            .map(
                it -> CompletableFuture.supplyAsync(() -> await(it, expected, startNanos), threads))
            .toList();
    return verdicts.stream().map(CompletableFuture::join).toList();
  }

  private static Verdict await(
      Observer observer, Map<Subject, List<Expected>> expected, long startNanos) {
    List<Expected> instances = expected.getOrDefault(observer.subject(), List.of());
    while (true) {
      Sighting seen = observer.look();
      var verdict =
          new Verdict(
              observer,
              seen,
              seen.ports()
                  .map(ports -> DiscoveryContract.wrongPorts(ports, instances))
                  .orElse(List.of()),
              Duration.ofNanos(System.nanoTime() - startNanos));
      if (verdict.isRight() || verdict.after().compareTo(BOUND) > 0) {
        return verdict;
      }
      LockSupport.parkNanos(LOOK_INTERVAL.toNanos());
    }
  }

  private String report(List<Verdict> failed) {
    var text = new StringBuilder("discovery broke its contract with seed " + seed + "\n");
    violations.stream().limit(OBSERVERS_SHOWN).forEach(it -> text.append(it).append('\n'));
    text.append("%d observers were wrong after %s%n".formatted(failed.size(), BOUND));
    for (Verdict verdict : failed.subList(0, Math.min(failed.size(), OBSERVERS_SHOWN))) {
      text.append(verdict.observer()).append(':');
      List<Integer> listed = verdict.seen().ports().orElse(List.of());
      for (int port : verdict.wrong()) {
        text.append(listed.contains(port) ? " lists port " : " omits port ").append(port);
      }
      text.append(" (").append(verdict.seen().details()).append(")\n");
    }
    failed.stream()
        .skip(OBSERVERS_SHOWN)
        .map(Verdict::observer)
        .collect(
            Collectors.groupingBy(
                it -> it.subject() + " on " + Deployment.name(it.agent()),
                TreeMap::new,
                Collectors.mapping(Observer::lookup, Collectors.toList())))
        .forEach((where, lookups) -> text.append("also %s: %s%n".formatted(where, lookups)));
    List<Integer> ports = failed.stream().flatMap(verdict -> verdict.wrong().stream()).toList();
    List<Instance> affected =
        instances.stream().filter(it -> ports.stream().anyMatch(it::hasHad)).toList();
    return text + "events:\n" + journal.of(affected);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    instances.forEach(Instance::close);
    deployment.close();
  }
}
