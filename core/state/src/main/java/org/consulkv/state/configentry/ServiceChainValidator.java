package org.consulkv.state.configentry;

import static org.consulkv.state.configentry.ConfigEntry.SERVICE_RESOLVER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_ROUTER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_SPLITTER;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.configentry.ConfigOutcome.Conflict;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.jspecify.annotations.Nullable;

/// Checks the discovery chains of services: routers, splitters and redirects must lead to services
/// and subsets that exist, without loops, and with the same protocol; routers and splitters require
/// a protocol that is based on HTTP.
record ServiceChainValidator(ConfigLookup entries) {
  private static final Set<String> HTTP = Set.of("http", "http2", "grpc");

  /// Returns the error in any service's chain; empty if there is none.
  ///
  /// @param first the service that is checked first, so that an error is reported for it if
  ///   possible
  Optional<Conflict> validate(String first) {
    Set<String> services = new LinkedHashSet<>();
    services.add(first);
    for (String kind : List.of(SERVICE_ROUTER, SERVICE_SPLITTER, SERVICE_RESOLVER)) {
      entries.all(kind).forEach(entry -> services.add(entry.name()));
    }
    for (String service : services) {
      Optional<Conflict> error =
          protocolError(service)
              .or(() -> splitError(service))
              .or(() -> redirectError(service))
              .or(() -> subsetError(service));
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private Optional<Conflict> protocolError(String service) {
    String protocol = entries.protocol(service);
    var reached = new VisitQueue();
    reached.add(service);
    boolean needsHttp = false;
    Fields router = entries.data(SERVICE_ROUTER, service);
    if (router != null) {
      needsHttp = true;
      router
          .objects("Routes")
          .forEach(route -> reached.add(route.object("Destination").text("Service")));
    }
    for (String next = reached.next(); next != null; next = reached.next()) {
      if (!entries.protocol(next).equals(protocol)) {
        return conflict(
            List.of(service, next),
            "discovery chain \"%s\" uses inconsistent protocols; service \"%s\" has \"%s\" which is"
                + " not \"%s\"",
            service,
            next,
            entries.protocol(next),
            protocol);
      }
      Fields splitter = entries.data(SERVICE_SPLITTER, next);
      if (splitter != null) {
        needsHttp = true;
        splitter.objects("Splits").forEach(split -> reached.add(split.text("Service")));
      }
      Fields resolver = entries.data(SERVICE_RESOLVER, next);
      if (resolver != null) {
        reached.add(resolver.object("Redirect").text("Service"));
      }
    }
    return needsHttp && !HTTP.contains(protocol)
        ? conflict(
            List.of(service),
            "discovery chain \"%s\" uses a protocol \"%s\" that does not permit advanced routing or"
                + " splitting behavior",
            service,
            protocol)
        : Optional.empty();
  }

  @FormatMethod
  private static Optional<Conflict> conflict(List<String> named, String format, Object... values) {
    return Optional.of(new Conflict(String.format(Locale.ROOT, format, values), named));
  }

  /// The services to visit, each once.
  private static final class VisitQueue {
    private final Set<String> known = new TreeSet<>(FoldedName.ORDER);
    private final Queue<String> open = new ArrayDeque<>();

    void add(String service) {
      if (!service.isEmpty() && known.add(service)) {
        open.add(service);
      }
    }

    @Nullable String next() {
      return open.poll();
    }
  }

  /// A split to another service without a subset is split again by that service's splitter. No such
  /// chain may lead back to its start.
  private Optional<Conflict> splitError(String service) {
    Map<String, String> cameFrom = new TreeMap<>(FoldedName.ORDER);
    Queue<String> open = new ArrayDeque<>(List.of(service));
    for (String at = open.poll(); at != null; at = open.poll()) {
      Fields splitter = entries.data(SERVICE_SPLITTER, at);
      for (Fields split : splitter == null ? List.<Fields>of() : splitter.objects("Splits")) {
        String next = split.text("Service");
        if (next.isEmpty() || FoldedName.same(next, at) || split.has("ServiceSubset")) {
          continue;
        }
        if (FoldedName.same(next, service)) {
          List<String> loop = path(cameFrom, service, at);
          return conflict(loop, "detected circular reference: [%s]", String.join(" -> ", loop));
        }
        if (cameFrom.putIfAbsent(next, at) == null) {
          open.add(next);
        }
      }
    }
    return Optional.empty();
  }

  private static List<String> path(Map<String, String> cameFrom, String first, String last) {
    Deque<String> path = new ArrayDeque<>(List.of(first));
    for (String at = last; !at.equals(first); at = Objects.requireNonNull(cameFrom.get(at))) {
      path.addFirst(at);
    }
    path.addFirst(first);
    return List.copyOf(path);
  }

  private record Target(String service, String subset, String datacenter)
      implements Comparable<Target> {
    @Override
    public int compareTo(Target other) {
      return OrderedKey.compare(this, other);
    }
  }

  private Optional<Conflict> redirectError(String service) {
    Set<Target> path = new LinkedHashSet<>();
    Target target = new Target(service, "", "");
    while (path.add(target)) {
      Fields resolver = entries.data(SERVICE_RESOLVER, target.service());
      Fields redirect = resolver == null ? Fields.NONE : resolver.object("Redirect");
      if (redirect.fields().isEmpty()) {
        return Optional.empty();
      }
      String next =
          redirect.text("Service").isEmpty()
                  || FoldedName.same(redirect.text("Service"), target.service())
              ? target.service()
              : redirect.text("Service");
      String datacenter = redirect.text("Datacenter");
      Target redirected =
          new Target(
              next,
              redirect.text("ServiceSubset"),
              datacenter.isEmpty() ? target.datacenter() : datacenter);
      if (redirected.equals(target)) {
        return Optional.empty();
      }
      target = redirected;
    }
    List<String> loop =
        Stream.concat(path.stream(), Stream.of(target)).map(Target::service).toList();
    return conflict(loop, "detected circular resolver redirect: [%s]", String.join(" -> ", loop));
  }

  /// An entry that refers to a subset of a service needs a resolver that defines it.
  private Optional<Conflict> subsetError(String service) {
    List<Fields> references = new ArrayList<>();
    Fields router = entries.data(SERVICE_ROUTER, service);
    if (router != null) {
      router.objects("Routes").forEach(route -> references.add(route.object("Destination")));
    }
    Fields splitter = entries.data(SERVICE_SPLITTER, service);
    if (splitter != null) {
      references.addAll(splitter.objects("Splits"));
    }
    Fields resolver = entries.data(SERVICE_RESOLVER, service);
    if (resolver != null) {
      references.add(resolver.object("Redirect"));
      references.addAll(ConfigEntry.failoverReferences(resolver));
    }
    for (Fields reference : references) {
      String subset = reference.text("ServiceSubset");
      String target = reference.text("Service").isEmpty() ? service : reference.text("Service");
      Fields of = subset.isEmpty() ? null : entries.data(SERVICE_RESOLVER, target);
      if (!subset.isEmpty() && (of == null || !of.object("Subsets").has(subset))) {
        return conflict(
            List.of(service, target),
            "service \"%s\" does not have a subset named \"%s\"",
            target,
            subset);
      }
    }
    return Optional.empty();
  }
}
