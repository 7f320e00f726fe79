package org.consulkv.dns.listener;

import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.forward.ServiceResponses;
import org.consulkv.dns.forward.TokenWarnings;
import org.consulkv.dns.forward.ViewResponses;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.server.Server;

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
      TokenWarnings warnings,
      ServiceResponses responses)
      implements AnswerSource {}

  /// Answers of servers, for a client agent.
  ///
  /// @param config returns the agent's current configuration
  /// @param views empty for a server that passes its questions on
  record Remote(Supplier<AgentConfig> config, RemoteServers servers, Optional<ViewResponses> views)
      implements AnswerSource {}
}
