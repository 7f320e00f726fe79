package org.consulkv.node.secure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;
import org.consulkv.server.acl.NewGrants;
import org.consulkv.server.acl.NewToken;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the agent token and the management token of a new cluster. Unlike `initial_management`,
/// this happens once, so a token that the operator deletes stays deleted. The ACL bootstrap comes
/// last; if the leader changes before it, the next one continues.
///
/// Threading: one step at a time, on the threads of the timers and the log.
final class InitialTokens {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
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

  /// @param done runs when the state of this server has the tokens
  InitialTokens(
      Server server, Timers timers, String managementSecret, String agentSecret, Runnable done) {
    this.server = server;
    this.timers = timers;
    this.managementSecret = managementSecret;
    this.agentSecret = agentSecret;
    this.done = done;
  }

  void start() {
    server.acl().reserveBootstrap(managementSecret);
    step();
  }

  private void step() {
    if (AclQueries.resetIndex(server.reads().snapshot()).isPresent()) {
      done.run();
    } else if (server.leads()) {
      var _ =
          server
              .reads()
              .barrier(Consistency.DEFAULT)
              .thenCompose(_ -> writeNext())
              .whenComplete((_, failure) -> stepEnded(failure));
    } else {
      timers.after(POLL_INTERVAL, this::step);
    }
  }

  private void stepEnded(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.atWarn()
          .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
          .log("failed to create the tokens of -secure, will retry");
    }
    timers.after(failure == null ? POLL_INTERVAL : RETRY_PAUSE, this::step);
  }

  private CompletableFuture<?> writeNext() {
    Snapshot state = server.reads().snapshot();
    if (AclQueries.resetIndex(state).isPresent()
        || AclQueries.policy(state, WatchSet.NONE, Policy.GLOBAL_MANAGEMENT).value().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (AclQueries.policy(state, WatchSet.NONE, POLICY).value().isEmpty()) {
      return server
          .acl()
          .createPolicy(POLICY, "Agents that were started with -secure", RULES, List.of());
    }
    if (AclQueries.tokenBySecret(state, WatchSet.NONE, agentSecret).value().isEmpty()) {
      var grants =
          new NewGrants(List.of(new NewGrants.Link("", POLICY)), List.of(), List.of(), List.of());
      return server
          .acl()
          .createToken(
              new NewToken(
                  "",
                  agentSecret,
                  "Agent token of -secure",
                  List.of(),
                  grants,
                  false,
                  "",
                  "",
                  Duration.ZERO,
                  null));
    }
    return server.acl().bootstrap(0, managementSecret);
  }
}
