package org.consulkv.registry.local;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.registry.sync.AntiEntropy;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.registry.sync.RegistryOperations;
import org.consulkv.registry.sync.SyncIntervals;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/// The services and checks of an agent that is its own server, in virtual time.
public final class SimulatedAgent {
  static final String ID = "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11";

  public final VirtualTime time = new VirtualTime();
  public final Store store = new Store();
  public final DirectLog<Outcome> log = new DirectLog<>(store);
  public final Server server;

  public final Cluster cluster;
  public final NodeCatalog catalog;
  public final LocalState state;
  public final CheckRunners runners;
  public final Registrations registrations;
  private @Nullable AntiEntropy antiEntropy;

  public SimulatedAgent() {
    this(1, Duration.ofMinutes(5), Optional.empty());
  }

  /// @param deferral `check_update_interval`
  /// @param directory the data directory; empty to save nothing
  public SimulatedAgent(long seed, Duration deferral, Optional<Path> directory) {
    SeededRandomSource randomSource = new SeededRandomSource(seed);
    server =
        Server.start(
            log, store, time, time, randomSource, ServerConfig.of("node1", ID, "dc1", "127.0.0.1"));
    cluster = RegistryOperations.alone(server, time);
    catalog = RegistryOperations.catalog(cluster);
    ServerConfig config = server.config();
    Node node =
        new Node(
            ID,
            "node1",
            "127.0.0.1",
            "dc1",
            config.taggedAddresses(),
            config.nodeMeta(),
            Locality.NONE,
            0,
            0);
    state =
        new LocalState(
            node, time, new DeferredOutputs(time, randomSource, deferral), AgentTokens.DISABLED);
    runners =
        new CheckRunners(
            CheckSettings.DEFAULT,
            time,
            time,
            randomSource,
            new LocalAliasSource(
                state,
                CatalogCheckSource.of(cluster, time, Backoff.EVERY_SECOND),
                Optional.empty(),
                () -> "",
                false,
                time),
            state,
            CheckRunners.Probers.SYSTEM.open(() -> CheckTls.SYSTEM, time, false));
    registrations =
        new Registrations(
            state, runners, CheckSettings.DEFAULT, directory, time, time, Runnable::run);
  }

  /// Becomes the leader and starts to sync.
  public SimulatedAgent started() {
    return started(Runnable::run);
  }

  /// @param rounds runs the rounds of anti-entropy
  public SimulatedAgent started(Executor rounds) {
    return started(rounds, catalog);
  }

  public SimulatedAgent started(Executor rounds, AntiEntropy.Catalog access) {
    log.lead(true);
    antiEntropy =
        AntiEntropy.start(
            state, access, time, new SeededRandomSource(2), rounds, () -> 1, SyncIntervals.DEFAULT);
    var _ = CriticalServiceReaper.start(state, registrations, catalog, time);
    return this;
  }

  public CompletableFuture<Void> synced() {
    return Objects.requireNonNull(antiEntropy).synced();
  }

  /// Reports a server that was discovered.
  public void discoverServer() {
    Objects.requireNonNull(antiEntropy).serverDiscovered();
  }

  /// Registers a service through the API, by its JSON.
  public void service(String json) {
    registrations.register(serviceOf(json), Origin.REMOTE, false);
  }

  public static ServiceDefinition serviceOf(String json) {
    try {
      return ServiceDefinitionReader.read(fields(json));
    } catch (JsonDecodeException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /// Registers a check through the API, by its JSON.
  public void check(String json) {
    registrations.register(checkOf(json), Origin.REMOTE);
  }

  public static CheckDefinition checkOf(String json) {
    try {
      return CheckJson.DEFINITION.read(fields(json));
    } catch (JsonDecodeException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static SyntaxFields fields(String json) {
    try {
      return new SyntaxFields(JsonSyntaxParser.parse(json));
    } catch (SyntaxException e) {
      throw new AssertionError(e);
    }
  }

  /// Reports a result of a check.
  public void result(String checkId, CheckStatus status, String output) {
    state
        .check(checkId)
        .map(LocalCheck::definition)
        .ifPresent(definition -> state.report(definition, status, output));
  }

  /// Changes the catalog directly.
  public void changeCatalog(CatalogCommand command) {
    server.writes().propose(command).join();
  }

  /// The services of this node in the catalog, without the server's own.
  public List<Service> catalogServices() {
    return CatalogQueries.node(store.snapshot(), WatchSet.NONE, "node1").value().stream()
        .flatMap(found -> found.services().stream())
        .filter(service -> !service.id().equals("consul"))
        .toList();
  }

  /// The checks of this node in the catalog, without `serfHealth`.
  public List<Check> catalogChecks() {
    return CatalogQueries.nodeChecks(store.snapshot(), WatchSet.NONE, "node1").value().stream()
        .filter(check -> !check.id().equals(Check.SERF_HEALTH))
        .toList();
  }

  public Check catalogCheck(String id) {
    return catalogChecks().stream()
        .filter(check -> check.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the catalog has no check " + id));
  }

  /// The ids of this agent's services and checks in the catalog.
  public List<String> catalogIds() {
    return Stream.concat(
            catalogServices().stream().map(Service::id), catalogChecks().stream().map(Check::id))
        .toList();
  }
}
