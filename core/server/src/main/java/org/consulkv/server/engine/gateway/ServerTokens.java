package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PermissionChanges;
import org.jspecify.annotations.Nullable;

/// Resolves tokens with this server's state, which may be behind that of the leader. A degraded
/// server asks the others.
///
/// Threading: thread-safe.
public final class ServerTokens implements TokenSource {
  private final AclResolver resolver;
  private final PermissionChanges changes;
  private final ReadBarrier reads;
  private final BooleanSupplier leads;
  private volatile @Nullable OtherServers others;

  /// The recent answers of other servers about tokens.
  public interface OtherServers {
    /// Completes when a server has answered or none could. Never fails.
    CompletableFuture<Void> ask(String secret);

    /// Returns empty if there is no recent answer.
    ///
    /// @throws ApiException if the answer was that the token does not exist
    Optional<ResolvedToken> recent(String secret);

    /// Whether no server has answered the last lookup, a moment ago.
    boolean areDown(String secret);
  }

  public ServerTokens(
      AclResolver resolver, PermissionChanges changes, ReadBarrier reads, BooleanSupplier leads) {
    this.resolver = resolver;
    this.changes = changes;
    this.reads = reads;
    this.leads = leads;
  }

  /// Sets the source of tokens for the time in which this server is degraded.
  public void connect(OtherServers servers) {
    others = servers;
  }

  /// Null while this server's own state decides.
  private @Nullable OtherServers remote() {
    return resolver.isEnabled() && reads.needsOtherServer() ? others : null;
  }

  /// @throws UnusableStateException if another server has to be asked first, or none can answer for
  ///   a server without a valid state
  @Override
  public ResolvedToken resolve(String secret) {
    OtherServers remote = remote();
    if (remote != null && !remote.areDown(secret)) {
      return remote.recent(secret).orElseThrow(reads::refusal);
    }
    return resolver.resolve(
        resolver.isEnabled() ? reads.snapshot() : reads.uncheckedSnapshot(), secret);
  }

  /// As [PermissionChanges#haveChanged].
  public boolean haveChanged(Caller caller, long index, Duration age) {
    return changes.haveChanged(caller, index, age);
  }

  /// As [AclResolver#lifeLeft], for the token of a caller.
  public Optional<Duration> lifeLeft(Caller caller) {
    return lifeLeft(caller.token());
  }

  /// As [AclResolver#lifeLeft].
  public Optional<Duration> lifeLeft(ResolvedToken token) {
    return resolver.lifeLeft(token);
  }

  @Override
  public CompletableFuture<Void> load(String secret) {
    OtherServers remote = remote();
    if (remote != null) {
      return remote.ask(secret);
    }
    return isAboutToExist(secret)
        ? creation(secret)
        : resolver.load(reads.uncheckedSnapshot(), secret);
  }

  private boolean isAboutToExist(String secret) {
    return resolver.isAboutToExist(reads.uncheckedSnapshot(), secret);
  }

  /// The first requests of a new cluster arrive together with its first leader.
  private CompletableFuture<Void> creation(String secret) {
    return reads.awaitLeaderDuty(state -> !resolver.isAboutToExist(state, secret));
  }

  /// Completes when [#resolve] knows the token as the leader does. Bypasses the cache of the
  /// primary datacenter's tokens, because its time to live would add to that of an agent that asks.
  public CompletableFuture<Void> catchUp(String secret) {
    return reads
        .barrier(Consistency.DEFAULT)
        .thenCompose(_ -> usesPrimary() ? resolver.reload(secret) : creation(secret));
  }

  /// A server resolves tokens from its own state, which has no time to live.
  @Override
  public CompletableFuture<Boolean> confirm(String secret) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public Optional<CompletableFuture<Void>> refresh(String secret) {
    if (remote() != null) {
      return Optional.of(askOthers(secret));
    }
    if (usesPrimary()) {
      return Optional.of(resolver.reload(secret));
    }
    if (isAboutToExist(secret)) {
      return Optional.of(creation(secret));
    }
    return leads.getAsBoolean()
        ? Optional.empty()
        : Optional.of(UnusableStateException.orElse(reads.catchUp(), () -> askOthers(secret)));
  }

  private CompletableFuture<Void> askOthers(String secret) {
    OtherServers remote = others;
    if (remote == null) {
      return CompletableFuture.failedFuture(reads.refusal());
    }
    return remote
        .ask(secret)
        .thenRun(() -> {
          if (remote.areDown(secret)) {
            throw reads.refusal();
          }
        });
  }

  private boolean usesPrimary() {
    return resolver.usesPrimary(reads.uncheckedSnapshot());
  }
}
