package org.consulkv.http.openapi;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ensures that no query parameter is silently without effect. A parameter has an effect where the
/// OpenAPI document lists it. One that selects an excluded feature is refused, and any other is
/// reported, because clients send the same options to all endpoints.
///
/// Threading: thread-safe. The tables are immutable.
public final class QueryParameters {
  private static final Logger LOG = LoggerFactory.getLogger("agent.http");

  /// The parameters of excluded features, each with its feature.
  private static final Map<String, String> EXCLUDED =
      Map.of(
          "ap", "admin partitions",
          "namespace", "namespaces",
          "peer", "cluster peering",
          "sameness-group", "sameness groups",
          "merge-central-config", "the configuration of proxies");

  /// Client libraries add these to every request, so they are not worth a line in the log.
  private static final Set<String> ROUTINE =
      Set.of("dc", "stale", "max_stale", "consistent", "leader", "cached", "index", "wait");

  /// Only such names are repeated in a header.
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.-]{1,40}");

  private static final int MAX_REPORTED = 16;

  /// @param needs of each list, one parameter must be present too
  /// @param excludedBy none of these parameters may be present
  private record Parameter(List<List<String>> needs, List<String> excludedBy) {
    static Parameter of(TableRow row) {
      return new Parameter(
          row.marked('&').stream().map(names -> List.of(names.split("\\|", -1))).toList(),
          row.marked('!'));
    }

    boolean appliesTo(QueryString query) {
      for (List<String> names : needs) {
        if (!hasAny(query, names)) {
          return false;
        }
      }
      return !hasAny(query, excludedBy);
    }

    private static boolean hasAny(QueryString query, List<String> names) {
      for (String name : names) {
        if (query.has(name)) {
          return true;
        }
      }
      return false;
    }
  }

  /// @param suffix the end of the path, after its last variable
  private record Operation(String method, String suffix, Map<String, Parameter> parameters) {}

  /// By the path of their route, longest suffix first.
  private final Map<String, List<Operation>> operations = new HashMap<>();

  private final Set<String> known;

  /// Bounded by the number of routes times the number of known parameters.
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  public QueryParameters() {
    Map<String, TableRow> meanings = TableRow.readByName("parameters.txt");
    known = meanings.keySet().stream().map(QueryParameters::name).collect(Collectors.toSet());
    for (TableRow row : TableRow.read("operations.txt")) {
      Map<String, Parameter> parameters = new HashMap<>();
      for (String marked : row.marked('?')) {
        String reference = marked.replace("!", "");
        TableRow meaning = Objects.requireNonNull(meanings.get(reference), reference);
        parameters.put(name(reference), Parameter.of(meaning));
      }
      String path = "/v1/" + row.words().get(1);
      int variable = path.indexOf('{');
      String suffix = variable < 0 ? "" : path.substring(path.lastIndexOf('}') + 1);
      operations
          .computeIfAbsent(
              variable < 0 ? path : path.substring(0, variable), _ -> new ArrayList<>())
          .add(new Operation(row.words().getFirst(), suffix, parameters));
    }
    operations
        .values()
        .forEach(all -> all.sort(Comparator.comparingInt(it -> -it.suffix.length())));
  }

  /// The name of the parameter in a reference such as `cas.sync`.
  static String name(String reference) {
    int dot = reference.indexOf('.');
    return dot < 0 ? reference : reference.substring(0, dot);
  }

  /// The parameters that follow from the properties of a route, in the order of the document.
  static final List<String> COMMON =
      List.of(
          "dc",
          "hash",
          "index",
          "wait",
          "stale",
          "max_stale",
          "consistent",
          "leader",
          "cached",
          "pretty");

  /// Whether a parameter is one of [#COMMON], and has an effect on this method.
  static boolean isCommon(String name, Route route, Route.Method method) {
    boolean reads = method.name().equals("GET");
    boolean blocks = reads && route.has(Route.Trait.BLOCKING);
    return switch (name) {
      case "dc" -> method.scope() != Route.Scope.AGENT;
      case "hash" -> blocks && route.has(Route.Trait.BLOCKS_ON_HASH);
      case "index" -> blocks && !route.has(Route.Trait.BLOCKS_ON_HASH);
      case "wait" -> blocks;
      case "stale", "max_stale", "consistent" -> blocks && method.scope() == Route.Scope.SERVER;
      case "leader" -> route.has(Route.Trait.REPORTS_CONSISTENCY);
      case "cached" -> route.has(Route.Trait.CACHED) || route.has(Route.Trait.CACHED_AND_REFRESHED);
      case "pretty" -> true;
      default -> false;
    };
  }

  /// Notes the parameters without effect in the call, for the header of its response.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if one selects an excluded feature
  public void check(ApiRequest request) {
    Route route = request.route();
    Route.Method method = Objects.requireNonNull(route.method(request.methodName()));
    request
        .query()
        .forEach((sent, value) -> {
          String name = sent.equals("datacenter") ? "dc" : sent;
          if (!isCommon(name, route, method) && !name.equals("token") && !isOwn(name, request)) {
            refuseExcluded(name, value);
            report(name, request);
          }
        });
  }

  /// Warns about the body of a GET, which usually holds parameters that were meant for the query.
  public void reportBody(ApiRequest request) {
    String endpoint = request.methodName() + " " + request.route().path();
    if (request.origin().isEmpty() && logged.add(endpoint)) {
      LOG.atWarn()
          .addKeyValue("endpoint", endpoint)
          .addKeyValue("address", request.clientIp())
          .log("request body has no effect: parameters belong in the query");
    }
  }

  private boolean isOwn(String name, ApiRequest request) {
    for (Operation operation : operations.getOrDefault(request.route().path(), List.of())) {
      if (operation.method.equals(request.methodName())
          && request.path().endsWith(operation.suffix)) {
        Parameter parameter = operation.parameters.get(name);
        if (parameter != null) {
          return parameter.appliesTo(request.query());
        }
      }
    }
    return false;
  }

  /// An empty name and `default` select what exists here. `ap` and `namespace` are other spellings
  /// of `partition` and `ns`, which admission has checked.
  private static void refuseExcluded(String name, String value) {
    String feature = EXCLUDED.get(name);
    boolean isScope = name.equals("ap") || name.equals("namespace");
    boolean isLocal =
        value.isEmpty() ? !name.equals("merge-central-config") : isScope && value.equals("default");
    if (feature != null && !isLocal) {
      throw ApiRequest.badRequest(
          "Bad request: Invalid query parameter: \"" + name + "\" - consul-kv excludes " + feature);
    }
  }

  private void report(String name, ApiRequest request) {
    if (request.origin().isPresent() || !PLAIN_NAME.matcher(name).matches()) {
      return;
    }
    List<String> ignored = request.ignoredParameters();
    if (ignored.size() < MAX_REPORTED && !ignored.contains(name)) {
      request.ignoreParameter(name);
    }
    if (known.contains(name) && !ROUTINE.contains(name)) {
      String endpoint = request.methodName() + " " + request.route().path();
      if (logged.add(endpoint + "?" + name)) {
        LOG.atWarn()
            .addKeyValue("parameter", name)
            .addKeyValue("endpoint", endpoint)
            .addKeyValue("address", request.clientIp())
            .log("query parameter has no effect on this request");
      }
    }
  }
}
