package org.consulkv.runtime.diagnostics;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.runtime.diagnostics.DiagnosticsCalls.EXAMINE;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Startup;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AgentDiagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AlertWatch;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Backups;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Certificate;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Condition;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Disk;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Link;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Protection;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Replica;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.operator.ScheduleStatus;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.permission.Permission;
import org.jspecify.annotations.Nullable;

/// Runs the probes of a running agent. Callers share the examination that is in progress.
///
/// Threading: guarded by its own lock; an examination runs on a virtual thread.
public final class DiagnosticsCollector implements Diagnostics {
  private static final String LOADING = "loading-data";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);
  private static final Executor MAY_BLOCK = Thread::startVirtualThread;

  private final Supplier<AgentConfig> config;
  private final Optional<Server> server;
  private final Supplier<ForeignMembers> foreignMembers;
  private final ServerLinks links;
  private final TokenProbe tokens;
  private final CertificateProbe certificates;
  private final IntSupplier refusedRegistrations;
  private final OverloadMonitor overloads;
  private final WatchProbe watches;
  private final Optional<DiskProbe> disk;

  /// A disk that hangs would pin the carrier of a virtual thread.
  private final Executor files = WorkerThreads.of("vitals-files", 2);

  private CompletableFuture<List<Certificate>> listed = completedFuture(List.of());
  private final Clock clock;
  private final long startedNanos;
  private @Nullable CompletableFuture<AgentDiagnostics> latest;
  private @Nullable CompletableFuture<Boolean> expiredServer;
  private long expiredServerNanos;

  /// @param server empty for a client agent
  public DiagnosticsCollector(
      Supplier<AgentConfig> config,
      Optional<Server> server,
      Supplier<ForeignMembers> foreignMembers,
      ServerLinks links,
      TokenProbe tokens,
      CertificateProbe certificates,
      IntSupplier refusedRegistrations,
      OverloadMonitor overloads) {
    watches = new WatchProbe(tokens);
    this.overloads = overloads;
    this.config = config;
    this.server = server;
    this.foreignMembers = foreignMembers;
    this.links = links;
    this.tokens = tokens;
    this.certificates = certificates;
    this.refusedRegistrations = refusedRegistrations;
    clock = links.clock();
    startedNanos = clock.nanos();
    disk =
        config
            .get()
            .process()
            .dataDir()
            .map(directory -> new DiskProbe(directory, server.isPresent(), links.clock(), files));
  }

  public WatchProbe watches() {
    return watches;
  }

  /// Lets other agents examine this one, if it is a server.
  public void addTo(RpcMethods methods) {
    server.ifPresent(
        own -> AgentCalls.serve(methods, EXAMINE, query -> answer(own, query.token())));
  }

  private CompletableFuture<AgentDiagnostics> answer(Server own, String token) {
    return own.gateway()
        .authenticate(CallWorkers.PROCESS.envelope(token))
        .thenCompose(caller -> {
          caller.require(Permission.OPERATOR_READ);
          return ofAgent();
        });
  }

  @Override
  public synchronized CompletableFuture<AgentDiagnostics> ofAgent() {
    if (latest == null || latest.isDone()) {
      latest = CompletableFuture.supplyAsync(this::examine, MAY_BLOCK);
    }
    return latest.copy();
  }

  @Override
  public CompletableFuture<List<ServerDiagnostics>> ofServers(String token) {
    CompletableFuture<List<ServerDiagnostics>> others = links.examine(token, CALL_TIMEOUT);
    if (server.isEmpty()) {
      return others;
    }
    return ofAgent()
        .thenApply(own -> new ServerDiagnostics(own.node(), own, 0, ""))
        .thenCombine(others, (own, rest) -> Stream.concat(Stream.of(own), rest.stream()).toList());
  }

  @Override
  public synchronized CompletableFuture<List<String>> faults() {
    // Anybody can ask, so the calls to the servers are shared and limited.
    if (expiredServer == null || clock.nanos() - expiredServerNanos > PROBE_TIMEOUT.toNanos()) {
      expiredServerNanos = clock.nanos();
      expiredServer = links.anyCertificateExpired(PROBE_TIMEOUT);
    }
    return expiredServer.thenApply(expired -> {
      List<String> faults = new ArrayList<>(ownFaults());
      if (expired) {
        faults.add("server-certificate-expired");
      }
      return faults;
    });
  }

  private List<String> ownFaults() {
    List<String> faults = new ArrayList<>();
    if (links.cluster().hasOtherGossipKey()) {
      faults.add("gossip-key");
    }
    if (server.isEmpty() && links.verified().servers().isEmpty()) {
      faults.add("no-servers");
    }
    if (certificates.calls().get().filter(clock.now()::isAfter).isPresent()) {
      faults.add("certificate-expired");
    }
    ServerCondition own =
        server.map(it -> it.conditions().health().condition()).orElse(ServerCondition.HEALTHY);
    if (!own.isHealthy()) {
      faults.add(ConditionReport.word(own.cause()));
    }
    if (!loading().isEmpty()) {
      faults.add(LOADING);
    }
    if (server.filter(it -> !it.conditions().absent(own).isEmpty()).isPresent()) {
      faults.add("awaits-voters");
    }
    return faults;
  }

  @Override
  public boolean storesTokens() {
    return server.filter(it -> it.replica().hasValidState()).isPresent();
  }

  /// A server that waits for a leader makes no progress, and the missing leader is the finding.
  @Override
  public String loading() {
    return server
        .filter(it -> it.conditions().health().condition().isHealthy())
        .map(it -> it.conditions().health().startup())
        .filter(startup ->
            startup.isLoading() || (!startup.hasState() && server.get().leader().isPresent()))
        .map(Startup::description)
        .orElse("");
  }

  private AgentDiagnostics examine() {
    AgentConfig now = config.get();
    CompletableFuture<List<Link>> reached = links.probe(PROBE_TIMEOUT);
    String hangs = "no answer within " + PROBE_TIMEOUT.toSeconds() + " s";
    CompletableFuture<Disk> measured =
        disk.map(probe -> inTime(probe.measure(), probe.failed("hung", hangs)))
            .orElseGet(() -> completedFuture(new Disk("", 0, 0, 0, "", 0, "")));
    CompletableFuture<String> agentToken =
        inTime(tokens.agent(now.node().name()), TokenProbe.UNCONFIRMED);
    CompletableFuture<String> dnsToken =
        now.ports().dns() > 0
            ? inTime(tokens.dns(), TokenProbe.UNCONFIRMED)
            : completedFuture(TokenProbe.UNUSED);
    CompletableFuture<Boolean> open = inTime(tokens.isOpenWithoutToken(), false);
    CompletableFuture<List<Certificate>> expiries = inTime(listCertificates(now), List.of());
    CompletableFuture<List<AlertWatch>> alerts = watches.examine(files, PROBE_TIMEOUT);
    CompletableFuture.allOf(expiries, reached, measured, agentToken, dnsToken, open).join();
    Optional<OverloadMonitor.Episode> overload = overloads.latest();
    return new AgentDiagnostics(
        now.node().name(),
        server.isPresent(),
        clock.now().toEpochMilli(),
        Duration.ofNanos(clock.nanos() - startedNanos).toMillis(),
        links.cluster().members(false).size(),
        protection(now, open.join()),
        measured.join(),
        server
            .map(own -> replica(own, now))
            .orElse(new Replica(false, false, 0, 0, 0, 0, 0, false, List.of(), List.of(), 0)),
        server.map(DiagnosticsCollector::backups).orElse(new Backups(0, 0, "", 0)),
        expiries.join(),
        reached.join(),
        agentToken.join(),
        dnsToken.join(),
        server.map(this::conditions).orElse(List.of()),
        links.cluster().joinError(),
        ownFaults(),
        refusedRegistrations.getAsInt(),
        now.agentless().enabled(),
        overload.map(it -> it.start().toEpochMilli()).orElse(0L),
        overload.filter(it -> !it.isOverloaded()).map(it -> it.end().toEpochMilli()).orElse(0L),
        overload.map(it -> it.totalRefused() + it.dropped()).orElse(0L),
        alerts.join());
  }

  /// Starts no second read while one hangs.
  private synchronized CompletableFuture<List<Certificate>> listCertificates(AgentConfig now) {
    if (listed.isDone()) {
      listed = CompletableFuture.supplyAsync(() -> certificates.list(now), files);
    }
    return listed.copy();
  }

  private List<Condition> conditions(Server server) {
    String progress = loading();
    return Stream.concat(
            server.conditions().degraded().values().stream()
                .map(it ->
                    new Condition(
                        it.node(), ConditionReport.word(it.cause()), it.detail(), it.awaited())),
            progress.isEmpty()
                ? Stream.empty()
                : Stream.of(
                    new Condition(server.config().nodeName(), LOADING, progress, List.of())))
        .toList();
  }

  private static <T> CompletableFuture<T> inTime(CompletableFuture<T> probe, T otherwise) {
    return probe.completeOnTimeout(otherwise, PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Protection protection(AgentConfig now, boolean openWithoutToken) {
    var gossip = now.gossip().encrypt();
    var tls = now.rpcTls();
    boolean verifiesServers = tls.verifyOutgoing() && tls.verifyServerHostname();
    return new Protection(
        now.acl().enabled() ? now.acl().defaultPolicy() : "",
        Boolean.parseBoolean(links.cluster().stats(false).get("encrypted"))
            && gossip.verifyIncoming()
            && gossip.verifyOutgoing(),
        server.isPresent()
            ? verifiesServers && tls.certificates().verifyIncoming()
            : verifiesServers || tls.autoEncrypt().tls(),
        now.checks().scripts(),
        openWithoutToken);
  }

  private Replica replica(Server server, AgentConfig now) {
    LogStatus log = server.status();
    ForeignMembers foreign = foreignMembers.get();
    List<String> voters =
        log.peers().stream().filter(LogStatus.Peer::voter).map(LogStatus.Peer::id).toList();
    return new Replica(
        log.leads(),
        voters.contains(log.id()),
        voters.size(),
        now.role().bootstrapExpect(),
        server.capacity().used(),
        server.capacity().known(),
        server.replicas().differing(),
        now.consulClients().enabled(),
        foreign.conflicts(),
        foreign.unsupported(),
        foreign.stranded());
  }

  private static Backups backups(Server server) {
    ScheduleStatus schedule = server.capability(SnapshotOperations.class).schedule();
    ScheduleStatus.Attempt last = schedule.last();
    long latest =
        Stream.concat(
                schedule.files().stream().map(ScheduleStatus.File::time),
                server.capability(SnapshotOperations.class).lastSaved().stream())
            .mapToLong(Instant::toEpochMilli)
            .max()
            .orElse(0);
    long interval = schedule.interval().toMillis();
    return last == null || last.error().isEmpty()
        // The command of the schedule may have moved the file away.
        ? new Backups(
            interval, Math.max(latest, last == null ? 0 : last.time().toEpochMilli()), "", 0)
        : new Backups(interval, latest, last.error(), last.time().toEpochMilli());
  }
}
