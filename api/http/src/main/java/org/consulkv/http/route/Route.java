package org.consulkv.http.route;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.schema.Schema;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;
import org.jspecify.annotations.Nullable;

/// One path of the API: its methods, which agent may answer each, and the permission that it needs.
///
/// Threading: built by one thread, then immutable.
public final class Route {
  /// Differences in behaviour between groups of endpoints.
  public enum Trait {
    /// GET supports blocking queries, and therefore streams.
    BLOCKING,

    /// Blocking queries take `?hash` instead of `?index`.
    BLOCKS_ON_HASH,

    /// Error responses have the headers of a query, with an unknown leader.
    ERRORS_CARRY_META,
    /// Requests with a token that does not exist fail with status 500 instead of 403.
    UNKNOWN_TOKEN_IS_500,
    /// Responses have the header `X-Consul-Effective-Consistency`.
    REPORTS_CONSISTENCY,
    /// Requests with the parameters of Consul Enterprise (namespaces, partitions) are refused.
    REFUSES_NAMESPACES,
    /// Consul lacks it, so no client of Consul sends it parameters out of habit. Its writes refuse
    /// those that they do not [take][Route#takes], except the common ones.
    NOT_IN_CONSUL,
    /// The response to OPTIONS is an empty JSON object.
    OPTIONS_RETURNS_JSON,
    /// Operators need it to inspect and repair an overloaded cluster. It [is
    /// essential][Route#isEssential], and exempt from `limits.request_limits`.
    FOR_OPERATORS,
    /// It keeps a session, a key or a check alive, and so [is essential][Route#isEssential].
    HEARTBEAT,
    /// Its writes survive a failover. They must have no effect except through the actions that it
    /// runs; the gateway sends those that are no `RetryableAction` the ordinary way.
    RETRYABLE,

    /// Its write changes no replicated state and may run twice, so it is forwarded like a query.
    REPEATABLE,

    /// A write must not undo a newer one, so its [delay][Arrival#delay] is measured.
    ORDERED,

    /// It may concern agentless instances, so its endpoint checks the [IntendedAgent]'s address.
    MAY_BE_AGENTLESS,

    /// With `?presence`, the request stays open on the agent of its client. That agent also runs a
    /// [late][Arrival#isLate] request itself.
    PRESENCE,
    /// Requests take long by design, so they are never logged as slow.
    LONG_RUNNING,

    /// The request body of a PUT and the response body of a GET are streamed. The client decides
    /// how long that takes, so this implies [#LONG_RUNNING].
    STREAMS_BODY,

    /// With `?cached`, client agents answer from a view that they follow.
    CACHED_AND_REFRESHED,
    /// Client agents also answer blocking queries from views, of which only the changes travel.
    VIEWED,
    /// With `?cached`, client agents answer from a view up to the requested age.
    CACHED
  }

  /// Records an answered request in the metrics.
  public interface Recorder {
    void record(long nanos, int status);
  }

  /// @param bodyLimit largest request body in bytes
  public record Method(
      String name,
      RouteGuard guard,
      Endpoint endpoint,
      long bodyLimit,
      Placement placement,
      Recorder recorder) {
    Method measuredBy(Recorder other) {
      return new Method(name, guard, endpoint, bodyLimit, placement, other);
    }

    Method answeredBy(Placement other) {
      return new Method(name, guard, endpoint, bodyLimit, other, recorder);
    }
  }

  /// Requests below this path concern the agent that received them.
  private static final String AGENT_PREFIX = "/v1/agent/";

  private static final String CONFIG_PREFIX = "/v1/config/";

  /// The exceptions, which only read replicated state.
  private static final Set<String> REPLICATED =
      Set.of("/v1/agent/connect/authorize", "/v1/agent/connect/ca/roots");

  private final String template;
  private final String path;
  private final List<Description> descriptions = new ArrayList<>();
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private final List<Method> methods = new ArrayList<>();
  private String allow = "OPTIONS";
  private @Nullable SampleMetric timer;
  private @Nullable WriteSubjects subjects;
  private Function<ApiRequest, Priority> priority = _ -> Priority.ORDINARY;

  /// @param template a path, or a prefix and the variable that follows it: `/v1/kv/{key}`
  public Route(String template) {
    this.template = template;
    int variable = template.indexOf('{');
    path = variable < 0 ? template : template.substring(0, variable);
  }

  /// Whether the path is neither cleaned nor checked for unprintable characters, because it ends
  /// with the name or ID of a node, service, check or configuration entry. Those are registered in
  /// a body, and so may contain `//`, `..` or a no-break space.
  ///
  /// A read with an unescaped slash before the name is still redirected: clients that join their
  /// paths carelessly follow that redirect, and would otherwise get an empty list.
  public boolean takesLiterally(String method, String target) {
    return endsWithCatalogName()
        && method(method) != null
        && !(method.equals("GET") && hasSlashBeforeName(target));
  }

  /// The name of a configuration entry follows its kind.
  private boolean hasSlashBeforeName(String target) {
    return target.startsWith(path + "/")
        || (path.equals(CONFIG_PREFIX)
            && target.startsWith("//", target.indexOf('/', path.length())));
  }

  private boolean endsWithCatalogName() {
    return switch (template.substring(path.length())) {
      case "{node}", "{service}", "{gateway}" -> true;
      case "{id}" -> path.startsWith(AGENT_PREFIX);
      case "{kind}" -> path.equals(CONFIG_PREFIX);
      default -> false;
    };
  }

  /// Adds a method. The header `Allow` lists methods in the order in which they were added.
  ///
  /// @param guard what the caller needs
  public Route on(String method, RouteGuard guard, Endpoint endpoint) {
    boolean isOpen = guard.kind() == RouteGuard.Kind.OPEN;
    long bodyLimit = isOpen ? HttpLimits.SMALL_REQUEST_BYTES : HttpLimits.BODY_BYTES;
    return on(method, guard, endpoint, bodyLimit);
  }

  /// Adds a method. Any server answers a GET and the leader everything else, unless [#answeredBy]
  /// changes this.
  public Route on(String method, RouteGuard guard, Endpoint endpoint, long bodyLimit) {
    Placement placement =
        concernsOneAgent()
            ? Placement.AGENT
            : method.equals("GET") ? Placement.HEALTHY_SERVER : Placement.LEADER;
    methods.add(new Method(method, guard, endpoint, bodyLimit, placement, (_, _) -> {}));
    allow += "," + method;
    return this;
  }

  /// Adds a GET that supports blocking queries, and therefore streams.
  public Route onBlockingGet(RouteGuard guard, Endpoint endpoint) {
    return on("GET", guard, endpoint).with(Trait.BLOCKING);
  }

  /// Describes the method that was added last, for the OpenAPI document. The following methods add
  /// to this description.
  ///
  /// @param responses one type for each media type
  public Route describe(String id, String summary, Schema... responses) {
    return describeBelow("", id, summary, responses);
  }

  /// As [#describe], for requests with a longer path that the same endpoint answers.
  public Route describeBelow(String suffix, String id, String summary, Schema... responses) {
    String method = methods.getLast().name();
    descriptions.add(new Description(method, template + suffix, id, summary, List.of(responses)));
    return this;
  }

  /// Declares query parameters. Any other is refused or reported as ignored, except those for
  /// datacenters, blocking and caching, which follow from the properties of the route.
  public Route takes(Parameter... parameters) {
    Collections.addAll(descriptions.getLast().parameters(), parameters);
    return this;
  }

  /// Documents the body of the request.
  public Route documentsBody(Schema body) {
    descriptions.getLast().bodies().add(body);
    return this;
  }

  /// Documents statuses besides 200 that have the same body.
  public Route documentsStatus(Integer... statuses) {
    Collections.addAll(descriptions.getLast().statuses(), statuses);
    return this;
  }

  /// An optional header of a request.
  public record RequestHeader(String name, String description) {}

  /// Documents a header that the endpoint reads.
  public Route documentsRequestHeader(RequestHeader header) {
    descriptions.getLast().requestHeaders().add(header);
    return this;
  }

  /// Documents a header of the response.
  public Route documentsHeader(String name) {
    descriptions.getLast().headers().add(name);
    return this;
  }

  /// Documents what the operation behind [RouteGuard#LEFT_TO_OPERATION] requires, such as
  /// `key:write`.
  public Route documentsPermission(String... permissions) {
    Collections.addAll(descriptions.getLast().permissions(), permissions);
    return this;
  }

  /// Adopts the descriptions of a route that this one stands in for.
  public Route describeLike(Route other) {
    descriptions.addAll(other.descriptions);
    return this;
  }

  public List<Description> descriptions() {
    return List.copyOf(descriptions);
  }

  /// The permissions that a method requires, in the words of rules; empty if they depend on the
  /// body or on stored data.
  public String documentedPermission(Method method) {
    return descriptions.stream()
        .filter(it -> it.method().equals(method.name()) && !it.permissions().isEmpty())
        .map(it -> String.join(" and ", it.permissions()))
        .findFirst()
        .orElse(method.guard().needs());
  }

  /// The parameter of this name that a method [#takes]; null if there is none.
  public @Nullable Parameter parameter(Method method, String name) {
    for (int i = 0; i < descriptions.size(); i++) {
      if (descriptions.get(i).method().equals(method.name())) {
        List<Parameter> parameters = descriptions.get(i).parameters();
        for (int j = 0; j < parameters.size(); j++) {
          if (parameters.get(j).key().equals(name)) {
            return parameters.get(j);
          }
        }
      }
    }
    return null;
  }

  public Route with(Trait... more) {
    traits.addAll(List.of(more));
    return this;
  }

  /// Sets where the methods added so far are sent before they are parsed. From there, their
  /// operations may send them further.
  public Route answeredBy(Placement placement) {
    methods.replaceAll(method -> method.answeredBy(placement));
    return this;
  }

  /// Records the duration of requests as Consul does: `api.http` with the method and the path as
  /// labels, such as `v1_kv_` for `/v1/kv/`. Requests to the catalog are also counted.
  public void measure(Metrics metrics, String node) {
    String label = path.substring(1).replace('/', '_');
    methods.replaceAll(method -> {
      Recorder operation = operationRecorder(metrics, node, method.name());
      Sample time = metrics.sample(SampleMetric.API_HTTP, method.name(), label);
      return method.measuredBy((nanos, status) -> {
        time.record(nanos);
        if (operation != null) {
          operation.record(nanos, status);
        }
      });
    });
  }

  /// Also records the duration of requests under this name.
  public Route timedAs(SampleMetric metric) {
    timer = metric;
    return this;
  }

  /// Records the metrics that only this route has; null if there are none.
  private @Nullable Recorder operationRecorder(Metrics metrics, String node, String method) {
    if (timer != null) {
      Sample time = metrics.sample(timer);
      return (nanos, _) -> time.record(nanos);
    }
    SampleMetric aclWrite = method.equals("GET") ? null : aclWrite(method.equals("DELETE"));
    if (aclWrite != null) {
      return (nanos, status) -> {
        if (status == 200) {
          metrics.sample(aclWrite).record(nanos);
        }
      };
    }
    return CatalogCounters.of(metrics, path, node);
  }

  /// The name of Consul's timer for ACL writes to this path; null if there is none.
  private @Nullable SampleMetric aclWrite(boolean deletes) {
    return switch (path) {
      case "/v1/acl/token", "/v1/acl/token/" ->
          deletes ? SampleMetric.ACL_TOKEN_DELETE : SampleMetric.ACL_TOKEN_UPSERT;
      case "/v1/acl/policy", "/v1/acl/policy/" ->
          deletes ? SampleMetric.ACL_POLICY_DELETE : SampleMetric.ACL_POLICY_UPSERT;
      case "/v1/acl/role", "/v1/acl/role/" ->
          deletes ? SampleMetric.ACL_ROLE_DELETE : SampleMetric.ACL_ROLE_UPSERT;
      case "/v1/acl/auth-method", "/v1/acl/auth-method/" ->
          deletes ? SampleMetric.ACL_AUTHMETHOD_DELETE : SampleMetric.ACL_AUTHMETHOD_UPSERT;
      case "/v1/acl/binding-rule", "/v1/acl/binding-rule/" ->
          deletes ? SampleMetric.ACL_BINDINGRULE_DELETE : SampleMetric.ACL_BINDINGRULE_UPSERT;
      case "/v1/acl/login" -> SampleMetric.ACL_LOGIN;
      case "/v1/acl/logout" -> SampleMetric.ACL_LOGOUT;
      default -> null;
    };
  }

  /// The path; if it ends with a slash, a prefix.
  public String path() {
    return path;
  }

  /// The limit of requests spares those about the agent itself, and those of operators.
  Charge charge(Method method, boolean isWrite) {
    return method.placement() == Placement.AGENT || has(Trait.FOR_OPERATORS)
        ? Charge.exempt()
        : Charge.limited(path(), isWrite && method.placement() != Placement.HEALTHY_SERVER);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /// Names the requests whose operation may have priority. Agents forward them without a wait, and
  /// a server parses them even under overload. All others may be refused unseen.
  ///
  /// @param test must be cheap; it gets the parameters and the undecoded body
  public Route mayHavePriority(Predicate<ApiRequest> test) {
    priority = request -> test.test(request) ? Priority.OF_OPERATION : Priority.ORDINARY;
    return this;
  }

  /// Keeps the order of its writes; see [WriteOrder].
  public Route orderedBy(WriteSubjects its) {
    subjects = its;
    return this;
  }

  /// Null unless the order of its writes is kept.
  @Nullable WriteSubjects subjects() {
    return subjects;
  }

  /// Gives priority to the writes with which an operator can end an overload.
  public Route withPriorityForWrites() {
    priority = request -> request.isWrite() ? Priority.HIGH : Priority.ORDINARY;
    return this;
  }

  public Priority priority(ApiRequest request) {
    if (isEssential()) {
      return Priority.HIGH;
    }
    // The time of these says nothing about the load, so they take no permit before their operation.
    return has(Trait.LONG_RUNNING) || has(Trait.STREAMS_BODY)
        ? Priority.OF_OPERATION
        : priority.apply(request);
  }

  /// Whether this agent makes the first attempt of a write that survives a failover.
  boolean beginsRetryableWrite(ApiRequest request) {
    return has(Trait.RETRYABLE)
        && request.isWrite()
        && !request.head().queuesForLock()
        && request.origin().isEmpty()
        && request.passes().placement() != Placement.AGENT
        && !request.head().namesOtherDatacenter();
  }

  /// Whether requests have priority, and use the memory of their caller's
  /// [reserve][CallerId#reserve].
  public boolean isEssential() {
    return has(Trait.FOR_OPERATORS) || has(Trait.HEARTBEAT);
  }

  /// Whether requests concern the agent that received them from its client. Other agents must not
  /// forward them: an HTTP API that listens on loopback only would be open to the network.
  public boolean concernsOneAgent() {
    return path.startsWith(AGENT_PREFIX) && !REPLICATED.contains(path);
  }

  /// The value of the header `Allow`.
  public String allow() {
    return allow;
  }

  /// The value of the header `Allow` in a response with status 405. Consul omits OPTIONS there for
  /// prepared queries.
  public String allowWhenRefused() {
    return has(Trait.OPTIONS_RETURNS_JSON) ? allow.substring("OPTIONS,".length()) : allow;
  }

  public List<Method> methods() {
    return List.copyOf(methods);
  }

  public @Nullable Method method(String name) {
    for (int i = 0; i < methods.size(); i++) {
      if (methods.get(i).name().equals(name)) {
        return methods.get(i);
      }
    }
    return null;
  }

  /// Answers one method of one route, now or later.
  @FunctionalInterface
  public interface Endpoint {
    /// Called on the connection's event loop: must not block.
    ///
    /// @throws org.consulkv.server.engine.error.ApiException if the request is refused
    void answer(ApiRequest request);
  }
}
