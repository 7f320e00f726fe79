package org.consulkv.server.acl;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.text.Ascii;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.acl.PrimaryDatacenter.Changes;
import org.consulkv.server.acl.PrimaryDatacenter.ChangesRequest;
import org.consulkv.server.acl.PrimaryDatacenter.GlobalToken;
import org.consulkv.server.acl.PrimaryDatacenter.TokenRequest;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.blocking.ChangeWait;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.settings.AclSettings;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.radix.WatchSet;

/// Answers the calls of secondary datacenters on a server of the primary one. Every call passes the
/// read barrier, so a replica never returns to an older state.
///
/// Threading: thread-safe.
public final class ReplicationSource implements PrimaryDatacenter {
  /// How long a call waits for a change.
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final Server server;
  private final Clock clock;
  private final Timers timers;
  private final Executor worker;

  /// @param worker hashes entries and compiles rules, which is too slow for a network thread
  public ReplicationSource(Server server, Clock clock, Timers timers, Executor worker) {
    this.server = server;
    this.clock = clock;
    this.timers = timers;
    this.worker = worker;
  }

  @Override
  public CompletableFuture<Changes> changes(ChangesRequest request) {
    return barrier()
        .thenComposeAsync(
            _ -> {
              Snapshot state = server.reads().snapshot();
              Changes now = compare(request, state);
              return request.blocks() && now.command().isEmpty()
                  ? changeOrTimeout(AclQueries.lastChange(state, WatchSet.NONE))
                      .thenApplyAsync(_ -> compare(request, server.reads().snapshot()), worker)
                  : CompletableFuture.completedFuture(now);
            },
            worker);
  }

  /// Fails unless the token may replicate anything. Lets callers refuse a request before they spend
  /// memory on its digest.
  public CompletableFuture<Void> admit(String secret) {
    return barrier()
        .thenRunAsync(() -> require(server.reads().snapshot(), secret, Access.READ), worker);
  }

  private void require(Snapshot state, String secret, Access access) {
    if (!server.aclResolver().resolve(state, secret).authorizer().allows(Resource.ACL, access)) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          "Permission denied: the replication token lacks acl:" + Ascii.lower(access.name()));
    }
  }

  /// Secrets of tokens require `acl:write`, as in the HTTP API.
  private Changes compare(ChangesRequest request, Snapshot state) {
    require(state, request.secret(), request.withTokens() ? Access.WRITE : Access.READ);
    return request.replica().changesTo(state, request.withTokens());
  }

  private CompletableFuture<Void> changeOrTimeout(long index) {
    return new ChangeWait(server.blockingQueries(), timers, MAX_WAIT, worker)
        .after(new LastChange(), index);
  }

  /// Watches all policies, roles and tokens. Only the index of its result has a meaning.
  private record LastChange() implements BlockingQuery<Boolean> {
    @Override
    public Indexed<Boolean> evaluate(Snapshot state, WatchSet watches) {
      return state.indexed(AclQueries.lastChange(state, watches), true);
    }
  }

  @Override
  public CompletableFuture<Optional<GlobalToken>> resolve(TokenRequest request) {
    return barrier()
        .thenApplyAsync(
            _ -> {
              Snapshot state = server.reads().snapshot();
              return AclQueries.tokenBySecret(state, WatchSet.NONE, request.secret())
                  .value()
                  .filter(token -> !token.local() && !token.isExpired(clock.now()))
                  .map(token -> new GlobalToken(token, authorizer(state, request)));
            },
            worker);
  }

  private Authorizer authorizer(Snapshot state, TokenRequest request) {
    var settings = new AclSettings(true, request.allowByDefault(), request.datacenter(), "");
    try {
      return new AclResolver(clock, settings).resolve(state, request.secret()).authorizer();
    } catch (ApiException _) {
      // A policy cannot be parsed. An error would make the caller apply its down policy.
      return Authorizer.of(List.of(), false);
    }
  }

  private CompletableFuture<Void> barrier() {
    AclSettings settings = server.config().acl();
    if (!settings.enabled() || settings.secondary().isPresent()) {
      return CompletableFuture.failedFuture(
          new ApiException(
              ErrorKind.REFUSED,
              "datacenter \""
                  + server.config().datacenter()
                  + "\" is not a primary datacenter with access control"));
    }
    return server.reads().barrier(Consistency.DEFAULT);
  }
}
