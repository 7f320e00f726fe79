package org.consulkv.routing.acl;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.config.security.AclConfig;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteFailure;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Timelines;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.PortableRules;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.ResolveToken;
import org.consulkv.server.security.acl.ResolveToken.Resolution;
import org.jspecify.annotations.Nullable;

/// Resolves tokens on a client agent by calling servers, and caches the answers for
/// `acl.token_ttl`. While no server answers, `acl.down_policy` decides:
///
/// - `allow` permits everything, `deny` refuses every request.
/// - `extend-cache` uses the last answer, however old; without one it refuses the request.
/// - `async-cache` does the same, and also uses an old answer while a server is asked for a new
///   one.
///
/// The last answer is at most `acl.token_ttl` older than an outage, because [#keepCurrent] also
/// asks about tokens that are not in use.
///
/// No answer is used after its token has expired, or after the history of the servers was replaced.
///
/// Threading: thread-safe; the answers are guarded by its own lock.
public final class RemoteTokens implements TokenSource {

  /// It is not limited, because an agent that is refused applies its down policy.
  public static final RemoteOperation<?, ?> OPERATION =
      RemoteOperation.action(AclCalls.RESOLVE)
          .internal()
          .with(RemoteOperation.Trait.RESOLVES_TOKEN)
          .within(Duration.ofSeconds(10))
          .shortIf(found -> found.permissions().rules().size() < 100);

  /// An answer can be used by the request that asked for it, whatever the TTL is.
  static final Duration SHORTEST_TTL = Duration.ofSeconds(1);

  /// After no server answered, requests apply the down policy at once for this long.
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /// For so long after the start, the agent may only not have found its servers yet. A [#PAUSE]
  /// would then refuse the heartbeats and renewals of all programs that have waited for the
  /// restart.
  private static final Duration JOIN_TIME = Duration.ofSeconds(3);

  private static final Duration JOIN_POLL = Duration.ofMillis(100);

  private static final int MOST_TOKENS = 10_000;

  /// The memory of an entry without its rules.
  private static final int ENTRY_BYTES = 256;

  private final Function<String, CompletableFuture<Reply<Resolution>>> servers;
  private final LongSupplier clock;
  private final String downPolicy;
  private final long ttlNanos;

  /// Counts the replacements of the servers' history.
  private long history;

  private final BoundedCache<String, Known> known =
      new BoundedCache<>(HeapShare.REMOTE_TOKENS::bytes, MOST_TOKENS);

  /// A server's answer: the permissions of the token; empty if there is no such token.
  ///
  /// @param expiresInMillis from the time of the answer; 0 if the token does not expire
  private record Answer(Optional<ResolvedToken> token, long expiresInMillis) {
    Answer(Optional<ResolvedToken> token) {
      this(token, 0);
    }
  }

  private static final Answer ALLOWS_EVERYTHING =
      new Answer(Optional.of(ResolvedToken.of(Authorizer.UNRESTRICTED)));
  private static final Answer ALLOWS_NOTHING =
      new Answer(Optional.of(ResolvedToken.of(PortableRules.NOTHING.compile())));

  /// The cache entry of one secret.
  private static final class Known {
    private final String secret;

    /// The last answer; null before the first one.
    private @Nullable Answer answer;

    private long answeredNanos;

    /// That of the cache when the answer arrived.
    private long history;

    /// Whether the last call to a server failed, and when.
    private boolean failed;

    private long failedNanos;
    private @Nullable CompletableFuture<Void> asking;

    Known(String secret) {
      this.secret = secret;
    }

    long memoryBytes() {
      return answer == null
          ? 0
          : answer.token().map(it -> it.authorizer().memoryBytes()).orElse(0L);
    }
  }

  public RemoteTokens(Cluster cluster, AclConfig config) {
    long joinedNanos = cluster.router().nanos() + JOIN_TIME.toNanos();
    this(
        secret -> askUntil(joinedNanos, cluster, secret),
        cluster.router()::nanos,
        config.downPolicy(),
        config.tokenTtl());
    cluster
        .timelines()
        .onChange((datacenter, change) -> {
          if (datacenter.isEmpty() && change != Timelines.Change.NEW_SERVER) {
            historyReplaced();
          }
        });
  }

  /// Starts to confirm the cached tokens in the background, until the result is closed.
  public TokenRechecks<String> keepCurrent(Router router) {
    var rechecks =
        new TokenRechecks<>(router, Duration.ofNanos(ttlNanos), this::aging, this::recheck);
    rechecks.start();
    return rechecks;
  }

  /// Returns the secrets of the existing tokens whose answers are not recent.
  synchronized List<String> aging() {
    long nowNanos = clock.getAsLong();
    return known.values().stream()
        .filter(token -> token.answer != null && token.answer.token().isPresent())
        .filter(token -> nowNanos - token.answeredNanos >= ttlNanos / 4)
        .map(token -> token.secret)
        .toList();
  }

  /// Replaces an answer, unless a request has asked for a newer one meanwhile. A failure does not
  /// start the down policy, because the next request may find a server.
  CompletableFuture<Void> recheck(String secret) {
    long askedNanos = clock.getAsLong();
    return servers
        .apply(secret)
        .handle((reply, failure) -> answerOf(reply, failure))
        .thenAccept(answer -> answer.ifPresent(it -> rechecked(secret, askedNanos, it)));
  }

  private synchronized void rechecked(String secret, long askedNanos, Answer answer) {
    Known token = known.peek(secret);
    if (token != null && token.asking == null && token.answeredNanos - askedNanos <= 0) {
      answered(secret, token, answer);
    }
  }

  /// Ends the use of all answers, because the servers now have other tokens and policies.
  synchronized void historyReplaced() {
    history++;
  }

  /// @param clock monotonic nanoseconds
  RemoteTokens(
      Function<String, CompletableFuture<Reply<Resolution>>> servers,
      LongSupplier clock,
      String downPolicy,
      Duration ttl) {
    this.servers = servers;
    this.clock = clock;
    this.downPolicy = downPolicy;
    ttlNanos = Math.max(SHORTEST_TTL.toNanos(), ttl.toNanos());
  }

  /// Creates the source of a degraded server. It keeps answers only for a second, and has no down
  /// policy.
  public static ServerTokens.OtherServers forDegradedServer(Cluster cluster) {
    return new RemoteTokens(
        secret -> ask(cluster, secret), cluster.router()::nanos, "deny", SHORTEST_TTL)
    .new RecentAnswers();
  }

  /// The server passes the barrier before it looks for the token, and need not do so again.
  private static CompletableFuture<Reply<Resolution>> ask(Cluster cluster, String secret) {
    return cluster.call(
        new ResolveToken(), CallOptions.of(secret, QueryOptions.STALE).withoutHolding());
  }

  /// Repeats a call that no server answers.
  private static CompletableFuture<Reply<Resolution>> askUntil(
      long endNanos, Cluster cluster, String secret) {
    return ask(cluster, secret)
        .exceptionallyCompose(failure -> {
          if (endNanos - cluster.router().nanos() <= 0 || answerOf(failure).isPresent()) {
            return CompletableFuture.failedFuture(failure);
          }
          var paused = new CompletableFuture<Void>();
          cluster.router().timers().after(JOIN_POLL, () -> paused.complete(null));
          return paused.thenCompose(_ -> askUntil(endNanos, cluster, secret));
        });
  }

  private final class RecentAnswers implements ServerTokens.OtherServers {
    @Override
    public CompletableFuture<Void> ask(String secret) {
      return refresh(secret).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    @Override
    public Optional<ResolvedToken> recent(String secret) {
      if (secret.length() > AclResolver.MAX_SECRET_LENGTH) {
        throw new UnknownTokenException();
      }
      synchronized (RemoteTokens.this) {
        Known token = lookUp(secret);
        return Optional.ofNullable(token != null && isFresh(token) ? token.answer : null)
            .map(answer -> answer.token().orElseThrow(UnknownTokenException::new));
      }
    }

    @Override
    public boolean areDown(String secret) {
      synchronized (RemoteTokens.this) {
        Known token = known.get(secret);
        return token != null && isDown(token);
      }
    }
  }

  @Override
  public ResolvedToken resolve(String secret) {
    Answer answer;
    synchronized (this) {
      Known token = lookUp(secret);
      if (token == null) {
        throw new UnknownTokenException();
      }
      if (isFresh(token)) {
        answer = token.answer;
      } else if (isDown(token)) {
        answer = withoutServers(token);
      } else if (downPolicy.equals("async-cache")) {
        answer = token.answer;
      } else {
        answer = null;
      }
    }
    if (answer == null) {
      throw new UnknownTokenException(); // so that a server is asked
    }
    if (downPolicy.equals("async-cache")) {
      refreshIfOld(secret);
    }
    return answer.token().orElseThrow(UnknownTokenException::new);
  }

  /// Returns the entry of a secret, in which an expired token does not exist.
  private @Nullable Known lookUp(String secret) {
    Known token = known.get(secret);
    if (token != null
        && token.history != history
        && clock.getAsLong() - token.answeredNanos >= SHORTEST_TTL.toNanos()) {
      token.answer = null;
    }
    if (token != null && isPastExpiry(token)) {
      token.answer = new Answer(Optional.empty());
    }
    return token;
  }

  private boolean isPastExpiry(Known token) {
    return token.answer != null
        && token.answer.expiresInMillis() > 0
        && Duration.ofNanos(clock.getAsLong() - token.answeredNanos).toMillis()
            >= token.answer.expiresInMillis();
  }

  private boolean isFresh(Known token) {
    return token.answer != null && clock.getAsLong() - token.answeredNanos < ttlNanos;
  }

  private boolean isDown(Known token) {
    return token.failed && clock.getAsLong() - token.failedNanos < PAUSE.toNanos();
  }

  private Answer withoutServers(Known token) {
    return switch (downPolicy) {
      case "allow" -> ALLOWS_EVERYTHING;
      case "deny" -> throw new UnverifiedTokenException();
      default -> Optional.ofNullable(token.answer).orElseThrow(UnverifiedTokenException::new);
    };
  }

  @Override
  public CompletableFuture<Boolean> confirm(String secret) {
    if (isConfirmed(secret)) {
      return CompletableFuture.completedFuture(true);
    }
    return refresh(secret)
        .map(asked -> asked.thenApply(_ -> isConfirmed(secret)))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  private synchronized boolean isConfirmed(String secret) {
    Known token = lookUp(secret);
    return token != null
        && token.answer != null
        && token.answer.token().isPresent()
        && isFresh(token);
  }

  private void refreshIfOld(String secret) {
    synchronized (this) {
      Known token = known.get(secret);
      if (token == null || isFresh(token)) {
        return;
      }
    }
    var _ = refresh(secret);
  }

  @Override
  public Optional<CompletableFuture<Void>> refresh(String secret) {
    if (secret.length() > AclResolver.MAX_SECRET_LENGTH) {
      return Optional.empty(); // anybody can send secrets, and each would be kept
    }
    Known token;
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      token = known.computeIfAbsent(secret, ENTRY_BYTES, Known::new);
      if (isDown(token)) {
        return Optional.empty();
      }
      if (token.asking != null) {
        return Optional.of(token.asking);
      }
      token.asking = done;
    }
    AsyncErrors.whenDone(
        servers.apply(secret),
        (reply, failure) -> {
          answered(secret, token, answerOf(reply, failure).orElse(null));
          done.complete(null);
        });
    return Optional.of(done);
  }

  /// @param answer null if no server has answered
  private synchronized void answered(String secret, Known token, @Nullable Answer answer) {
    token.asking = null;
    token.failed = answer == null;
    if (answer == null) {
      token.failedNanos = clock.getAsLong();
    } else {
      token.answer = answer;
      token.answeredNanos = clock.getAsLong();
      token.history = history;
    }
    Known present = known.peek(secret);
    if (present == null || present.equals(token)) { // otherwise a later lookup has replaced it
      known.put(secret, token, ENTRY_BYTES + token.memoryBytes());
    }
  }

  /// Empty if no server has answered.
  private static Optional<Answer> answerOf(Reply<Resolution> reply, @Nullable Throwable failure) {
    if (failure == null) {
      var token = ResolvedToken.of(reply.value().permissions().compile(), reply.value().accessor());
      return Optional.of(new Answer(Optional.of(token), reply.provenance().expiresInMillis()));
    }
    return answerOf(failure);
  }

  private static Optional<Answer> answerOf(Throwable failure) {
    if (PermissionDeniedException.isDenial(AsyncErrors.cause(failure))) {
      return Optional.of(new Answer(Optional.empty()));
    }
    // A policy that the server cannot read may be one that denies.
    return Optional.of(ALLOWS_NOTHING).filter(_ -> RemoteFailure.isReported(failure));
  }
}
