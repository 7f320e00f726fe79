package org.consulkv.node.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.node.view.Demand.Level;
import org.consulkv.node.view.ViewAnswer.Source;
import org.consulkv.node.view.ViewCalls.SavedView;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.security.acl.AclResolver;

/// The views of a client agent: one for each subject and token that its callers use.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked.
public final class Views implements AutoCloseable {
  /// Anybody can ask for names that do not exist, so empty views must not displace the others.
  private static final int EMPTY_SHARE = 8;

  private static final int MAX_EMPTY = 1024;
  private static final int MAX_TOKEN_HASHES = 256;
  private static final int MAX_NAME_BYTES = RpcMethods.SHORT_REQUEST_BYTES / 2;

  private final ViewContext context;
  private final Supplier<LastKnownPolicy> policy;
  private final Map<Key, Subscription<?>> subscriptions = new ConcurrentHashMap<>();
  private final BoundedCache<Key, Key> filled;
  private final BoundedCache<Key, Key> empty;
  private final BoundedCache<String, Bytes> tokenHashes =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_TOKEN_HASHES);
  private volatile Overlay overlay = Overlay.NONE;
  private volatile boolean closed;
  private final AtomicLong changes = new AtomicLong();
  private volatile long timeline;

  private record Key(Subject<?> subject, Bytes tokenHash) {}

  /// Corrects last known views, and those of servers without a leader, by what this agent knows
  /// better.
  public interface Overlay {
    Overlay NONE =
        new Overlay() {
          @Override
          public <E> View<E> apply(View<E> view) {
            return view;
          }
        };

    /// Called for each answer, on any thread. Returns the same object as long as nothing changes.
    <E> View<E> apply(View<E> view);

    /// Reports that a caller gets a last known view.
    default void served() {}
  }

  public Views(ViewContext context, Supplier<LastKnownPolicy> policy) {
    this.context = context;
    this.policy = policy;
    LongSupplier bytes = context.limits().bytes();
    filled =
        new BoundedCache<>(
            () -> bytes.getAsLong() - bytes.getAsLong() / EMPTY_SHARE, context.limits().entries());
    empty = new BoundedCache<>(() -> bytes.getAsLong() / EMPTY_SHARE, MAX_EMPTY);
  }

  public void correctLastKnownBy(Overlay corrections) {
    overlay = corrections;
  }

  ViewContext context() {
    return context;
  }

  /// Returns a view that is as recent as the reader demands; at once if the agent has one.
  ///
  /// @param token the secret; empty for none
  /// @return fails with a [NoViewException] if the request must be forwarded, or with an
  ///   [ApiException] if the token has expired or `acl.down_policy` denies it
  public <E> CompletableFuture<ViewAnswer<View<E>>> get(
      Subject<E> subject, String token, Demand demand) {
    return AsyncErrors.attempt(() -> get(subscription(subject, token), demand));
  }

  /// @throws NoViewException if there can be none
  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  <E> Subscription<E> subscription(Subject<E> subject, String token) {
    if (closed) {
      throw NoViewException.refused("this agent is stopping");
    }
    if (token.length() > AclResolver.MAX_SECRET_LENGTH
        || ViewEncoding.name(subject).name().length() > MAX_NAME_BYTES) {
      throw NoViewException.refused("the token or the name is too long for a call");
    }
    var key = new Key(subject, hash(token));
    var known = (Subscription<E>) subscriptions.get(key);
    if (known == null) {
      known = (Subscription<E>) subscriptions.computeIfAbsent(key, _ -> open(key, subject));
      count(key, known);
    } else if (filled.get(key) == null) {
      var _ = empty.get(key);
    }
    known.use(token);
    return known;
  }

  private Bytes hash(String token) {
    Bytes known = tokenHashes.get(token);
    return known != null
        ? known
        : tokenHashes.computeIfAbsent(
            token, 0, _ -> Bytes.owning(Sha256.of(token.getBytes(UTF_8))));
  }

  private <E> Subscription<E> open(Key key, Subject<E> subject) {
    return new Subscription<>(
        subject,
        context,
        resized -> {
          changed(resized);
          count(key, resized);
        },
        index -> closeAllOf(key.tokenHash, index));
  }

  /// Ends the views of a deleted token, also those without a subscription. A view from a later
  /// state stays, because the token may be newer than the server's state.
  private void closeAllOf(Bytes tokenHash, long unknownAtIndex) {
    subscriptions.forEach((key, subscription) -> {
      ViewCopy<?> copy = key.tokenHash.equals(tokenHash) ? subscription.state().copy() : null;
      if (copy != null && copy.stateIndex() <= unknownAtIndex) {
        subscription.close();
      }
    });
  }

  private void changed(Subscription<?> subscription) {
    changes.incrementAndGet();
    ViewCopy<?> copy = subscription.state().copy();
    if (copy != null) {
      timeline = copy.view().position().timeline();
    }
  }

  /// A number that grows whenever a view changes or ends.
  public long changes() {
    return changes.get();
  }

  /// The timeline of the view that was changed or restored last; 0 if there was none. What belongs
  /// to another one is not a last known answer.
  public long timeline() {
    return timeline;
  }

  private boolean isOfTimeline(ViewCopy<?> copy) {
    return copy.view().position().timeline() == timeline;
  }

  /// Counts a view with its present size, and closes those for which there is no room.
  private void count(Key key, Subscription<?> subscription) {
    List<Subscription<?>> evicted = new ArrayList<>();
    synchronized (this) {
      if (!subscription.equals(subscriptions.get(key))) {
        return;
      }
      boolean isEmpty = Subscription.isEmpty(subscription.state());
      BoundedCache<Key, Key> cache = isEmpty ? empty : filled;
      (isEmpty ? filled : empty).remove(key);
      long bytes = subscription.bytes();
      if (subscription.isClosed()) {
        cache.remove(key);
        subscriptions.remove(key);
      } else {
        cache.put(key, key, bytes).forEach(other -> evicted.add(subscriptions.remove(other)));
      }
    }
    evicted.forEach(Subscription::close);
  }

  <E> CompletableFuture<ViewAnswer<View<E>>> get(Subscription<E> subscription, Demand demand) {
    Subscription.State<E> state = subscription.state();
    ViewCopy<E> copy = state.copy();
    boolean wasKnown = copy != null;
    // Names that do not exist would cost the servers more as subscriptions than as questions.
    if (demand.follows() && (demand.level() != Level.FOLLOWED || !Subscription.isEmpty(state))) {
      subscription.keepFollowing();
    }
    if (copy != null && isUpToDate(state, demand)) {
      return CompletableFuture.completedFuture(
          new ViewAnswer<>(copy.view(), Source.SERVER, ViewAnswer.IN_CONTACT, true));
    }
    if (!context.servers().areInReach()) {
      subscription.follow(); // finds out when they are back
      Optional<ViewAnswer<View<E>>> last = lastKnown(subscription, demand);
      if (last.isPresent()) {
        return CompletableFuture.completedFuture(last.get());
      }
      if (demand.level() == Level.LINEARIZABLE) { // its forwarded request tries the servers
        return CompletableFuture.failedFuture(NoViewException.outage("no server is in reach"));
      }
    }
    if (subscription.isRefused()) {
      return CompletableFuture.failedFuture(NoViewException.refused("a server has refused it"));
    }
    return within(demand.timeout(), updated(subscription, demand, wasKnown))
        .exceptionally(failure -> {
          if (AsyncErrors.cause(failure) instanceof NoViewException missing && missing.isOutage()) {
            return lastKnown(subscription, demand).orElseThrow(() -> missing);
          }
          throw new CompletionException(AsyncErrors.cause(failure));
        });
  }

  /// Whether a reader may wait on a view whose subscription is lost.
  boolean outlastsServers(Demand demand) {
    return policy.get().accepts(demand, Duration.ZERO);
  }

  boolean isLive(Subscription.State<?> state) {
    ViewCopy<?> copy = state.copy();
    return state.isLive() && copy != null && !copy.hasExpired(context.clock().nanos());
  }

  private boolean isUpToDate(Subscription.State<?> state, Demand demand) {
    return (demand.level() == Level.FOLLOWED || demand.level() == Level.CACHED)
        && isLive(state)
        && state.writes() == context.servers().writes()
        && demand.maxStale().compareTo(Subscription.DETECTION) >= 0;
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
          if (demand.follows() && !copy.view().rows().isEmpty()) {
            subscription.follow();
          }
          Duration age = copy.contact().last();
          if (!byLeader && age.compareTo(demand.maxStale()) > 0) {
            var strict = new Demand(Level.LINEARIZABLE, age, demand.follows(), demand.timeout());
            return updated(subscription, strict, wasKnown);
          }
          // Without a leader, the results of this agent's checks do not reach the catalog.
          boolean isFrozen = !byLeader && age.compareTo(ViewRpcHandler.MAX_LEADERLESS) > 0;
          return CompletableFuture.completedFuture(
              new ViewAnswer<>(
                  isFrozen ? overlay.apply(copy.view()) : copy.view(),
                  byLeader ? Source.LEADER : Source.SERVER,
                  copy.contact(),
                  wasKnown));
        });
  }

  private <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> answer) {
    if (!answer.isDone()) {
      Timers.Scheduled timeout =
          context
              .timers()
              .after(
                  limit,
                  () -> answer.completeExceptionally(NoViewException.outage("no answer in time")));
      AsyncErrors.whenDone(answer, (_, _) -> timeout.cancel());
    }
    return answer;
  }

  /// @throws ApiException if the token no longer permits it
  private <E> Optional<ViewAnswer<View<E>>> lastKnown(Subscription<E> subscription, Demand demand) {
    ViewCopy<E> copy = subscription.copy();
    long nowNanos = context.clock().nanos();
    LastKnownPolicy limits = policy.get();
    if (copy == null || !isOfTimeline(copy) || !limits.accepts(demand, copy.age(nowNanos))) {
      return Optional.empty();
    }
    if (copy.hasExpired(nowNanos)) {
      throw new UnknownTokenException();
    }
    if (!limits.authorizes(copy.age(nowNanos))) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          Denial.PHRASE + ": acl.down_policy forbids this cached response while no server answers");
    }
    overlay.served();
    var contact = new ReplicaStatus.Contact(false, copy.age(nowNanos));
    return Optional.of(
        new ViewAnswer<>(overlay.apply(copy.view()), Source.LAST_KNOWN, contact, true));
  }

  /// Returns the views for the disk. It encodes all their rows.
  ///
  /// @param wanted selects the subjects
  public List<SavedView> save(Predicate<Subject<?>> wanted) {
    long nowNanos = context.clock().nanos();
    List<SavedView> saved = new ArrayList<>();
    subscriptions.forEach((key, subscription) -> {
      ViewCopy<?> copy = subscription.copy();
      if (copy != null
          && isOfTimeline(copy)
          && !copy.hasExpired(nowNanos)
          && wanted.test(key.subject)) {
        copy.saved(key.tokenHash, nowNanos).ifPresent(saved::add);
      }
    });
    return saved;
  }

  /// @throws RpcException if it is malformed
  public static Subject<?> subjectOf(SavedView saved) {
    return ViewEncoding.subject(saved.subject());
  }

  /// Adds a view from before a restart as a last known one, unless the agent has it already.
  ///
  /// @param elapsed the time since it was saved
  /// @throws RpcException if it is malformed
  public void restore(SavedView saved, Duration elapsed) {
    restore(ViewEncoding.subject(saved.subject()), saved, elapsed);
  }

  private <E> void restore(Subject<E> subject, SavedView saved, Duration elapsed) {
    var key = new Key(subject, saved.tokenHash());
    Subscription<E> subscription = open(key, subject);
    subscription.restore(
        ViewCopy.restored(subject, saved, context.clock().nanos() - elapsed.toNanos()));
    if (subscriptions.putIfAbsent(key, subscription) == null) {
      changed(subscription);
      count(key, subscription);
    }
  }

  /// The number of views.
  public int size() {
    return subscriptions.size();
  }

  /// The approximate memory of all views.
  public long bytes() {
    return filled.usedBytes() + empty.usedBytes();
  }

  @Override
  public void close() {
    closed = true;
    subscriptions.values().forEach(Subscription::close);
  }
}
