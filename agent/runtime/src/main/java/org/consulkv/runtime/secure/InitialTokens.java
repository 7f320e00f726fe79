package org.consulkv.runtime.secure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.security.acl.NewGrants;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.Policy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the agent token and the management token of a new cluster. Unlike `initial_management`,
/// this happens once, so a token that the operator deletes stays deleted. The ACL bootstrap comes
/// last; if the leader changes before it, the next one continues. A restore of a snapshot that was
/// never bootstrapped starts it again, because the cluster would have no usable token.
///
/// Threading: one step at a time, on the threads of the timers and the log.
final class InitialTokens {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration DONE_INTERVAL = Duration.ofSeconds(1);
  private static final String POLICY = "secure-agents";
  private static final String RULES =
      """
      node_prefix "" { policy = "write" }
      service_prefix "" { policy = "read" }
      """;

  private final Server server;
  private final Timers timers;
  private final String managementSecret;
  private final String agentSecret;
  private final Runnable done;

  /// @param done runs, repeatedly, while the state of this server has the tokens, or is damaged so
  ///   that other servers resolve them
  InitialTokens(
      Server server, Timers timers, String managementSecret, String agentSecret, Runnable done) {
    this.server = server;
    this.timers = timers;
    this.managementSecret = managementSecret;
    this.agentSecret = agentSecret;
    this.done = done;
  }

  void start() {
    reserveBootstrap(server, managementSecret);
    new PeriodicTask("initial_tokens", timers, Backoff.EVERY_SECOND, _ -> step()).start();
  }

  /// See [TokenWrites.ReserveBootstrap].
  static void reserveBootstrap(Server server, String secret) {
    server.gateway().execute(Envelope.ofSystem(), new TokenWrites.ReserveBootstrap(secret)).join();
  }

  private CompletableFuture<Duration> step() {
    boolean isDamaged = !server.conditions().health().condition().hasValidState();
    if (server.replica().prefersLeader() || !(isDamaged || server.replica().hasValidState())) {
      return CompletableFuture.completedFuture(POLL_INTERVAL);
    }
    if (isDamaged || read(new TokenReads.IsBootstrapped())) {
      done.run();
      return CompletableFuture.completedFuture(DONE_INTERVAL);
    }
    if (!server.leads()) {
      return CompletableFuture.completedFuture(POLL_INTERVAL);
    }
    return server
        .gateway()
        .read(Envelope.ofSystem(), new TokenReads.IsBootstrapped(), QueryOptions.DEFAULT)
        .thenCompose(_ -> writeNext())
        .handle((_, failure) -> stepEnded(failure));
  }

  private static Duration stepEnded(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.atWarn()
          .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
          .log("failed to create the tokens of -secure, will retry");
    }
    return failure == null ? POLL_INTERVAL : Backoff.EVERY_SECOND.pause(1);
  }

  private CompletableFuture<?> writeNext() {
    if (read(new TokenReads.IsBootstrapped())
        || read(new PolicyOperations.Get(Policy.GLOBAL_MANAGEMENT)).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return server.gateway().execute(Envelope.ofSystem(), nextWrite());
  }

  private Action<?> nextWrite() {
    if (read(new PolicyOperations.Named(POLICY)).isEmpty()) {
      String description = "Agents that were started with -secure";
      return new PolicyOperations.Create(
          new PolicyOperations.NewPolicy("", POLICY, description, RULES, List.of()));
    }
    if (read(new TokenReads.Own(agentSecret)).isEmpty()) {
      String description = "Agent token of -secure";
      var grants =
          new NewGrants(List.of(new NewGrants.Link("", POLICY)), List.of(), List.of(), List.of());
      return new TokenWrites.Create(
          new NewToken(
              "", agentSecret, description, List.of(), grants, false, "", "", Duration.ZERO, null));
    }
    return new TokenWrites.Bootstrap(0, managementSecret);
  }

  /// A stale read of one row never waits.
  private <T> T read(Read<T> read) {
    return server.gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join().value();
  }
}
