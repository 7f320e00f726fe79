package org.consulkv.server.call;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consulkv.server.access.ResolvedToken;
import org.consulkv.server.access.TokenSource;
import org.consulkv.server.acl.AclResolver;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.log.ReadBarrier;

/// Resolves tokens with this server's state, which may be behind that of the leader.
///
/// Threading: thread-safe.
public final class ServerTokens implements TokenSource {
  private final AclResolver resolver;
  private final ReadBarrier reads;
  private final BooleanSupplier leads;

  public ServerTokens(AclResolver resolver, ReadBarrier reads, BooleanSupplier leads) {
    this.resolver = resolver;
    this.reads = reads;
    this.leads = leads;
  }

  @Override
  public ResolvedToken resolve(String secret) {
    return resolver.resolve(reads.snapshot(), secret);
  }

  /// True for every token that is not valid here, because an expired token is removed.
  @Override
  public boolean hasExpired(String secret) {
    try {
      ResolvedToken _ = resolve(secret);
      return false;
    } catch (ApiException _) {
      return true;
    }
  }

  /// As [AclResolver#lifeLeft].
  public Optional<Duration> lifeLeft(ResolvedToken token) {
    return resolver.lifeLeft(token);
  }

  /// As [AclResolver#load].
  CompletableFuture<Void> load(String secret) {
    return resolver.load(reads.snapshot(), secret);
  }

  /// Completes when [#resolve] knows the token as the leader does. Bypasses the cache of the
  /// primary datacenter's tokens, because its time to live would add to that of an agent that asks.
  public CompletableFuture<Void> catchUp(String secret) {
    return reads
        .barrier(Consistency.DEFAULT)
        .thenCompose(
            _ -> usesPrimary() ? resolver.reload(secret) : CompletableFuture.completedFuture(null));
  }

  /// A server caches only responses of other datacenters, whose tokens it may not know.
  @Override
  public CompletableFuture<Boolean> confirm(String secret) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public Optional<CompletableFuture<Void>> refresh(String secret) {
    if (usesPrimary()) {
      return Optional.of(resolver.reload(secret));
    }
    return leads.getAsBoolean()
        ? Optional.empty()
        : Optional.of(reads.barrier(Consistency.DEFAULT));
  }

  private boolean usesPrimary() {
    return resolver.usesPrimary(reads.snapshot());
  }
}
