package org.consulkv.dns.answer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.cache.view.Views;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.lookup.Target;
import org.consulkv.dns.lookup.Target.Kind;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;

/// Bounds the calls to servers for names that do not exist, of which a client can invent any
/// number. A name without calls has no view either, so this also bounds their memory and their
/// blocking queries.
///
/// A _miss_ is a call that finds nothing. Each [Kind] of name has its own budgets of misses, which
/// decide about a name that the agent does not know to exist:
///
/// 1. While misses are rare, a server is asked. That is cheaper than a list of all names.
/// 2. When they are frequent, the agent looks the name up in the list of services or nodes, and its
///    datacenter in that of datacenters. These are views of the DNS token, so they show only what
///    it may read. The first two are followed, so a new name is seen at once.
/// 3. Without such a list, the call is rate-limited. It takes a token before it starts, so that
///    calls in flight count too, and returns it if the name exists. Without a token, a name that
///    was missing before is asked for once in [#MAX_AGE], and a new one is refused. No list can
///    have all prepared queries, because the DNS token may execute those that it cannot read.
///
/// Misses stay frequent for [#FREQUENT_FOR] after the last one above the rate. Names that are
/// denied without a call count too, so a flood never returns to step 1, where only the limit of
/// waiting queries bounds the calls in flight.
///
/// Threading: thread-safe; guarded by its own lock. Futures complete on threads that must not be
/// blocked.
public final class MissingNames {
  private static final int FREQUENT_PER_SECOND = 2;
  private static final int FREQUENT_BURST = 10;
  private static final int EXCESSIVE_PER_SECOND = 50;
  private static final int EXCESSIVE_BURST = 100;

  private static final Duration FREQUENT_FOR = Duration.ofSeconds(10);

  /// The greatest age of an answer that says that a name is missing, if nothing reports changes.
  static final Duration MAX_AGE = Duration.ofSeconds(1);

  /// How long a list is not asked for after a failure.
  private static final Duration LIST_PAUSE = Duration.ofSeconds(10);

  private final Views views;
  private final Executor workers;
  private final Map<Kind, Budget> budgets = new EnumMap<>(Kind.class);

  /// The ends of the pauses, by subject and datacenter.
  private final BoundedCache<List<Object>, Long> pauses =
      new BoundedCache<>(() -> Long.MAX_VALUE, 256);

  /// The result of looking for a name without a call of its own.
  enum Verdict {
    /// The name exists.
    ASK,
    /// No list decides, and a call was charged to the budget. If it finds the name, the caller must
    /// [MissingNames#refund] it.
    ASK_CHARGED,
    MISSING,
    /// No list decides, and the budget is spent.
    OVER_BUDGET
  }

  /// The folded names of one version of a list.
  private record Names(CompletableFuture<NavigableSet<String>> folded) {}

  private static final class Budget {
    private final TokenBucket frequent;
    private final TokenBucket excessive;

    /// Volatile, because every query reads it.
    private volatile long frequentUntilNanos;

    private volatile boolean wasRestricted;

    Budget(long nowNanos) {
      frequent = new TokenBucket(FREQUENT_PER_SECOND, FREQUENT_BURST, nowNanos);
      excessive = new TokenBucket(EXCESSIVE_PER_SECOND, EXCESSIVE_BURST, nowNanos);
      frequentUntilNanos = nowNanos;
    }
  }

  /// @param workers sort the lists, which is too slow for a network thread
  public MissingNames(Views views, Executor workers) {
    this.views = views;
    this.workers = workers;
    for (Kind kind : Kind.values()) {
      budgets.put(kind, new Budget(nanos()));
    }
  }

  private long nanos() {
    return views.context().clock().nanos();
  }

  private Budget budget(Kind kind) {
    return Objects.requireNonNull(budgets.get(kind));
  }

  /// Counts a miss.
  ///
  /// @param isRestricted whether the token may not read all names of this kind
  void count(Kind kind, boolean isRestricted) {
    budget(kind).wasRestricted = isRestricted;
    count(kind);
  }

  private synchronized void count(Kind kind) {
    Budget budget = budget(kind);
    long nowNanos = nanos();
    if (!budget.frequent.tryTake(nowNanos)) {
      budget.frequentUntilNanos = nowNanos + FREQUENT_FOR.toNanos();
    }
  }

  /// Returns the token of a call with [Verdict#ASK_CHARGED] that has found its name.
  synchronized void refund(Kind kind) {
    budget(kind).excessive.refund();
  }

  /// Whether queries of this kind need [#decide]. With `allow_stale = false`, only the leader may
  /// say that a name is missing.
  boolean areFrequent(Kind kind, DnsConfig config) {
    return config.allowStale() && nanos() - budget(kind).frequentUntilNanos < 0;
  }

  /// The result for a name that is [Verdict#MISSING]. A list does not say whether the token may
  /// read all names, so that is taken from the last miss.
  LookupResult result(Kind kind) {
    return budget(kind).wasRestricted ? LookupResult.NO_READABLE_NAME : LookupResult.NO_NAME;
  }

  private synchronized Verdict withoutList(Kind kind) {
    return budget(kind).excessive.tryTake(nanos()) ? Verdict.ASK_CHARGED : Verdict.OVER_BUDGET;
  }

  /// Looks for a name in the lists. Never fails.
  CompletableFuture<Verdict> decide(LookupRequest request, Target target, String token) {
    return inAnyDatacenter(request, target, token)
        .thenApply(verdict -> {
          if (verdict == Verdict.MISSING || verdict == Verdict.OVER_BUDGET) {
            count(target.kind());
          }
          return verdict;
        });
  }

  private CompletableFuture<Verdict> inAnyDatacenter(
      LookupRequest request, Target target, String token) {
    String datacenter = request.topic().datacenter();
    if (datacenter.isEmpty()) {
      return inDatacenter(request, target, token);
    }
    Demand demand = StalenessPolicy.ofDatacenters(MAX_AGE);
    return list(new Datacenters(), Function.identity(), "", token, demand)
        .thenCompose(all -> {
          if (all.isEmpty()) {
            return completedFuture(withoutList(target.kind()));
          }
          return all.get().contains(FoldedName.fold(datacenter))
              ? inDatacenter(request, target, token)
              : completedFuture(Verdict.MISSING);
        });
  }

  private CompletableFuture<Verdict> inDatacenter(
      LookupRequest request, Target target, String token) {
    String datacenter = request.topic().datacenter();
    String name = FoldedName.fold(target.name());
    Demand demand = StalenessPolicy.ofService(request.config());
    return switch (target.kind()) {
      case SERVICE ->
          list(new CatalogReads.Services(), Map::keySet, datacenter, token, demand)
              .thenApply(all ->
                  all.map(it -> it.contains(name) ? Verdict.ASK : Verdict.MISSING)
                      .orElseGet(() -> withoutList(Kind.SERVICE)));
      case NODE ->
          list(new CatalogReads.NodeNames(), Function.identity(), datacenter, token, demand)
              .thenApply(
                  all -> all.map(it -> ofNode(it, name)).orElseGet(() -> withoutList(Kind.NODE)));
      case IMPOSSIBLE -> completedFuture(Verdict.MISSING);
      case ZONE -> completedFuture(Verdict.ASK);
      case QUERY, MESH, ADDRESS -> completedFuture(withoutList(target.kind()));
    };
  }

  /// A node is also found by the start of its id.
  private Verdict ofNode(NavigableSet<String> all, String folded) {
    String next = all.ceiling(folded);
    if (next == null || !next.startsWith(folded)) {
      return Verdict.MISSING;
    }
    return next.equals(folded) ? Verdict.ASK : withoutList(Kind.NODE);
  }

  /// Returns the folded names of a list; empty if no server confirms it, because a stale one would
  /// deny names that exist.
  private <T> CompletableFuture<Optional<NavigableSet<String>>> list(
      Subject<T> subject,
      Function<T, ? extends Collection<String>> toNames,
      String datacenter,
      String token,
      Demand demand) {
    List<Object> key = List.of(subject, datacenter);
    Long pausedUntilNanos = pauses.get(key);
    if (pausedUntilNanos != null && nanos() - pausedUntilNanos < 0) {
      return completedFuture(Optional.empty());
    }
    return views
        .get(subject, datacenter, token, demand)
        .thenCompose(found ->
            found.source() == ViewAnswer.Source.LAST_KNOWN
                ? completedFuture(Optional.<NavigableSet<String>>empty())
                : namesOf(found.value(), toNames, workers).thenApply(Optional::of))
        .exceptionally(failure -> {
          ViewAnswers.reportIfUnexpected(failure);
          pauses.put(key, nanos() + LIST_PAUSE.toNanos(), 0);
          return Optional.empty();
        });
  }

  /// Folds and sorts the names on a worker, once for each version of a list.
  static <T> CompletableFuture<NavigableSet<String>> namesOf(
      View<T> list, Function<T, ? extends Collection<String>> toNames, Executor workers) {
    Supplier<NavigableSet<String>> sort =
        () ->
            toNames.apply(list.rows().getFirst()).stream()
                .map(FoldedName::fold)
                .collect(Collectors.toCollection(TreeSet::new));
    return list.shared(
            Names.class, Names.class, () -> new Names(CompletableFuture.supplyAsync(sort, workers)))
        .folded();
  }
}
