package org.consulkv.cache.view;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.ports.Invariant;

/// Bounds the memory of all views. Each view counts for one share, and views are evicted from the
/// share that has the most, so that no caller displaces the views of a more modest one:
///
/// - Empty views have one share, of at most an eighth. Any caller can ask for names that do not
///   exist.
/// - DNS has one for services and one for other names, of which a client can invent many. The first
///   quarter of the memory does not count for either.
/// - Each token has one for its other views.
///
/// Within a share, the views that were not read for the longest time go first.
///
/// Threading: thread-safe; changes are guarded by its own lock.
final class ViewMemory {
  /// A view counts as at least this part of the memory. That bounds the number of views, and so of
  /// the queries that wait on a server.
  private static final int MAX_VIEWS = 8192;

  private final LongSupplier limitBytes;
  private final Map<Object, BoundedCache<Subscription<?>, Subscription<?>>> shares =
      new HashMap<>();
  private final Map<Subscription<?>, Object> owners = new HashMap<>();
  private long usedBytes;

  private enum Reserved {
    EMPTY,
    DNS_SERVICES,
    DNS_NAMES
  }

  ViewMemory(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Counts a view with its present size, or no longer if it is closed.
  ///
  /// @return the views that must be closed to make room
  synchronized List<Subscription<?>> count(Subscription<?> view) {
    remove(view);
    if (view.isClosed()) {
      return List.of();
    }
    long limit = limitBytes.getAsLong();
    long bytes = Math.max(view.bytes(), limit / MAX_VIEWS);
    Object owner = ownerOf(view);
    var share = shares.computeIfAbsent(owner, _ -> new BoundedCache<>(() -> Long.MAX_VALUE));
    var _ = share.put(view, view, bytes);
    view.countIn(share);
    owners.put(view, owner);
    usedBytes += bytes;
    List<Subscription<?>> evicted = new ArrayList<>();
    while (usedBy(Reserved.EMPTY) > limit / 8) {
      evictFrom(Reserved.EMPTY, evicted);
    }
    while (usedBytes > limit) {
      evictFrom(
          Collections.max(
              shares.keySet(),
              Comparator.comparingLong(it ->
                  usedBy(it) - (it instanceof Reserved && it != Reserved.EMPTY ? limit / 4 : 0))),
          evicted);
    }
    return Collections.unmodifiableList(evicted);
  }

  private static Object ownerOf(Subscription<?> view) {
    if (view.state().isEmpty()) {
      return Reserved.EMPTY;
    }
    Reserved dns = view.canFollow() ? Reserved.DNS_SERVICES : Reserved.DNS_NAMES;
    return view.isForDns() ? dns : view.key().tokenHash();
  }

  private long usedBy(Object owner) {
    var share = shares.get(owner);
    return share == null ? 0 : share.usedBytes();
  }

  private void evictFrom(Object owner, List<Subscription<?>> evicted) {
    Subscription<?> oldest = Objects.requireNonNull(shares.get(owner)).nextToEvict();
    remove(oldest);
    evicted.add(oldest);
  }

  private void remove(Subscription<?> view) {
    Object owner = owners.remove(view);
    if (owner != null) {
      var share = Objects.requireNonNull(shares.get(owner));
      usedBytes -= share.usedBytes();
      share.remove(view);
      usedBytes += share.usedBytes();
      if (share.size() == 0) {
        shares.remove(owner);
      }
      Invariant.check(
          usedBytes >= 0
              && owners.isEmpty() == shares.isEmpty()
              && (usedBytes == 0) == owners.isEmpty(),
          "%d views in %d shares count as %d bytes",
          owners.size(),
          shares.size(),
          usedBytes);
    }
  }
}
