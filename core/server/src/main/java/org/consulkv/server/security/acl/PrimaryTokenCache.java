package org.consulkv.server.security.acl;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.ChangeSignal;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tokens that a server of a secondary datacenter has resolved in the primary one.
///
/// Each cached token is resolved again every `acl.token_ttl`, so only its first use has to wait,
/// and blocking queries notice changes. If that fails, `acl.down_policy` applies.
///
/// Threading: guarded by its own lock. Watches and futures are completed without the lock.
public final class PrimaryTokenCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryTokenCache.class);
  private static final Duration MIN_TTL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /// Unused tokens are removed after this time, which is longer than blocking queries wait.
  private static final Duration MAX_IDLE = Duration.ofHours(1);

  private static final Duration MAX_IDLE_UNCONFIRMED = Duration.ofMinutes(1);
  private static final int MAX_TOKENS = 50_000;

  /// Anybody can send secrets, so those that are not known to exist have lower limits.
  static final int MAX_UNCONFIRMED = 4_096;

  private final RemoteReader primary;
  private final Clock clock;
  private final Timers timers;
  private final AclSettings settings;
  private final String downPolicy;
  private final Duration ttl;

  /// Tokens that are being resolved are not evicted.
  private final BoundedCache<String, Entry> entries;

  private final Set<String> unconfirmed = new HashSet<>();
  private boolean reachable = true;
  private boolean closed;

  private static final class Entry {
    private final String secret;
    private @Nullable ResolvedToken resolved;
    private ChangeSignal change = new ChangeSignal();
    private @Nullable CompletableFuture<Void> call;
    private @Nullable Scheduled timer;
    private boolean failed;
    private long usedNanos;

    Entry(String secret) {
      this.secret = secret;
    }
  }

  /// @param settings of a secondary datacenter
  public PrimaryTokenCache(RemoteReader primary, Clock clock, Timers timers, AclSettings settings) {
    this(primary, clock, timers, settings, HeapShare.PRIMARY_TOKENS::bytes);
  }

  /// @param limitBytes maximum memory of the rules; beyond it, the least recently used tokens are
  ///   removed
  PrimaryTokenCache(
      RemoteReader primary,
      Clock clock,
      Timers timers,
      AclSettings settings,
      LongSupplier limitBytes) {
    entries =
        new BoundedCache<>(
            limitBytes,
            MAX_TOKENS,
            entry -> entry.call != null || unconfirmed.contains(entry.secret));
    this.primary = primary;
    this.clock = clock;
    this.timers = timers;
    this.settings = settings;
    AclSettings.Secondary secondary = settings.secondary().orElseThrow();
    downPolicy = secondary.downPolicy();
    ttl = secondary.tokenTtl().compareTo(MIN_TTL) < 0 ? MIN_TTL : secondary.tokenTtl();
  }

  /// The cached token; null if it was not loaded or does not exist.
  ///
  /// @param index the current index. Those of the primary datacenter mean nothing here, so a token
  ///   counts as changed when it is first used.
  synchronized @Nullable ResolvedToken get(String secret, long index) {
    Entry entry = entries.get(secret);
    if (entry == null) {
      return null;
    }
    entry.usedNanos = clock.nanos();
    if (entry.resolved != null) {
      entry.resolved = entry.resolved.unchangedSince(index);
    }
    return entry.resolved;
  }

  /// Whether a token that [#get] lacks may still exist, because the primary datacenter did not
  /// answer or cannot be asked about more tokens.
  synchronized boolean cannotCheck(String secret) {
    Entry entry = entries.peek(secret);
    return entry == null
        ? secret.length() <= AclResolver.MAX_SECRET_LENGTH && !hasRoomFor(secret)
        : entry.failed;
  }

  /// Resolves the token in the primary datacenter, unless the last attempt failed. Never fails.
  CompletableFuture<Void> refresh(String secret) {
    Entry entry;
    List<ChangeSignal> evicted = List.of();
    synchronized (this) {
      entry = entries.get(secret);
      if (entry == null && hasRoomFor(secret)) {
        entry = new Entry(secret);
        evicted = keep(entry, 0);
        unconfirmed.add(secret);
      }
      if (entry == null || entry.failed) {
        return CompletableFuture.completedFuture(null);
      }
      entry.usedNanos = clock.nanos();
    }
    evicted.forEach(ChangeSignal::signal);
    return fetch(secret, entry).copy();
  }

  private boolean hasRoomFor(String secret) {
    return entries.size() < MAX_TOKENS
        && unconfirmed.size() < MAX_UNCONFIRMED
        && secret.length() <= AclResolver.MAX_SECRET_LENGTH;
  }

  private CompletableFuture<Void> fetch(String secret, Entry entry) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (closed || !entry.equals(entries.peek(secret))) {
        return CompletableFuture.completedFuture(null);
      }
      if (entry.call != null) {
        return entry.call;
      }
      entry.call = done;
      if (entry.timer != null) {
        entry.timer.cancel();
      }
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() ->
                primary.read(
                    new ReplicationReads.FindToken(
                        secret, settings.datacenter(), settings.allowByDefault()),
                    "",
                    QueryOptions.DEFAULT))
            .thenApply(found ->
                found.value().map(it -> new Compiled(it.token(), it.permissions().compile()))),
        (found, failure) -> {
          Optional<ChangeSignal> change =
              failure == null ? answered(secret, entry, found) : failed(secret, entry, failure);
          change.ifPresent(ChangeSignal::signal);
          done.complete(null);
          if (failure == null && found.isPresent()) {
            resize(entry, found.get().authorizer().memoryBytes()).forEach(ChangeSignal::signal);
          }
        });
    return done;
  }

  private record Compiled(Token token, Authorizer authorizer) {}

  private synchronized Optional<ChangeSignal> answered(
      String secret, Entry entry, Optional<Compiled> found) {
    reachable = true;
    if (found.isEmpty() || isIdle(entry, MAX_IDLE)) {
      return remove(secret, entry);
    }
    unconfirmed.remove(secret);
    entry.failed = false;

    schedule(secret, entry, ttl);
    return update(entry, Optional.of(found.get().token()), found.get().authorizer());
  }

  private synchronized Optional<ChangeSignal> failed(
      String secret, Entry entry, Throwable failure) {
    if (reachable && !closed) {
      LOG.atWarn()
          .addKeyValue("down_policy", downPolicy)
          .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
          .log("failed to resolve tokens in the primary datacenter");
    }
    reachable = false;
    if (unconfirmed.contains(secret) && isIdle(entry, MAX_IDLE_UNCONFIRMED)) {
      return remove(secret, entry);
    }
    entry.failed = true;
    schedule(secret, entry, RETRY);
    Optional<ResolvedToken> last = Optional.ofNullable(entry.resolved);
    return switch (downPolicy) {
      case "allow" ->
          update(entry, last.flatMap(ResolvedToken::token), Authorizer.of(List.of(), true));
      case "deny" -> {
        entry.resolved = null;
        yield last.map(_ -> entry.change);
      }
      default -> Optional.empty();
    };
  }

  private boolean isIdle(Entry entry, Duration limit) {
    return clock.nanos() - entry.usedNanos > limit.toNanos();
  }

  private void schedule(String secret, Entry entry, Duration delay) {
    entry.call = null;
    if (!closed) {
      entry.timer =
          timers.after(
              delay,
              () -> {
                var _ = fetch(secret, entry);
              });
    }
  }

  private Optional<ChangeSignal> remove(String secret, Entry entry) {
    entries.remove(secret);
    unconfirmed.remove(secret);

    return Optional.of(entry.change);
  }

  /// Counts the rules of a token, unless it was removed meanwhile.
  private synchronized List<ChangeSignal> resize(Entry entry, long bytes) {
    return entry.equals(entries.peek(entry.secret)) ? keep(entry, bytes) : List.of();
  }

  /// Returns the signals of the tokens that were evicted for this one.
  private List<ChangeSignal> keep(Entry entry, long bytes) {
    return entries.put(entry.secret, entry, bytes).stream().map(evicted -> evicted.change).toList();
  }

  /// Returns the signal to fire if the token has changed.
  private static Optional<ChangeSignal> update(
      Entry entry, Optional<Token> token, Authorizer authorizer) {
    ResolvedToken before = entry.resolved;
    if (before != null && before.token().equals(token) && before.authorizer().equals(authorizer)) {
      return Optional.empty();
    }
    ChangeSignal outdated = entry.change;
    entry.change = new ChangeSignal();
    WatchSet watches = new WatchSet();
    watches.add(entry.change);
    entry.resolved = new ResolvedToken(token, authorizer, watches);
    if (before != null && before.authorizer().equals(authorizer)) {
      entry.resolved = entry.resolved.unchangedSince(before.changeIndex());
    }
    return Optional.of(outdated);
  }

  /// Stops calling the primary datacenter.
  @Override
  public synchronized void close() {
    closed = true;
  }
}
