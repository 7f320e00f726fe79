package org.consulkv.dns.listener;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.forward.StalenessPolicy;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.ResolvedToken;
import org.consulkv.server.log.ReadBarrier;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;

/// Where the answers of an agent come from.
public sealed interface AnswerSource {
  /// Without access control.
  ResolvedToken EVERYTHING = ResolvedToken.of(Authorizer.UNRESTRICTED);

  /// The agent's token for DNS does not exist.
  ResolvedToken UNKNOWN_TOKEN = ResolvedToken.of(Authorizer.of(List.of(), false));

  /// Answers from this server's state.
  ///
  /// @param config returns the agent's current configuration
  /// @param caller what the agent's token for DNS allows in a state; another object whenever a
  ///   token, policy or role has changed
  /// @param tokenLoaded completes when `caller` can resolve the token
  /// @param serial returns the current serial number of the zone
  /// @param servers of other datacenters, to which questions about them are forwarded
  record Local(
      Supplier<AgentConfig> config,
      ReadBarrier reads,
      QueryExecutor queries,
      Function<Snapshot, ResolvedToken> caller,
      Supplier<CompletableFuture<Void>> tokenLoaded,
      LongSupplier serial,
      Optional<RemoteServers> servers)
      implements AnswerSource {
    /// Without access control and other datacenters.
    public Local(
        Supplier<AgentConfig> config,
        ReadBarrier reads,
        QueryExecutor queries,
        LongSupplier serial) {
      this(
          config,
          reads,
          queries,
          _ -> EVERYTHING,
          () -> CompletableFuture.completedFuture(null),
          serial,
          Optional.empty());
    }

    /// The index of the last change of anything that answers depend on.
    long changed(Snapshot snapshot) {
      long nodes = snapshot.lastIndex(CatalogTables.NODES);
      long services = snapshot.lastIndex(CatalogTables.SERVICES);
      long checks = snapshot.lastIndex(CatalogTables.CHECKS);
      return Math.max(Math.max(nodes, services), Math.max(checks, queries.lastIndex(snapshot)));
    }

    /// Completes when the present state may be used.
    CompletableFuture<Void> barrier(DnsConfig config) {
      CompletableFuture<Void> loaded = tokenLoaded.get();
      return loaded.isDone()
          ? StalenessPolicy.barrier(reads, config)
          : loaded.thenCompose(_ -> StalenessPolicy.barrier(reads, config));
    }
  }

  /// Answers of servers, for a client agent.
  ///
  /// @param config returns the agent's current configuration
  record Remote(Supplier<AgentConfig> config, RemoteServers servers) implements AnswerSource {}
}
