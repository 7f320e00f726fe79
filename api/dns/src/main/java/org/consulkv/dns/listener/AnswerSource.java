package org.consulkv.dns.listener;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.forward.StalenessPolicy;
import org.consulkv.dns.forward.TokenWarnings;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.permission.Caller;

/// Where the answers of an agent come from.
public sealed interface AnswerSource {
  /// Answers from this server's state.
  ///
  /// @param config returns the agent's current configuration
  /// @param token returns the secret of the agent's token for DNS
  /// @param serial returns the current serial number of the zone
  /// @param servers answer questions about other datacenters, and all while this server is sick
  record Local(
      Supplier<AgentConfig> config,
      Server server,
      QueryExecutor queries,
      Supplier<String> token,
      LongSupplier serial,
      Optional<RemoteServers> servers,
      TokenWarnings warnings)
      implements AnswerSource {
    /// The caller while the agent's token for DNS does not exist.
    static final Caller UNKNOWN_TOKEN = Caller.unauthenticated(AuditTrail.NONE);

    Caller caller() {
      try {
        return server.calls().authenticate(token.get(), AuditTrail.NONE);
      } catch (UnusableStateException e) {
        throw e;
      } catch (ApiException _) {
        return UNKNOWN_TOKEN;
      }
    }

    /// Completes when the present state may be used.
    CompletableFuture<Void> barrier(DnsConfig config) {
      CompletableFuture<Void> loaded = server.calls().load(token.get());
      return loaded.isDone()
          ? StalenessPolicy.barrier(server.operations(), config)
          : loaded.thenCompose(_ -> StalenessPolicy.barrier(server.operations(), config));
    }
  }

  /// Answers of servers, for a client agent.
  ///
  /// @param config returns the agent's current configuration
  record Remote(Supplier<AgentConfig> config, RemoteServers servers) implements AnswerSource {}
}
