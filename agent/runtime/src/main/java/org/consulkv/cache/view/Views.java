package org.consulkv.cache.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.digest.Sha256;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.cache.view.ViewAnswer.Source;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.config.AgentConfig;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.registry.local.LocalState;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.Timelines;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.ResolveToken;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// The cache of an agent (ADR 0660). It saves calls to the servers, and is the only way in which an
/// agent answers a read without one. A server uses it for other datacenters.
///
/// A _view_ is the typed result of a read, such as the instances of a service. There is one for
/// each subject, datacenter and token. The reader states in a [Demand] how recent it must be, and
/// [#get] answers in the first of these ways that applies:
///
/// - From memory, if the view is recent enough: a blocking query to a server keeps it current, or
///   it is a result that cannot be watched and is within the reader's maximum age.
/// - With the stale view (serve-stale), if no server is reachable or a call is overdue.
/// - After a call to a server, or to the leader for a linearizable read. If that call finds an
///   outage or times out, the stale view is the fallback.
/// - With a [NoViewException]. The caller can then forward the request, so the cache needs no
///   second implementation of errors and retries.
///
/// Invariants:
///
/// - A reader gets only rows that a server sent for its own token, because the token's hash is part
///   of the key. The agent never filters one token's view for another.
/// - A linearizable read is answered only after a call that started after its arrival. It never
///   gets the stale view.
/// - Every answer without a call passes [CachePolicy] and a check of the token's expiry.
/// - While a server is reachable, [ViewTokens] confirms the token of every view within
///   `acl.token_ttl`.
/// - A view that [Invalidation] has found outdated answers no new reader until a server has
///   answered for it again.
///
/// The last one holds because [Cluster] reports each reply here before the operation's future
/// completes, and all views are tested at that point. A view that is loaded from disk is added
/// first and then tested against the known state, so it cannot miss a concurrent invalidation.
///
/// [Subscription] fetches and watches one view. [LocalOverlay] applies the results of this node's
/// checks while the catalog cannot. [ViewMemory] bounds the memory, and `ViewPersistence` saves the
/// views in a file.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked.
public final class Views implements AutoCloseable {
  private static final int MAX_TOKEN_HASHES = 256;
  private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

  private final ViewContext context;
  private final CachePolicy policy;
  private final UnaryOperator<View<?>> overlay;
  private final AtomicLong subscriptionNumbers = new AtomicLong();
  private final Map<Key, Subscription<?>> subscriptions = new ConcurrentHashMap<>();
  private final ViewMemory memory;
  private final OutageLog outages;
  private final PeriodicTask expiry;
  private final ServerProbe probe;
  private final BoundedCache<String, Bytes> tokenHashes =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_TOKEN_HASHES);
  private final Set<Bytes> rechecking = ConcurrentHashMap.newKeySet();
  private final AtomicLong changes = new AtomicLong();
  private volatile Runnable onInvalidation = () -> {};
  private volatile boolean closed;
  final Invalidation invalidation = new Invalidation();
  final ViewTokens tokens;

  /// The instances that streams have selected from views.
  final ViewHistory selections;

  /// @param datacenter empty for this one
  record Key(Subject<?> subject, String datacenter, Bytes tokenHash) implements Comparable<Key> {
    /// Whether a server of this datacenter may wait for others before it answers.
    boolean mayFailOver() {
      return datacenter.isEmpty() && subject instanceof Action<?> action && action.mayFailOver();
    }

    @Override
    public int compareTo(Key other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// Creates the cache, and declares its operations to the context's cluster.
  ///
  /// @param overlay corrects a view of this datacenter; returns the same object as long as nothing
  ///   changes
  public Views(ViewContext context, CachePolicy policy, UnaryOperator<View<?>> overlay) {
    this.context = context;
    this.policy = policy;
    this.overlay = overlay;
    LongSupplier historyBytes = () -> context.limitBytes().getAsLong() / 32;
    selections = new ViewHistory(historyBytes);
    memory = new ViewMemory(() -> context.limitBytes().getAsLong() - historyBytes.getAsLong());
    outages = new OutageLog(context.counters().apply(CounterMetric.LAST_KNOWN_ANSWERS));
    context.cluster().add(ViewEncoding.OPERATIONS);
    context.cluster().observe(this::replied);
    context.cluster().timelines().onChange(this::timelineChanged);
    probe =
        new ServerProbe(
            context, () -> subscriptions.values().stream().anyMatch(Subscription::isFollowed));
    tokens = new ViewTokens(this, context.cluster(), policy.tokenTtl());
    expiry = PeriodicTask.every("view_expiry", context.timers(), EXPIRY_INTERVAL, this::expire);
    expiry.startAfter(EXPIRY_INTERVAL);
  }

  /// Creates the cache of an agent, with its metrics.
  public static Views start(
      AgentConfig config,
      AgentDependencies dependencies,
      Cluster cluster,
      IntSupplier agents,
      LocalState local,
      Metrics metrics) {
    Map<CounterMetric, Metrics.Counter> counters = new ConcurrentHashMap<>();
    var context =
        new ViewContext(
            cluster,
            agents,
            dependencies.clock(),
            dependencies.timers(),
            dependencies.randomSource(),
            cluster.workers()::execute,
            () -> dependencies.resources().memory().bytes(HeapShare.CACHE),
            config.cache(),
            metric -> counters.computeIfAbsent(metric, metrics::counter));
    var views = new Views(context, CachePolicy.of(config), new LocalOverlay(local));
    metrics.gauge(GaugeMetric.VIEWS_BYTES, views::bytes);
    metrics.gauge(GaugeMetric.VIEWS_COUNT, views::size);
    metrics.gauge(GaugeMetric.CACHE_ENTRIES_COUNT, views::size);
    metrics.gauge(
        GaugeMetric.LAST_KNOWN_ENTRIES,
        () -> views.subscriptions.values().stream().filter(it -> !it.state().isLive()).count());
    return views;
  }

  public ViewContext context() {
    return context;
  }

  public OutageLog outages() {
    return outages;
  }

  /// Returns a view that is as recent as the reader demands; at once if the agent has one.
  ///
  /// @param datacenter empty for this one
  /// @param token the secret; empty for none
  /// @return fails with a [NoViewException] if a server must answer the request, or with an
  ///   [ApiException] if the token has expired or `acl.down_policy` denies it
  public <E> CompletableFuture<ViewAnswer<View<E>>> get(
      Subject<E> subject, String datacenter, String token, Demand demand) {
    return AsyncErrors.attempt(() -> {
      Subscription<E> subscription = subscription(subject, datacenter, token);
      subscription.countRead(demand);
      return get(subscription, demand);
    });
  }

  /// Returns the subscription for this subject, datacenter and token, and creates it if necessary.
  ///
  /// @throws NoViewException if the cache is closed or the token is too long
  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  <E> Subscription<E> subscription(Subject<E> subject, String datacenter, String token) {
    if (closed || token.length() > AclResolver.MAX_SECRET_LENGTH) {
      throw NoViewException.refused("this agent is stopping, or the token is too long");
    }
    Key key = key(subject, datacenter, token);
    var known = (Subscription<E>) subscriptions.get(key);
    if (known == null) {
      known =
          (Subscription<E>) subscriptions.computeIfAbsent(key, _ -> new Subscription<>(key, this));
      count(known);
    }
    known.use(token);
    return known;
  }

  /// Returns the view that the agent has, with its age as the last contact; empty if it has none,
  /// or an outdated one. It calls no server, creates no view, and does not count as a read.
  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  public <E> Optional<ViewAnswer<View<E>>> peek(
      Subject<E> subject, String datacenter, String token) {
    var subscription = (Subscription<E>) subscriptions.get(key(subject, datacenter, token));
    ViewCopy<E> copy = subscription == null ? null : subscription.lastKnown();
    long nowNanos = context.clock().nanos();
    if (copy == null || copy.hasExpired(nowNanos)) {
      return Optional.empty();
    }
    var contact = new ReplicaStatus.Contact(true, copy.age(nowNanos));
    return Optional.of(new ViewAnswer<>(copy.view(), Source.SERVER, contact, true));
  }

  private Key key(Subject<?> subject, String datacenter, String token) {
    boolean isRemote = !datacenter.isEmpty() && context.cluster().router().isRemote(datacenter);
    return new Key(subject, isRemote ? datacenter : "", hash(token));
  }

  private Bytes hash(String token) {
    Bytes known = tokenHashes.get(token);
    return known != null
        ? known
        : tokenHashes.computeIfAbsent(
            token, 0, _ -> Bytes.owning(Sha256.of(token.getBytes(UTF_8))));
  }

  boolean isAnonymous(Bytes tokenHash) {
    return tokenHash.equals(hash(""));
  }

  /// Reports that a view has changed or ended.
  void changed(Subscription<?> subscription) {
    changes.incrementAndGet();
    count(subscription);
  }

  /// Updates the memory that a view is charged for, and evicts views if the limit is exceeded.
  void count(Subscription<?> subscription) {
    if (subscription.isClosed()) {
      subscriptions.remove(subscription.key(), subscription);
    }
    memory.count(subscription).forEach(Subscription::close);
  }

  /// Reports a change that must be saved, although no view has changed.
  void markChanged() {
    changes.incrementAndGet();
  }

  /// A number that grows whenever a view changes or ends.
  public long changes() {
    return changes.get();
  }

  /// Sets the action that runs after a view was invalidated.
  public void onInvalidation(Runnable action) {
    onInvalidation = action;
  }

  void invalidated() {
    changes.incrementAndGet();
    onInvalidation.run();
  }

  /// Discards what was selected from views, after the same index came to mean other rows.
  void forgetSelections() {
    selections.clear();
  }

  /// Other changes show in the provenance of the views, so [Invalidation] finds them.
  private void timelineChanged(String datacenter, Timelines.Change change) {
    if (change == Timelines.Change.REWOUND) {
      invalidation.forget(datacenter);
      selections.clear();
      oldestFirst().stream()
          .filter(subscription -> subscription.key().datacenter().equals(datacenter))
          .forEach(Subscription::forgetState);
      invalidate((view, _) -> view.datacenter().equals(datacenter), false);
    }
  }

  private void replied(String datacenter, String token, Provenance reply, boolean isRevoked) {
    if (reply.repairIndex() > invalidation.state(datacenter).repairIndex()) {
      selections.clear();
    }
    invalidation.ofState(datacenter, reply).ifPresent(test -> invalidate(test, false));
    if (isRevoked || reply.permissions() != 0) {
      invalidation
          .ofToken(datacenter, hash(token), reply, isRevoked)
          .ifPresent(test -> invalidate(test, isRevoked));
    }
  }

  /// Asks a server about a token that has views, after it has denied a forwarded request. The reply
  /// shows whether those are outdated.
  public void recheck(String token) {
    Bytes hash = token.length() > AclResolver.MAX_SECRET_LENGTH ? Bytes.EMPTY : hash(token);
    if (subscriptions.keySet().stream().anyMatch(key -> key.tokenHash().equals(hash))
        && rechecking.add(hash)) {
      CallOptions options = CallOptions.of(token, QueryOptions.STALE).withoutHolding();
      AsyncErrors.whenDone(
          context.cluster().call(new ResolveToken(), options), (_, _) -> rechecking.remove(hash));
    }
  }

  /// Applies the test to every view, and notifies the listener if any was outdated.
  void invalidate(Invalidation.Test test, boolean isRevoked) {
    boolean hasFound = false;
    for (Subscription<?> subscription : oldestFirst()) {
      hasFound |= subscription.invalidate(test, isRevoked);
    }
    if (hasFound) {
      invalidated();
    }
  }

  /// The order of the map differs between processes, because some subjects hash by identity.
  List<Subscription<?>> oldestFirst() {
    return subscriptions.values().stream()
        .sorted(Comparator.comparingLong(Subscription::number))
        .toList();
  }

  long nextSubscriptionNumber() {
    return subscriptionNumbers.incrementAndGet();
  }

  private void expire() {
    for (Subscription<?> subscription : oldestFirst()) {
      if (policy.expires(subscription.unread())) {
        context.count(CounterMetric.CACHE_EVICT_EXPIRED, 1);
        subscription.close();
      }
    }
  }

  <E> CompletableFuture<ViewAnswer<View<E>>> get(Subscription<E> subscription, Demand demand) {
    SubscriptionState<E> state = subscription.state();
    ViewCopy<E> copy = state.copy();
    // A missing name that is rarely asked for costs more as a subscription than as single calls.
    if (demand.follows()
        && (demand.level() != Level.FOLLOWED || !state.isEmpty() || subscription.isPopular())) {
      subscription.keepFollowing();
    }
    ViewAnswer<View<E>> recent = copy == null ? null : ifRecent(subscription, state, copy, demand);
    if (recent != null) {
      return CompletableFuture.completedFuture(recent);
    }
    boolean isInReach = context.cluster().router().serversInReach();
    if (!isInReach || subscription.hangs(demand.timeout())) {
      subscription.probe();
      Optional<ViewAnswer<View<E>>> last = lastKnown(subscription, demand);
      if (last.isPresent()) {
        return CompletableFuture.completedFuture(last.get());
      }
      if (demand.level() == Level.LINEARIZABLE) { // its forwarded request tries the servers
        return CompletableFuture.failedFuture(NoViewException.outage("no server is reachable"));
      }
    }
    if (subscription.isRefused() || subscription.isOverloaded()) {
      return CompletableFuture.failedFuture(NoViewException.refused("a server has refused it"));
    }
    CompletableFuture<ViewAnswer<View<E>>> updated =
        updated(subscription, demand, copy != null && subscription.canFollow());
    // A prepared query may need long for a failover, which a forwarded request would only repeat.
    if (copy != null || subscription.canFollow()) {
      after(demand.timeout(), updated, () -> timedOut(subscription, demand, updated));
    }
    return updated.exceptionally(failure -> {
      if (AsyncErrors.cause(failure) instanceof NoViewException missing && missing.isOutage()) {
        return lastKnown(subscription, demand).orElseThrow(() -> missing);
      }
      throw new CompletionException(AsyncErrors.cause(failure));
    });
  }

  /// Returns the cached view if it is recent enough for the reader, or null if a call is needed.
  private <E> @Nullable ViewAnswer<View<E>> ifRecent(
      Subscription<E> subscription, SubscriptionState<E> state, ViewCopy<E> copy, Demand demand) {
    if (subscription.canFollow()) {
      return policy.acceptsFollowed(demand)
              && isLive(state)
              && state.writes() == context.cluster().router().writes()
          ? new ViewAnswer<>(copy.view(), Source.SERVER, ViewAnswer.IN_CONTACT, true)
          : null;
    }
    long nowNanos = context.clock().nanos();
    Duration age = copy.age(nowNanos);
    // Nothing would report that a missing object was created.
    if (!policy.acceptsFetched(demand, age)
        || copy.view().isEmpty()
        || copy.hasExpired(nowNanos)
        || !context.cluster().router().serversInReach()) {
      return null;
    }
    View<E> view = corrected(subscription, copy.view());
    return new ViewAnswer<>(view, Source.SERVER, new ReplicaStatus.Contact(true, age), true);
  }

  /// Whether a blocking query may keep waiting on a view after its subscription has lost the
  /// servers.
  boolean outlastsServers(Demand demand) {
    return policy.acceptsInOutage(demand, Duration.ZERO);
  }

  boolean isLive(SubscriptionState<?> state) {
    ViewCopy<?> copy = state.copy();
    return state.isLive() && copy != null && !copy.hasExpired(context.clock().nanos());
  }

  private <E> CompletableFuture<ViewAnswer<View<E>>> updated(
      Subscription<E> subscription, Demand demand, boolean wasKnown) {
    boolean byLeader = demand.level() == Level.LINEARIZABLE;
    return subscription
        .update(byLeader)
        .thenCompose(_ -> {
          ViewCopy<E> copy = subscription.state().copy();
          if (copy == null) {
            throw NoViewException.refused("the view was closed");
          }
          boolean followsEmpty =
              demand.level() == Level.CACHED
                  || (demand.level() == Level.FOLLOWED && subscription.isPopular());
          if (demand.follows() && (!copy.view().isEmpty() || followsEmpty)) {
            subscription.follow();
          }
          ReplicaStatus.Contact contact = copy.provenance().contact();
          if (!byLeader && contact.last().compareTo(demand.maxStale()) > 0) {
            var strict =
                new Demand(Level.LINEARIZABLE, contact.last(), demand.follows(), demand.timeout());
            return updated(subscription, strict, wasKnown);
          }
          // Without a leader, the results of this agent's checks do not reach the catalog.
          boolean isFrozen = !byLeader && contact.isLeaderless();
          return CompletableFuture.completedFuture(
              new ViewAnswer<>(
                  isFrozen ? corrected(subscription, copy.view()) : copy.view(),
                  byLeader ? Source.LEADER : Source.SERVER,
                  contact,
                  wasKnown));
        });
  }

  @SuppressWarnings("unchecked") // the overlay keeps the subject
  private <E> View<E> corrected(Subscription<E> subscription, View<E> view) {
    return subscription.key().datacenter().isEmpty() ? (View<E>) overlay.apply(view) : view;
  }

  /// Runs a step after a time, unless the answer has arrived.
  private void after(Duration limit, CompletableFuture<?> answer, Runnable step) {
    if (!answer.isDone()) {
      Timers.Scheduled timeout = context.timers().after(limit, step);
      AsyncErrors.whenDone(answer, (_, _) -> timeout.cancel());
    }
  }

  /// Ends the wait of a reader. That of a prepared query continues if a server answers other calls:
  /// the delay is then that of another datacenter, and the stale view may list dead instances.
  private void timedOut(Subscription<?> subscription, Demand demand, CompletableFuture<?> answer) {
    Runnable giveUp =
        () -> answer.completeExceptionally(NoViewException.outage("no answer in time"));
    if (!subscription.key().mayFailOver()) {
      giveUp.run();
      return;
    }
    CompletableFuture<Boolean> isAnswered = probe.isAnswered();
    after(demand.timeout(), isAnswered, giveUp);
    AsyncErrors.whenDone(
        isAnswered,
        (answered, _) -> {
          if (!Boolean.TRUE.equals(answered)) {
            giveUp.run();
          }
        });
  }

  /// @throws ApiException if the token no longer permits it
  private <E> Optional<ViewAnswer<View<E>>> lastKnown(Subscription<E> subscription, Demand demand) {
    ViewCopy<E> copy = subscription.lastKnown();
    long nowNanos = context.clock().nanos();
    if (copy == null || !policy.acceptsInOutage(demand, copy.age(nowNanos))) {
      return Optional.empty();
    }
    if (copy.hasExpired(nowNanos)) {
      throw new UnknownTokenException();
    }
    if (demand.level() == Level.CACHED && !subscription.canFollow() && copy.view().isEmpty()) {
      return Optional.empty(); // as in ifRecent
    }
    if (!policy.authorizes(copy.age(nowNanos))) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          Denial.PHRASE
              + ": acl.down_policy forbids this cached response while no server is reachable");
    }
    Invariant.check(demand.level() != Level.LINEARIZABLE, "stale view for a linearizable read");
    outages.served();
    var contact = new ReplicaStatus.Contact(false, copy.age(nowNanos));
    return Optional.of(
        new ViewAnswer<>(corrected(subscription, copy.view()), Source.LAST_KNOWN, contact, true));
  }

  /// Returns the views for the disk. It encodes them one by one.
  ///
  /// @param wanted selects the subjects
  public Stream<SavedView> save(Predicate<Subject<?>> wanted) {
    return oldestFirst().stream()
        .filter(subscription -> wanted.test(subscription.key().subject()))
        .flatMap(subscription -> {
          ViewCopy<?> copy = subscription.lastKnown();
          long nowNanos = context.clock().nanos();
          return copy == null || copy.hasExpired(nowNanos)
              ? Stream.empty()
              : ViewEncoding.saved(
                  context.cluster(),
                  subscription.key(),
                  tokens.accessor(subscription.key().tokenHash()),
                  copy.asReply(nowNanos))
                  .stream();
        });
  }

  /// Adds a view from before a restart as a stale one, unless the agent has it already.
  ///
  /// @param elapsed the time since it was saved
  /// @return false if its operation is not declared yet
  /// @throws RpcException if it is malformed
  public boolean restore(SavedView saved, Duration elapsed, Predicate<Subject<?>> wanted) {
    Optional<Reply<View<?>>> reply = ViewEncoding.restored(context.cluster(), saved);
    reply
        .filter(it -> wanted.test(it.value().subject()))
        .ifPresent(it -> {
          var key = new Key(it.value().subject(), saved.datacenter(), saved.tokenHash());
          context.cluster().timelines().remember(key.datacenter(), it.provenance());
          var subscription = new Subscription<>(key, this);
          subscription.restore(it, context.clock().nanos() - elapsed.toNanos());
          Provenance from = it.provenance();
          context
              .cluster()
              .positions()
              .add(
                  ReplyHeader.of(key.datacenter(), from.cluster(), from.stateIndex(), true), false);
          if (subscriptions.putIfAbsent(key, subscription) == null) {
            tokens.remember(key.tokenHash(), saved.accessor());
            changed(subscription);
            invalidation
                .ofKnownState(key.datacenter())
                .ifPresent(test -> subscription.invalidate(test, false));
          }
        });
    return reply.isPresent();
  }

  /// The number of views.
  public int size() {
    return subscriptions.size();
  }

  /// The approximate memory of all views.
  public long bytes() {
    return subscriptions.values().stream().mapToLong(Subscription::bytes).sum();
  }

  @Override
  public void close() {
    closed = true;
    expiry.close();
    probe.close();
    tokens.close();
    subscriptions.values().forEach(Subscription::close);
  }
}
