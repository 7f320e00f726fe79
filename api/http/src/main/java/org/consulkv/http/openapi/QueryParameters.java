package org.consulkv.http.openapi;

import static org.consulkv.http.schema.Parameter.CACHED;
import static org.consulkv.http.schema.Parameter.CONSISTENT;
import static org.consulkv.http.schema.Parameter.DC;
import static org.consulkv.http.schema.Parameter.HASH;
import static org.consulkv.http.schema.Parameter.INDEX;
import static org.consulkv.http.schema.Parameter.LEADER;
import static org.consulkv.http.schema.Parameter.MAX_STALE;
import static org.consulkv.http.schema.Parameter.PRETTY;
import static org.consulkv.http.schema.Parameter.STALE;
import static org.consulkv.http.schema.Parameter.WAIT;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.schema.Parameter;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.operation.Placement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ensures that no query parameter is silently without effect. A parameter has an effect where a
/// route declares it. One that selects an excluded feature is refused, and so is one without which
/// a write may do more than its caller meant. Any other is reported, because clients send the same
/// options to all endpoints.
///
/// Threading: thread-safe.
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
  private static final Set<Parameter> ROUTINE =
      EnumSet.of(DC, STALE, MAX_STALE, CONSISTENT, LEADER, CACHED, INDEX, WAIT);

  /// The names that some route takes, except the routine ones.
  private static final Set<String> LOGGED_NAMES =
      Stream.of(Parameter.values())
          .filter(parameter -> !ROUTINE.contains(parameter))
          .map(Parameter::key)
          .collect(Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));

  /// Only such names are repeated in a header.
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.-]{1,40}");

  /// A list of keys uses the separator only with one of these.
  private static final Set<Parameter> SEPARATED =
      EnumSet.of(
          Parameter.KEYS,
          Parameter.LIMIT_KEYS,
          Parameter.CURSOR,
          Parameter.COUNT,
          Parameter.DEPTH,
          Parameter.FILTER_KEYS,
          Parameter.AT,
          Parameter.DETAILS,
          Parameter.PASSING_KEY);

  /// Any write accepts these, besides [#COMMON]. Other code checks the values of the scopes.
  private static final Set<String> SCOPES = Set.of("ns", "partition");

  /// A write does the same without these.
  private static final Set<String> REMARKS = Set.of("note", "reason", "pretty");

  private static final int MAX_REPORTED = 16;

  /// Bounded by the number of routes times the number of known parameters.
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /// The parameters that follow from the properties of a route, in the order of the document.
  static final List<Parameter> COMMON =
      List.of(DC, HASH, INDEX, WAIT, STALE, MAX_STALE, CONSISTENT, LEADER, CACHED, PRETTY);

  /// Whether a parameter is one of [#COMMON], and has an effect on this method.
  static boolean isCommon(Parameter parameter, Route route, Route.Method method) {
    boolean reads = method.name().equals("GET");
    boolean blocks = reads && route.has(Route.Trait.BLOCKING);
    return switch (parameter) {
      case DC -> method.placement() != Placement.AGENT;
      case HASH -> blocks && route.has(Route.Trait.BLOCKS_ON_HASH);
      case INDEX -> blocks && !route.has(Route.Trait.BLOCKS_ON_HASH);
      case WAIT -> blocks;
      case STALE, MAX_STALE, CONSISTENT -> blocks && method.placement() == Placement.HEALTHY_SERVER;
      case LEADER -> route.has(Route.Trait.REPORTS_CONSISTENCY);
      case CACHED -> route.has(Route.Trait.CACHED) || route.has(Route.Trait.CACHED_AND_REFRESHED);
      case PRETTY -> true;
      default -> false;
    };
  }

  /// Notes the parameters without effect in the call, for the header of its response.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if one is refused
  public void check(ApiRequest request) {
    Route route = request.route();
    Route.Method method = Objects.requireNonNull(route.method(request.head().methodName()));
    request
        .query()
        .forEach((sent, value) -> {
          String name = sent.equals("datacenter") ? "dc" : sent;
          if (!name.equals("token") && !hasEffect(name, route, method, request.query())) {
            refuseExcluded(name, value);
            if (!method.name().equals("GET")) {
              refuseInWrite(name, value, request, method);
            }
            report(name, request);
          }
        });
  }

  /// Warns about the body of a GET, which usually holds parameters that were meant for the query.
  public void reportBody(ApiRequest request) {
    String endpoint = request.head().methodName() + " " + request.route().path();
    if (request.origin().isEmpty() && logged.add(endpoint)) {
      LOG.atWarn()
          .addKeyValue("endpoint", endpoint)
          .addKeyValue("address", request.clientIp())
          .log("request body has no effect: parameters belong in the query");
    }
  }

  private static boolean hasEffect(
      String name, Route route, Route.Method method, QueryString query) {
    for (int i = 0; i < COMMON.size(); i++) {
      if (COMMON.get(i).key().equals(name) && isCommon(COMMON.get(i), route, method)) {
        return true;
      }
    }
    Parameter declared = route.parameter(method, name);
    return declared != null && appliesTo(declared, query);
  }

  /// Some parameters of keys have an effect only on lists, or only on single keys.
  private static boolean appliesTo(Parameter parameter, QueryString query) {
    return switch (parameter) {
      case COUNT, CURSOR, DEPTH, FILTER_KEYS, LIMIT_KEYS -> isList(query);
      case RAW -> !isList(query);
      case WAIT -> query.has(Parameter.PRESENCE);
      case SEPARATOR, SEPERATOR -> isList(query) && SEPARATED.stream().anyMatch(query::has);
      case SEPARATOR_HEALTH, SEPERATOR_HEALTH -> query.has(Parameter.RECURSE);
      default -> true;
    };
  }

  private static boolean isList(QueryString query) {
    return query.has(Parameter.KEYS) || query.has(Parameter.RECURSE);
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

  /// Refuses any unknown parameter on our own routes. On Consul's, clients must keep working, so it
  /// refuses only a known one in the wrong case, such as `CAS`.
  private static void refuseInWrite(
      String name, String value, ApiRequest request, Route.Method method) {
    String lower = Ascii.lower(name);
    String refusal =
        "This request does not support the parameter "
            + (PLAIN_NAME.matcher(name).matches() ? name : Quoting.go(name));
    boolean changesNothing =
        REMARKS.contains(lower)
            || (lower.equals("dc") && value.equals(request.head().agentDatacenter()));
    if (!changesNothing && hasEffect(lower, request.route(), method, request.query())) {
      throw ApiRequest.badRequest(refusal + ": write its name in lower case");
    }
    if (request.route().has(Route.Trait.NOT_IN_CONSUL)
        && !SCOPES.contains(name)
        && !EXCLUDED.containsKey(name)
        && COMMON.stream().noneMatch(common -> common.key().equals(name))) {
      throw ApiRequest.badRequest(
          refusal + ", and changed nothing; /v1/agent/openapi.json lists its parameters");
    }
  }

  private void report(String name, ApiRequest request) {
    if (request.origin().isPresent() || !PLAIN_NAME.matcher(name).matches()) {
      return;
    }
    List<String> ignored = request.responder().ignoredParameters();
    if (ignored.size() < MAX_REPORTED && !ignored.contains(name)) {
      request.responder().ignoreParameter(name);
    }
    if (LOGGED_NAMES.contains(name)) {
      String endpoint = request.head().methodName() + " " + request.route().path();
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
