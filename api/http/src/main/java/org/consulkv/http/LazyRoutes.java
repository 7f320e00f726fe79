package org.consulkv.http;

import java.util.function.Supplier;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.jspecify.annotations.Nullable;

/// Starts with a few routes, and builds the whole table at the first request for another path. Its
/// several hundred classes then do not delay the start (ADR 0261).
///
/// Threading: thread-safe. The table is built under this object's lock, and read without it.
final class LazyRoutes {
  private final Routes initial;
  private final Supplier<Routes> builder;
  private volatile @Nullable Routes complete;

  /// @param initial must treat each path that it matches as the whole table does
  /// @param builder builds the whole table on an event loop, so it must not wait for anything
  LazyRoutes(Routes initial, Supplier<Routes> builder) {
    this.initial = initial;
    this.builder = builder;
  }

  @Nullable Route find(String path) {
    Route route = complete == null ? initial.find(path) : null;
    return route != null ? route : complete().find(path);
  }

  /// Whether [#find] builds the table for this path, or waits for that.
  boolean blocksFor(String path) {
    return complete == null && initial.find(path) == null;
  }

  /// Returns the whole table.
  Routes complete() {
    Routes routes = complete;
    return routes != null ? routes : build();
  }

  private synchronized Routes build() {
    Routes routes = complete;
    if (routes == null) {
      routes = builder.get();
      complete = routes;
    }
    return routes;
  }
}
