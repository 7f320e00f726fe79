package org.consulkv.http.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.http.schema.ApiType;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// All routes of the API. A path that ends with a slash matches everything below it; the longest
/// match wins.
///
/// Threading: built by one thread, then immutable.
public final class Routes {
  private final Map<String, Route> exact = new HashMap<>();
  private final List<Route> prefixes = new ArrayList<>();
  private final List<Suffixed> suffixed = new ArrayList<>();

  private final Map<ApiType, JsonMapping<?>> objects = new HashMap<>();

  /// The route of most requests; looked up first.
  private @Nullable Route preferred;

  private record Suffixed(String prefix, String suffix, Route route) {
    boolean fits(String path) {
      return path.length() > prefix.length() + suffix.length()
          && path.endsWith(suffix)
          && path.startsWith(prefix);
    }
  }

  /// Returns the route of a path and adds it if it is missing.
  ///
  /// @param template a path, or a prefix and the variable that follows it: `/v1/kv/{key}`
  public Route at(String template) {
    Route route = new Route(template);
    String path = route.path();
    if (!path.endsWith("/")) {
      return exact.computeIfAbsent(path, _ -> route);
    }
    for (Route known : prefixes) {
      if (known.path().equals(path)) {
        return known;
      }
    }
    prefixes.add(route);
    prefixes.sort((a, b) -> Integer.compare(b.path().length(), a.path().length()));
    return route;
  }

  /// Adds a route for one path element between a prefix and a suffix: `/v1/query/{id}`, `/execute`.
  public Route between(String template, String suffix) {
    Route route = new Route(template + suffix);
    suffixed.add(new Suffixed(route.path(), suffix, route));
    return route;
  }

  /// Adds a route that is looked up before all others. No other route may begin with its path.
  public Route preferred(String template) {
    Route route = at(template);
    preferred = route;
    return route;
  }

  /// Removes and returns the routes whose paths start with one of these texts.
  public List<Route> removeBelow(List<String> starts) {
    List<Route> removed =
        all().filter(it -> starts.stream().anyMatch(it.path()::startsWith)).toList();
    exact.values().removeAll(removed);
    prefixes.removeAll(removed);
    suffixed.removeIf(it -> removed.contains(it.route()));
    return removed;
  }

  /// Defines an object of an extension for the OpenAPI document.
  public void define(ApiType type, JsonMapping<?> mapping) {
    objects.put(type, mapping);
  }

  /// Returns null for a type that no extension has [defined][#define].
  public @Nullable JsonMapping<?> definition(ApiType type) {
    return objects.get(type);
  }

  public void measure(Metrics metrics, String node) {
    all().forEach(route -> route.measure(metrics, node));
  }

  public Stream<Route> all() {
    return Stream.of(
            exact.values().stream(), prefixes.stream(), suffixed.stream().map(Suffixed::route))
        .flatMap(routes -> routes);
  }

  public @Nullable Route find(String path) {
    if (preferred != null && path.startsWith(preferred.path())) {
      return preferred;
    }
    Route route = exact.get(path);
    if (route != null) {
      return route;
    }
    for (int i = 0; i < suffixed.size(); i++) {
      if (suffixed.get(i).fits(path)) {
        return suffixed.get(i).route();
      }
    }
    for (int i = 0; i < prefixes.size(); i++) {
      if (path.startsWith(prefixes.get(i).path())) {
        return prefixes.get(i);
      }
    }
    return null;
  }

  /// Whether the path is a route if a slash is appended.
  public boolean lacksSlash(String path) {
    return !path.endsWith("/") && hasPrefix(path + "/");
  }

  private boolean hasPrefix(String path) {
    return prefixes.stream().anyMatch(route -> route.path().equals(path));
  }
}
