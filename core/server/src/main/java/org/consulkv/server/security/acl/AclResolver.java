package org.consulkv.server.security.acl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.engine.settings.ServerObserver.Operation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Finds what the token of a request allows. The result is a function of a snapshot of the state,
/// so it is never stale: resolving with the snapshot that the request reads returns the permissions
/// of that very state. Results are kept while the tables of access control stay as they are.
///
/// A secondary datacenter without a replica of the tokens uses a [PrimaryTokenCache] instead.
/// Callers therefore wait for [#load] before they resolve a token.
///
/// Threading: thread-safe. Concurrent requests may compute the same result twice.
public final class AclResolver {
  /// The error message for a token that does not exist.
  public static final String NOT_FOUND = UnknownTokenException.PHRASE;

  /// The longest secret that is looked up on other agents.
  public static final int MAX_SECRET_LENGTH = 1_024;

  /// Limits for one token with its roles, because its rules are compiled during a request.
  private static final int MAX_RULES = 100_000;

  private static final int MAX_POLICY_CHARS = 8 << 20;

  /// Compiled rules of this age are dropped when a token changes. Otherwise those of deleted and
  /// expired tokens would stay until their memory is full.
  private static final Duration KEPT_RULES_AGE = Duration.ofMinutes(1);

  private static final ResolvedToken UNRESTRICTED =
      new ResolvedToken(Optional.empty(), Authorizer.UNRESTRICTED, WatchSet.NONE);

  private static final CompletableFuture<Void> LOADED = CompletableFuture.completedFuture(null);

  private final Clock clock;
  private final ServerObserver observer;
  private final AclSettings settings;
  private volatile @Nullable PrimaryTokenCache primary;
  private volatile Results results = Results.none();

  public AclResolver(Clock clock, AclSettings settings) {
    this(clock, settings, ServerObserver.NONE);
  }

  public AclResolver(Clock clock, AclSettings settings, ServerObserver observer) {
    this.clock = clock;
    this.settings = settings;
    this.observer = observer;
  }

  /// The parsed rules and compiled authorizers for one version of the policies.
  private static final class Compiled {
    private final Map<AclId, List<Rule>> policies = new ConcurrentHashMap<>();
    private final Map<OrderedKey, Authorizer> authorizers = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final long createdNanos;

    Compiled(long createdNanos) {
      this.createdNanos = createdNanos;
    }
  }

  /// The results for one version of the tables: at most one for each token that exists.
  private static final class Results {
    private final long index;
    private final Object tokens;
    private final Object policies;
    private final Object roles;
    private final Compiled compiled;
    private final Map<String, ResolvedToken> bySecret = new ConcurrentHashMap<>();

    Results(long index, Object tokens, Object policies, Object roles, Compiled compiled) {
      this.index = index;
      this.tokens = tokens;
      this.policies = policies;
      this.roles = roles;
      this.compiled = compiled;
    }

    /// Results that belong to no state.
    static Results none() {
      return new Results(0, "", "", "", new Compiled(0));
    }

    @SuppressWarnings("ReferenceEquality") // a version is an object that is replaced by changes
    boolean isOf(Snapshot snapshot) {
      return tokens == snapshot.version(AclTables.TOKENS)
          && policies == snapshot.version(AclTables.POLICIES)
          && roles == snapshot.version(AclTables.ROLES);
    }

    @SuppressWarnings("ReferenceEquality") // as above
    Results next(Snapshot snapshot, long nowNanos) {
      boolean recent = nowNanos - compiled.createdNanos < KEPT_RULES_AGE.toNanos();
      Object newPolicies = snapshot.version(AclTables.POLICIES);
      return new Results(
          snapshot.index(),
          snapshot.version(AclTables.TOKENS),
          newPolicies,
          snapshot.version(AclTables.ROLES),
          newPolicies == policies && recent ? compiled : new Compiled(nowNanos));
    }
  }

  /// Resolves the token of a request.
  ///
  /// @param snapshot the state that the request reads; for a write, the present one of the leader
  /// @param secret as the caller sent it; empty if it sent none
  /// @throws ApiException if there is no such token, or no longer
  public ResolvedToken resolve(Snapshot snapshot, String secret) {
    if (!settings.enabled()) {
      return UNRESTRICTED;
    }
    String asked = orAnonymous(secret);
    if (usesPrimary(snapshot)) {
      ResolvedToken cached = cached(snapshot, asked);
      PrimaryTokenCache cache = primary;
      if (cached == null && cache != null && cache.cannotCheck(asked)) {
        throw new UnverifiedTokenException();
      }
      if (cached == null || cached.isExpired(clock)) {
        throw notFound();
      }
      return cached;
    }
    Results kept = resultsOf(snapshot);
    ResolvedToken resolved = kept.bySecret.get(asked);
    if (resolved == null) {
      // Not for unknown secrets, with which anybody could cause rules to be compiled again.
      if (kept.compiled.bytes.get() > HeapShare.RULES.bytes()
          && AclQueries.tokenBySecret(snapshot, WatchSet.NONE, asked).value().isPresent()) {
        results = Results.none();
        kept = resultsOf(snapshot);
      }
      Runnable ended = observer.started(Operation.RESOLVE_TOKEN);
      try {
        resolved = compute(snapshot, kept.compiled, asked);
      } finally {
        ended.run();
      }
      kept.bySecret.put(asked, resolved);
    }
    if (resolved.isExpired(clock)) {
      throw notFound();
    }
    return resolved;
  }

  /// Whether this is the secret of `acl.tokens.initial_management`, and the leader has yet to
  /// create its token.
  public boolean isAboutToExist(Snapshot snapshot, String secret) {
    return settings.enabled()
        && settings.secondary().isEmpty()
        && !secret.isEmpty()
        && secret.equals(settings.initialManagement())
        && AclQueries.tokenBySecret(snapshot, WatchSet.NONE, secret).value().isEmpty();
  }

  public boolean isEnabled() {
    return settings.enabled();
  }

  /// The time until a token expires; empty if it does not.
  public Optional<Duration> lifeLeft(ResolvedToken token) {
    return token.token().map(Token::expirationTime).map(end -> Duration.between(clock.now(), end));
  }

  /// Sets the source of tokens that are not replicated to this secondary datacenter.
  public void connect(PrimaryTokenCache cache) {
    primary = cache;
  }

  /// Stops calling the primary datacenter.
  public void disconnect() {
    PrimaryTokenCache cache = primary;
    if (cache != null) {
      cache.close();
    }
  }

  /// Whether the primary datacenter resolves tokens, because they are not replicated, or not yet.
  public boolean usesPrimary(Snapshot snapshot) {
    return usesPrimary(settings, snapshot);
  }

  static boolean usesPrimary(AclSettings settings, Snapshot snapshot) {
    return settings.secondary().isPresent()
        && (!settings.storesTokens()
            || AclQueries.token(snapshot, WatchSet.NONE, Token.ANONYMOUS).value().isEmpty());
  }

  /// Completes when [#resolve] knows the token, if it exists: at once, except for the first use of
  /// a token that the primary datacenter resolves. Never fails.
  public CompletableFuture<Void> load(Snapshot snapshot, String secret) {
    return usesPrimary(snapshot) && cached(snapshot, orAnonymous(secret)) == null
        ? reload(secret)
        : LOADED;
  }

  /// Resolves the token in the primary datacenter, also if it is cached. Never fails.
  public CompletableFuture<Void> reload(String secret) {
    PrimaryTokenCache cache = primary;
    return cache == null ? LOADED : cache.refresh(orAnonymous(secret));
  }

  private @Nullable ResolvedToken cached(Snapshot snapshot, String secret) {
    PrimaryTokenCache cache = primary;
    return cache == null ? null : cache.get(secret, snapshot.index());
  }

  private static String orAnonymous(String secret) {
    return secret.isEmpty() ? Token.ANONYMOUS_SECRET : secret;
  }

  /// The kept results for the state; new ones if it is newer, or of no use to others if it is
  /// older.
  private Results resultsOf(Snapshot snapshot) {
    Results kept = results;
    if (kept.isOf(snapshot)) {
      return kept;
    }
    Results next = kept.next(snapshot, clock.nanos());
    if (snapshot.index() >= kept.index) {
      results = next;
    }
    return next;
  }

  private ResolvedToken compute(Snapshot snapshot, Compiled compiled, String secret) {
    WatchSet watches = new WatchSet();
    Optional<Token> token = AclQueries.tokenBySecret(snapshot, watches, secret).value();
    if (token.isEmpty() && !secret.equals(Token.ANONYMOUS_SECRET)) {
      throw notFound();
    }
    List<Rule> rules = new ArrayList<>();
    token.ifPresent(found -> {
      List<Grants> grants = new ArrayList<>(List.of(found.grants()));
      AclQueries.linkedRoles(snapshot, watches, found.roles())
          .forEach(role -> grants.add(role.grants()));
      rules.addAll(RuleParser.parseLegacy(found.legacyRules()));
      addPolicies(snapshot, watches, compiled, grants, rules);
      grants.forEach(each -> addIdentities(each, rules));
    });
    Set<Rule> merged = Authorizer.merge(rules);
    Authorizer authorizer =
        compiled.authorizers.computeIfAbsent(
            new OrderedKey(merged),
            _ -> {
              Authorizer created = Authorizer.of(merged, settings.allowByDefault());
              compiled.bytes.addAndGet(created.memoryBytes());
              return created;
            });
    return new ResolvedToken(token, authorizer, watches)
        .unchangedSince(token.map(found -> AclQueries.lastChange(snapshot, found)).orElse(0L));
  }

  private void addPolicies(
      Snapshot snapshot, WatchSet watches, Compiled compiled, List<Grants> all, List<Rule> rules) {
    Set<AclId> added = new HashSet<>();
    long chars = 0;
    for (Grants grants : all) {
      for (Policy policy : AclQueries.linkedPolicies(snapshot, watches, grants.policies())) {
        if (isHere(policy.datacenters()) && added.add(policy.id())) {
          chars += policy.rules().length();
          if (chars > MAX_POLICY_CHARS) {
            throw tooLarge(MAX_POLICY_CHARS + " characters of policies");
          }
          add(compiled.policies.computeIfAbsent(policy.id(), _ -> parse(policy, compiled)), rules);
        }
      }
    }
  }

  private void addIdentities(Grants grants, List<Rule> rules) {
    grants.services().stream()
        .filter(service -> isHere(service.datacenters()))
        .forEach(service -> add(IdentityRules.service(service.name()), rules));
    grants.nodes().stream()
        .filter(node -> isHere(List.of(node.datacenter())))
        .forEach(node -> add(IdentityRules.node(node.name()), rules));
    grants.templates().stream()
        .filter(template -> isHere(template.datacenters()))
        .forEach(template -> add(IdentityRules.template(template), rules));
  }

  private static void add(List<Rule> more, List<Rule> rules) {
    rules.addAll(more);
    if (rules.size() > MAX_RULES) {
      throw tooLarge(MAX_RULES + " rules");
    }
  }

  private static ApiException tooLarge(String limit) {
    return new ApiException(
        ErrorKind.REFUSED, "the token cannot be used: with its roles it has more than " + limit);
  }

  private boolean isHere(List<String> datacenters) {
    return datacenters.isEmpty() || datacenters.contains(settings.datacenter());
  }

  /// Rules were checked when they were written. Should this release not understand what another one
  /// accepted, requests are refused, because a rule that is ignored may be one that denies.
  private static List<Rule> parse(Policy policy, Compiled compiled) {
    try {
      List<Rule> rules = RuleParser.parse(policy.rules());
      compiled.bytes.addAndGet(rules.stream().mapToLong(Rule::memoryBytes).sum() / 2);
      return rules;
    } catch (ApiException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "policy \"" + policy.name() + "\": " + e.getMessage(), e);
    }
  }

  /// The error for a token that does not exist.
  public static ApiException notFound() {
    return new UnknownTokenException();
  }
}
