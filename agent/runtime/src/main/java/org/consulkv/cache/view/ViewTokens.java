package org.consulkv.cache.view;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.acl.TokenRechecks;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.security.acl.ResolveToken;
import org.consulkv.server.security.acl.ResolveToken.Resolution;

/// Confirms the tokens of the views while servers answer, so that an outage finds no view of a
/// token that was deleted or narrowed more than `acl.token_ttl` before it.
///
/// - A token with a live view needs no call: the poll of that view returns when it changes.
/// - Otherwise the agent resolves the token. [Invalidation] sees the reply like any other. Views
///   that this drops are fetched again, because most changes of a policy leave them readable.
/// - The views from the disk have no secret until a reader brings it. The agent then names the
///   token by its accessor and the hash of its secret. Views that the server cannot confirm in this
///   way are dropped.
/// - If another datacenter does not answer, this one is asked whether the token still exists.
///
/// Threading: thread-safe.
final class ViewTokens implements AutoCloseable {
  private final Views views;
  private final Cluster cluster;
  private final boolean isEnabled;
  private final TokenRechecks<Token> rechecks;

  /// By the hash of the secret; empty until a server has named it.
  private final Map<Bytes, String> accessors = new ConcurrentHashMap<>();

  /// The views of each token, as of the last round.
  private volatile Map<Token, List<Subscription<?>>> viewsOf = Map.of();

  /// @param datacenter empty for this one
  private record Token(String datacenter, Bytes hash) implements Comparable<Token> {
    static Token of(Subscription<?> view) {
      return new Token(view.key().datacenter(), view.key().tokenHash());
    }

    @Override
    public int compareTo(Token other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// @param ttl [QueryOptions#ANY_AGE] without access control
  ViewTokens(Views views, Cluster cluster, Duration ttl) {
    this.views = views;
    this.cluster = cluster;
    isEnabled = !ttl.equals(QueryOptions.ANY_AGE);
    rechecks = new TokenRechecks<>(cluster.router(), ttl, this::due, this::check);
    if (isEnabled) {
      rechecks.start();
    }
  }

  /// Learns the accessor of a token with its first view, which may be saved at any time.
  void received(Subscription<?> view) {
    Token token = Token.of(view);
    Optional<String> secret = view.secret();
    if (isEnabled && secret.isPresent() && accessors.putIfAbsent(token.hash, "") == null) {
      var _ = resolve(token, secret.get()); // the next round repeats a call that fails
    }
  }

  /// Empty if it is not known.
  String accessor(Bytes hash) {
    return accessors.getOrDefault(hash, "");
  }

  void remember(Bytes hash, String accessor) {
    if (isEnabled && !accessor.isEmpty() && !accessor.equals(accessors.put(hash, accessor))) {
      views.markChanged();
    }
  }

  private List<Token> due() {
    Map<Token, List<Subscription<?>>> all = new LinkedHashMap<>();
    for (Subscription<?> view : views.oldestFirst()) {
      if (view.state().copy() != null) {
        all.computeIfAbsent(Token.of(view), _ -> new ArrayList<>()).add(view);
      }
    }
    viewsOf = all;
    Set<Bytes> hashes = all.keySet().stream().map(Token::hash).collect(Collectors.toSet());
    accessors.keySet().retainAll(hashes);
    return all.entrySet().stream()
        .filter(it -> accessor(it.getKey().hash).isEmpty() || !anyIsPolled(it.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// A result that cannot be followed may count as live, but has no poll.
  private static boolean anyIsPolled(List<Subscription<?>> own) {
    return own.stream().anyMatch(view -> view.canFollow() && view.state().isLive());
  }

  private CompletableFuture<?> check(Token token) {
    List<Subscription<?>> own = viewsOf.getOrDefault(token, List.of());
    Optional<String> secret =
        views.isAnonymous(token.hash)
            ? Optional.of("")
            : own.stream().flatMap(view -> view.secret().stream()).findFirst();
    secret.ifPresent(known -> own.forEach(view -> view.use(known)));
    return ask(token, secret, false)
        .thenCompose(_ -> secret.isPresent() ? fetchDropped(own) : completedFuture(null))
        .exceptionallyCompose(failure ->
            !token.datacenter.isEmpty() && RpcErrors.isOutage(failure)
                ? ask(new Token("", token.hash), secret, true)
                : failedFuture(failure));
  }

  /// @param forOthers whether a token that this datacenter lacks loses its views of the others
  private CompletableFuture<Void> ask(Token token, Optional<String> secret, boolean forOthers) {
    return secret.isPresent() ? resolve(token, secret.get()) : confirmSaved(token, forOthers);
  }

  private CompletableFuture<Void> resolve(Token token, String secret) {
    return call(new ResolveToken(), token.datacenter, secret)
        .thenAccept(reply -> remember(token.hash, reply.value().accessor()));
  }

  private CompletableFuture<Void> confirmSaved(Token token, boolean forOthers) {
    String accessor = accessor(token.hash);
    return call(new ResolveToken(accessor, token.hash), token.datacenter, "")
        .thenAccept(reply -> {
          boolean isGone = accessor.isEmpty() || !accessor.equals(reply.value().accessor());
          long permissions = reply.value().rulesDigest();
          views.invalidate(
              (view, sent) ->
                  view.tokenHash().equals(token.hash)
                      && (view.datacenter().equals(token.datacenter)
                          ? sent.stateIndex() <= reply.provenance().stateIndex()
                              && (isGone || sent.permissions() != permissions)
                          : isGone && forOthers),
              false);
        });
  }

  private CompletableFuture<Reply<Resolution>> call(
      ResolveToken query, String datacenter, String secret) {
    CallOptions options = CallOptions.of(secret, QueryOptions.STALE).withoutHolding();
    return AsyncErrors.attempt(() -> cluster.call(query, options.in(datacenter)));
  }

  /// One at a time, because a change of a policy reaches all agents at once. A view that the token
  /// may no longer read stays empty.
  private static CompletableFuture<Void> fetchDropped(List<Subscription<?>> own) {
    CompletableFuture<Void> last = completedFuture(null);
    for (Subscription<?> view : own) {
      if (view.state().copy() == null && !view.isClosed()) {
        last = last.thenCompose(_ -> view.update(false)).exceptionally(_ -> null);
      }
    }
    return last;
  }

  @Override
  public void close() {
    rechecks.close();
  }
}
