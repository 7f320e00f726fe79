package org.consulkv.runtime.secure;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.security.acl.NewGrants;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.NodeTokens;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.Policy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the agent tokens and the management token of a new cluster. Unlike `initial_management`,
/// this happens once, so a token that the operator deletes stays deleted. The ACL bootstrap comes
/// last; if the leader changes before it, the next one continues. A restore of a snapshot that was
/// never bootstrapped starts it again, because the cluster would have no usable token.
///
/// Threading: one step at a time.
final class InitialTokens {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration DONE_INTERVAL = Duration.ofSeconds(1);
  private static final String SERVER_POLICY = "secure-servers";

  /// The leader writes every node anyway.
  private static final String SERVER_RULES = "node_prefix \"\" { policy = \"write\" }\n";

  /// For alias checks, and for comparing the node's services with the catalog.
  private static final String AGENT_RULES =
      """
      node_prefix "" { policy = "read" }
      service_prefix "" { policy = "read" }
      """;

  private final Server server;
  private final Timers timers;
  private final String managementSecret;
  private final String serverSecret;
  private final String agentSecret;
  private final Runnable done;

  /// @param done runs, repeatedly, while the state of this server has the tokens, or is damaged so
  ///   that other servers resolve them
  InitialTokens(
      Server server,
      Timers timers,
      String managementSecret,
      String serverSecret,
      String agentSecret,
      Runnable done) {
    this.server = server;
    this.timers = timers;
    this.managementSecret = managementSecret;
    this.serverSecret = serverSecret;
    this.agentSecret = agentSecret;
    this.done = done;
  }

  void start() {
    reserveBootstrap(server, managementSecret);
    PeriodicTask.blocking("initial_tokens", timers, Backoff.EVERY_SECOND, this::step).start();
  }

  /// See [TokenWrites.ReserveBootstrap].
  static void reserveBootstrap(Server server, String secret) {
    server.gateway().execute(Envelope.ofSystem(), new TokenWrites.ReserveBootstrap(secret)).join();
  }

  private Duration step(Round round) {
    boolean isDamaged = !server.conditions().health().condition().hasValidState();
    if (server.replica().prefersLeader() || !(isDamaged || server.replica().hasValidState())) {
      return POLL_INTERVAL;
    }
    if (isDamaged || read(new TokenReads.IsBootstrapped())) {
      done.run();
      return DONE_INTERVAL;
    }
    if (!server.leads()) {
      return POLL_INTERVAL;
    }
    try {
      round.await(() ->
          server
              .gateway()
              .read(Envelope.ofSystem(), new TokenReads.IsBootstrapped(), QueryOptions.DEFAULT));
      if (!read(new TokenReads.IsBootstrapped())
          && read(new PolicyOperations.Get(Policy.GLOBAL_MANAGEMENT)).isPresent()) {
        round.await(() -> server.gateway().execute(Envelope.ofSystem(), nextWrite()));
      }
      return POLL_INTERVAL;
    } catch (RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("failed to create the tokens of -secure, will retry");
      return Backoff.EVERY_SECOND.pause(1);
    }
  }

  private Action<?> nextWrite() {
    if (read(new PolicyOperations.Named(NodeTokens.POLICY)).isEmpty()) {
      return policy(
          NodeTokens.POLICY,
          "Agents of -secure. A token with it and no node identity can join client agents",
          AGENT_RULES);
    }
    if (read(new PolicyOperations.Named(SERVER_POLICY)).isEmpty()) {
      return policy(SERVER_POLICY, "Servers of -secure", SERVER_RULES);
    }
    if (read(new TokenReads.Own(serverSecret)).isEmpty()) {
      return token(serverSecret, "Server token of -secure", NodeTokens.POLICY, SERVER_POLICY);
    }
    if (read(new TokenReads.Own(agentSecret)).isEmpty()) {
      return token(agentSecret, "Agent token of -secure", NodeTokens.POLICY);
    }
    return new TokenWrites.Bootstrap(0, managementSecret);
  }

  private static Action<?> policy(String name, String description, String rules) {
    return new PolicyOperations.Create(
        new PolicyOperations.NewPolicy("", name, description, rules, List.of()));
  }

  private static Action<?> token(String secret, String description, String... policies) {
    List<NewGrants.Link> links = Stream.of(policies).map(it -> new NewGrants.Link("", it)).toList();
    var grants = new NewGrants(links, List.of(), List.of(), List.of());
    return new TokenWrites.Create(
        new NewToken(
            "", secret, description, List.of(), grants, false, "", "", Duration.ZERO, null));
  }

  /// A stale read of one row never waits.
  private <T> T read(Read<T> read) {
    return server.gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join().value();
  }
}
