package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.time.Durations;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.state.Command;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCheck.Definition;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.ImplicitCheck;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ensures that an agentless instance has an [ImplicitCheck] exactly while it has no other check.
/// Without any, it would pass for ever, because the virtual node has no check either.
///
/// A registration includes the implicit check in its command. Each operation that adds or removes
/// checks then calls [#settle] before it responds. A periodic pass does the same for all other
/// causes: a state of release 2.2, a restore, a removal through the catalog, or an election between
/// the two steps.
///
/// A probe needs a caller that [may cause it][#mayProbe]. The pass has no caller, so it adds a
/// probe only if anybody may. A probe that was permitted stays while its target is the same.
///
/// A correction is decided on a snapshot, and other commands may overtake it. So the state is
/// examined again after each, and the corrections of one instance run one after the other.
///
/// Threading: [#start] and [#stop] are called one at a time; the rest by any thread.
public final class ImplicitChecks {
  private static final Logger LOG = LoggerFactory.getLogger(ImplicitChecks.class);

  private static final int BATCH = 200;
  private static final int MAX_CORRECTIONS = 3;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// The pause after a pass grows with its instances, which bounds its share of a core.
  private static final Duration PAUSE_PER_INSTANCE = Duration.ofNanos(500_000);

  private static final CompletableFuture<Void> SETTLED = CompletableFuture.completedFuture(null);

  private final String datacenter;
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final ServerProbes probes;
  private final AclResolver tokens;
  private final PeriodicTask task;

  /// The last correction of each instance that has one in progress.
  private final Map<FoldedName, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();

  public ImplicitChecks(
      String datacenter,
      CommandProposer writes,
      Supplier<Snapshot> state,
      ServerProbes probes,
      AclResolver tokens,
      Timers timers) {
    this.datacenter = datacenter;
    this.writes = writes;
    this.state = state;
    this.probes = probes;
    this.tokens = tokens;
    task = PeriodicTask.blocking("implicit_checks", timers, Backoff.EVERY_SECOND, this::run);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.start();
  }

  public void stop() {
    task.stop();
  }

  /// Whether a caller may have the servers connect to an instance. That reveals whether a port is
  /// open, so it needs a permission, except on the caller's own machine.
  ///
  /// @param callerAddress empty if it is unknown
  static boolean mayProbe(Caller caller, String callerAddress, Service instance) {
    return AddressFormat.isSameIp(callerAddress, instance.address())
        || caller.has(ProbePermissions.FROM_SERVERS);
  }

  /// Returns the checks to register with an instance whose registration defines none.
  List<Definition> forRegistration(
      Snapshot now, Service instance, boolean replacesChecks, boolean mayProbe) {
    List<Definition> stored = definitions(now, instance);
    return replacesChecks || stored.stream().allMatch(ImplicitChecks::isImplicit)
        ? List.of(choose(now, instance, stored, () -> mayProbe))
        : List.of();
  }

  /// Adds or removes the implicit check of an instance after a change. It never fails, because the
  /// change has succeeded, and the next pass repeats a failed correction.
  ///
  /// @param mayProbe whether the caller may register probes. It counts only while the instance has
  ///   the name, address and port that the caller knew
  CompletableFuture<Void> settle(Service instance, boolean mayProbe) {
    return correctInTurn(instance.id(), now -> mayProbe && !InstanceHolder.moves(instance, now))
        .exceptionally(cause -> {
          LOG.atDebug()
              .addKeyValue("service", instance.id())
              .addKeyValue("error", LogErrors.translate(cause).getMessage())
              .log("failed to update an implicit check, will retry");
          return null;
        });
  }

  private CompletableFuture<Void> correctInTurn(String serviceId, Predicate<Service> mayProbe) {
    if (correction(serviceId, mayProbe).isEmpty()) {
      return SETTLED;
    }
    var key = FoldedName.of(serviceId);
    var turn = new CompletableFuture<Void>();
    CompletableFuture<Void> earlier = pending.put(key, turn);
    return (earlier == null ? SETTLED : earlier)
        .thenCompose(_ -> correct(serviceId, mayProbe, MAX_CORRECTIONS))
        .whenComplete((_, _) -> {
          pending.remove(key, turn);
          turn.complete(null);
        });
  }

  private CompletableFuture<Void> correct(
      String serviceId, Predicate<Service> mayProbe, int attempts) {
    return correction(serviceId, mayProbe)
        .filter(_ -> attempts > 0)
        .map(command ->
            writes
                .proposeAsLeader(command)
                .thenCompose(_ -> correct(serviceId, mayProbe, attempts - 1)))
        .orElse(SETTLED);
  }

  private Optional<Command> correction(String serviceId, Predicate<Service> mayProbe) {
    Snapshot now = state.get();
    Service instance =
        now.first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(serviceId), WatchSet.NONE)
            .orElse(null);
    if (instance == null) {
      return Optional.empty();
    }
    List<Definition> stored = definitions(now, instance);
    if (!stored.stream().allMatch(ImplicitChecks::isImplicit)) {
      return stored.stream()
          .filter(ImplicitChecks::isImplicit)
          .findFirst()
          .map(it ->
              new CatalogCommand.Deregister(AgentlessNode.NAME, "", it.id(), instance.name()));
    }
    Definition wanted = choose(now, instance, stored, () -> mayProbe.test(instance));
    return stored.contains(wanted)
        ? Optional.empty()
        : Optional.of(
            new AgentlessCommand.Register(
                datacenter,
                Optional.empty(),
                List.of(wanted),
                false,
                Long.MAX_VALUE,
                Registrant.UNKNOWN));
  }

  private Definition choose(
      Snapshot now, Service instance, List<Definition> stored, BooleanSupplier mayProbe) {
    return ImplicitCheck.probe(instance)
        .filter(probe -> stored.contains(probe) || (mayProbe.getAsBoolean() && fits(now, probe)))
        .orElseGet(() -> ImplicitCheck.grace(instance));
  }

  /// Leaves a quarter of the memory to the probes that users define.
  private boolean fits(Snapshot now, Definition probe) {
    long used = AgentlessNode.of(now).map(AgentlessNode::probeBytes).orElse(0L);
    return used + probe.probeBytes() <= probes.bytesFor(AgentlessChecks.SOURCE) / 4 * 3;
  }

  private static List<Definition> definitions(Snapshot now, Service instance) {
    return AgentlessCheck.ofInstance(now, instance.id()).map(AgentlessCheck::definition).toList();
  }

  private static boolean isImplicit(Definition check) {
    return ImplicitCheck.hasId(check.id());
  }

  private Duration run(Round round) {
    var watches = new WatchSet();
    int visited = correctAll(round, watches);
    round.sleep(MIN_PAUSE.plus(Durations.multiply(PAUSE_PER_INSTANCE, visited)));
    round.onEnd(watches.onChange(round::endPause)::cancel);
    return PeriodicTask.UNTIL_WOKEN;
  }

  /// Returns the number of instances.
  private int correctAll(Round round, WatchSet watches) {
    Snapshot now = state.get();
    var _ = now.everything(AgentlessCheck.ID, watches);
    var _ = now.everything(AgentlessNode.ID, watches);
    if (!AgentlessNode.is(now, AgentlessNode.NAME)) {
      return 0;
    }
    List<Service> instances =
        now.prefix(CatalogTables.SERVICE_ID, Index.nameKey(AgentlessNode.NAME), watches).toList();
    for (List<Service> batch : instances.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      round.await(() ->
          AsyncErrors.all(
              batch.stream().map(it -> correctInTurn(it.id(), _ -> anybodyMayProbe())).toList()));
      round.sleep(Duration.ZERO);
    }
    return instances.size();
  }

  private boolean anybodyMayProbe() {
    Snapshot now = state.get();
    return !tokens.isEnabled()
        || (!tokens.usesPrimary(now)
            && ProbePermissions.FROM_SERVERS.isGrantedBy(tokens.resolve(now, "").authorizer()));
  }
}
