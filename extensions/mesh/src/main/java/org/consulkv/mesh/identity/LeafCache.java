package org.consulkv.mesh.identity;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.mesh.ca.CaClient;
import org.consulkv.mesh.ca.CaSettings;
import org.consulkv.mesh.ca.PublicCertificate;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets, caches and renews the certificates of services, one for each pair of service and token.
/// Private keys exist only in this agent's memory.
///
/// A certificate is renewed after 60 to 90 % of its life, and when the authority has a new signing
/// certificate. Renewals run one at a time at half of the servers' rate limit, but at least one a
/// second. They thus leave a processor for other requests, and signatures for services without a
/// certificate. A request that hits the rate limit keeps its place while it backs off.
///
/// Threading: guarded by its own lock. Returned futures complete under it, so their callbacks must
/// only hand the result to another thread.
public final class LeafCache implements AutoCloseable {
  static final int MAX_ENTRIES = 16_384;

  private static final Logger LOG = LoggerFactory.getLogger("agent.connect");
  private static final int MAX_RUNNING = 4;
  private static final Duration UNUSED_TIMEOUT = Duration.ofDays(3);
  private static final double RENEWAL_SHARE_OF_LIMIT = 0.5;
  private static final Duration MAX_RENEWAL_PAUSE = Duration.ofSeconds(1);
  private static final Duration ROTATION_DELAY = Duration.ofSeconds(1);
  private static final Backoff RATE_LIMITED =
      Backoff.doubling(Duration.ofMillis(50), Duration.ofMillis(6400));
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);
  private static final Duration NOT_YET_VALID_PAUSE = Duration.ofMinutes(5);
  private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

  private final CaClient ca;
  private final Clock clock;
  private final Timers timers;
  private final PeriodicTask rootWatch;
  private final RandomSource random;
  private final Executor worker;
  private final Consumer<CounterMetric> count;
  private final int maxEntries;

  private final BoundedCache<Key, Entry> entries;

  /// Entries without a valid certificate, and those that have waited for half of their
  /// certificate's remaining life.
  private final LinkedHashSet<Entry> queue = new LinkedHashSet<>();

  private final LinkedHashSet<Entry> renewals = new LinkedHashSet<>();
  private Duration renewalPause = Duration.ZERO;
  private @Nullable Entry renewing;
  private boolean pausing;
  private int running;
  private boolean rotating;
  private boolean closed;
  private String signerId = "";
  private long caIndex;

  private record Key(String service, String token) {}

  private record Waiter(CompletableFuture<Leaf> result) {}

  private static final class Entry {
    final Key key;
    final Set<Waiter> waiters = new HashSet<>();
    @Nullable Leaf leaf;
    Timers.@Nullable Scheduled renewal;
    long usedNanos;
    boolean running;
    boolean removed;

    Entry(Key key) {
      this.key = key;
    }
  }

  /// @param worker generates keys and receives certificates
  /// @param count adds one to a counter
  LeafCache(
      CaClient ca,
      Clock clock,
      Timers timers,
      RandomSource random,
      Executor worker,
      Consumer<CounterMetric> count,
      int maxEntries) {
    this.ca = ca;
    this.clock = clock;
    this.timers = timers;
    this.random = random;
    this.worker = worker;
    this.count = count;
    this.maxEntries = maxEntries;
    entries =
        new BoundedCache<>(() -> Long.MAX_VALUE, maxEntries, entry -> !entry.waiters.isEmpty());
    rootWatch =
        WatchLoop.of(
                "root_watch",
                timers,
                Backoff.fixed(RETRY_PAUSE).jittered(random),
                ca::roots,
                this::rootsReceived)
            .on(worker)
            .onFailure((cause, _) -> rootsFailed(cause));
  }

  /// The cached certificate, unless it has expired.
  public synchronized Optional<Leaf> cached(String service, String token) {
    return Optional.ofNullable(entries.touch(new Key(service, token))).flatMap(this::valid);
  }

  /// Returns the cached certificate if it has another index, and otherwise the next one. An index
  /// from before a restart can be greater, because the wall clock can go back. Cancel the future to
  /// stop waiting.
  ///
  /// @throws ApiException if the cache is full of certificates that clients wait for
  public synchronized CompletableFuture<Leaf> get(String service, String token, long index) {
    Entry entry = entry(new Key(service, token));
    entry.usedNanos = clock.nanos();
    Optional<Leaf> leaf = valid(entry);
    if (leaf.isPresent() && leaf.get().index() != index) {
      return CompletableFuture.completedFuture(leaf.get());
    }
    CompletableFuture<Leaf> waiter = new CompletableFuture<>();
    entry.waiters.add(new Waiter(waiter));
    var _ = waiter.whenComplete((_, _) -> stopWaiting(entry, waiter));
    if (leaf.isEmpty() && !entry.running) {
      renewals.remove(entry);
      queue.addFirst(entry);
      startRequests();
    }
    return waiter;
  }

  private synchronized void stopWaiting(Entry entry, CompletableFuture<Leaf> waiter) {
    entry.waiters.remove(new Waiter(waiter));
  }

  private Optional<Leaf> valid(Entry entry) {
    return Optional.ofNullable(entry.leaf).filter(leaf -> leaf.validBefore().isAfter(clock.now()));
  }

  private Entry entry(Key key) {
    if (closed) {
      throw stopping();
    }
    Entry entry = entries.touch(key);
    if (entry == null) {
      entry = new Entry(key);
      entries.put(key, entry, 0).forEach(this::remove);
      if (entries.size() > maxEntries) {
        entries.remove(key);
        throw new ApiException(
            ErrorKind.TOO_MANY_REQUESTS,
            "too many leaf certificates are in use on this agent (limit " + maxEntries + ")");
      }
    }
    return entry;
  }

  private void startRequests() {
    while (running < MAX_RUNNING && !queue.isEmpty()) {
      start(queue.removeFirst());
    }
    if (renewing == null && !pausing && !renewals.isEmpty()) {
      renewing = renewals.removeFirst();
      start(renewing);
    }
  }

  private void start(Entry entry) {
    entry.running = true;
    running++;
    worker.execute(() -> request(entry));
  }

  private void request(Entry entry) {
    try {
      KeyPair keys = Issuer.newKeys();
      send(entry, Bytes.owning(keys.getPublic().getEncoded()), KeyPairs.sec1Pem(keys), 0);
    } catch (GeneralSecurityException | RuntimeException e) {
      failed(entry, e);
    }
  }

  private void send(Entry entry, Bytes publicKey, String privateKey, int attempt) {
    AsyncErrors.whenDone(
        CompletableFuture.completedFuture(entry.key)
            .thenCompose(key -> ca.signLeaf(key.token(), key.service(), publicKey))
            .thenAcceptAsync(signed -> received(entry, signed, privateKey), worker),
        (_, failure) -> {
          if (failure != null
              && !backOff(
                  entry, failure, attempt, () -> send(entry, publicKey, privateKey, attempt + 1))) {
            failed(entry, AsyncErrors.cause(failure));
          }
        });
  }

  /// @return whether the failure was a rate limit, and the retry is scheduled
  private synchronized boolean backOff(
      Entry entry, Throwable failure, int attempt, Runnable retry) {
    if (entry.removed || !is(failure, ErrorKind.TOO_MANY_REQUESTS)) {
      return false;
    }
    countIfRenewal(entry, CounterMetric.LEAF_RENEWAL_RATE_LIMITED);
    timers.after(RATE_LIMITED.jittered(random).pause(attempt + 1), retry);
    return true;
  }

  private void countIfRenewal(Entry entry, CounterMetric result) {
    if (entry.leaf != null) {
      count.accept(result);
    }
  }

  private static boolean is(Throwable failure, ErrorKind kind) {
    return AsyncErrors.cause(failure) instanceof ApiException error && error.kind() == kind;
  }

  private synchronized void received(Entry entry, CaClient.Signed signed, String privateKey) {
    if (!entry.removed) {
      countIfRenewal(entry, CounterMetric.LEAF_RENEWAL_SUCCESS);
      long index =
          Math.max(clock.now().toEpochMilli(), entry.leaf == null ? 1 : entry.leaf.index() + 1);
      Leaf leaf = new Leaf(signed, privateKey, index);
      entry.leaf = leaf;
      boolean rotatedMeanwhile = signed.caIndex() < caIndex && !signed.signerId().equals(signerId);
      renewAfter(entry, rotatedMeanwhile ? random.around(ROTATION_DELAY) : renewalDelay(leaf));
      List.copyOf(entry.waiters).forEach(waiter -> waiter.result().complete(leaf));
      rootWatch.startAfter(Duration.ZERO);
    }
    finish(entry);
  }

  /// A certificate that is not valid yet is replaced soon, because the signer's clock may be wrong.
  private Duration renewalDelay(Leaf leaf) {
    Instant start = clock.now();
    if (start.isBefore(leaf.validAfter())) {
      return random.around(NOT_YET_VALID_PAUSE);
    }
    long leftMillis =
        Math.max(RETRY_PAUSE.toMillis(), Duration.between(start, leaf.validBefore()).toMillis());
    return Duration.ofMillis(leftMillis * 6 / 10 + random.below(leftMillis * 3 / 10));
  }

  /// A valid certificate stays in use while the servers are unavailable.
  private synchronized void failed(Entry entry, Throwable failure) {
    if (!entry.removed) {
      if (entry.leaf != null) {
        count.accept(CounterMetric.LEAF_RENEWAL_FAILED);
        LOG.atWarn()
            .addKeyValue("service", entry.key.service())
            .addKeyValue("expires", entry.leaf.validBefore())
            .addKeyValue("error", failure.getMessage())
            .log("failed to renew a leaf certificate");
      }
      if (valid(entry).isEmpty() || is(failure, ErrorKind.FORBIDDEN)) {
        fail(entry, failure);
      } else {
        renewAfter(entry, random.around(RETRY_PAUSE));
      }
    }
    finish(entry);
  }

  private void finish(Entry entry) {
    entry.running = false;
    running--;
    if (entry.equals(renewing)) {
      renewing = null;
      if (!closed) {
        pausing = true;
        timers.after(renewalPause, this::endPause);
      }
    }
    reportEndOfRotation();
    startRequests();
  }

  private synchronized void endPause() {
    pausing = false;
    startRequests();
  }

  private void renewAfter(Entry entry, Duration delay) {
    schedule(entry, delay, () -> renew(entry));
  }

  private void schedule(Entry entry, Duration delay, Runnable renewal) {
    if (entry.renewal != null) {
      entry.renewal.cancel();
    }
    entry.renewal = timers.after(delay, renewal);
  }

  private synchronized void renew(Entry entry) {
    if (entry.removed || entry.running || queue.contains(entry)) {
      return;
    }
    if (entry.waiters.isEmpty() && clock.nanos() - entry.usedNanos > UNUSED_TIMEOUT.toNanos()) {
      remove(entry);
    } else {
      renewals.add(entry);
      Duration left =
          valid(entry)
              .map(leaf -> Duration.between(clock.now(), leaf.validBefore()))
              .orElse(Duration.ZERO);
      schedule(entry, Durations.divide(left, 2), () -> renewUrgently(entry));
      startRequests();
    }
  }

  private synchronized void renewUrgently(Entry entry) {
    if (renewals.remove(entry)) {
      queue.add(entry);
      startRequests();
    }
  }

  private synchronized WatchLoop.Next rootsReceived(ServiceCa current) {
    signerId = PublicCertificate.of(current.signer().certificate()).id();
    caIndex = current.modifyIndex();
    double perSecond =
        new CaSettings(current.config()).signaturesPerSecond() * RENEWAL_SHARE_OF_LIMIT;
    renewalPause =
        Duration.ofNanos(
            perSecond == 0 ? 0 : Math.min(MAX_RENEWAL_PAUSE.toNanos(), (long) (1e9 / perSecond)));
    timers.after(random.around(ROTATION_DELAY), this::renewRotated);
    if (entries.size() == 0) {
      rootWatch.stop();
    }
    return new WatchLoop.Next(caIndex, WATCH_PAUSE);
  }

  /// Renews the certificates of former signers. The oldest come first, because they expire first.
  private synchronized void renewRotated() {
    List<Entry> rotated =
        entries.values().stream()
            .filter(entry -> hasFormerSigner(entry) && !renewals.contains(entry))
            .sorted(Comparator.comparingLong(entry -> Objects.requireNonNull(entry.leaf).index()))
            .toList();
    if (!rotating && !rotated.isEmpty()) {
      rotating = true;
      LOG.atInfo()
          .addKeyValue("count", rotated.size())
          .log("renewing leaf certificates after a rotation");
    }
    rotated.forEach(this::renew);
    reportEndOfRotation();
  }

  private boolean hasFormerSigner(Entry entry) {
    return entry.leaf != null && !entry.leaf.signed().signerId().equals(signerId);
  }

  private void reportEndOfRotation() {
    if (rotating
        && !closed
        && renewals.isEmpty()
        && entries.values().stream().noneMatch(this::hasFormerSigner)) {
      rotating = false;
      LOG.info("finished renewing leaf certificates after a rotation");
    }
  }

  private synchronized void rootsFailed(Throwable cause) {
    if (entries.size() == 0) {
      rootWatch.stop();
    } else {
      LOG.atWarn()
          .addKeyValue("error", cause.getMessage())
          .log("failed to watch the root certificates, will retry");
    }
  }

  private void fail(Entry entry, Throwable failure) {
    remove(entry);
    List.copyOf(entry.waiters).forEach(waiter -> waiter.result().completeExceptionally(failure));
  }

  private void remove(Entry entry) {
    entry.removed = true;
    entries.remove(entry.key);
    queue.remove(entry);
    renewals.remove(entry);
    if (entry.renewal != null) {
      entry.renewal.cancel();
    }
  }

  /// Removes all certificates. Waiting clients get an error, and a new certificate when they retry.
  public synchronized void clear() {
    rotating = false;
    var cleared = new ApiException(ErrorKind.OVERLOADED, "the leaf certificates were reset");
    entries.values().forEach(entry -> fail(entry, cleared));
  }

  private static ApiException stopping() {
    return new ApiException(ErrorKind.OVERLOADED, "this agent is stopping");
  }

  @Override
  public synchronized void close() {
    closed = true;
    rootWatch.close();
    ApiException stopping = stopping();
    entries.values().forEach(entry -> fail(entry, stopping));
  }
}
