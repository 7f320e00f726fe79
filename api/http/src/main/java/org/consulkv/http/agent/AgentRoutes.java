package org.consulkv.http.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.release.Release;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.Splitter;
import org.consulkv.environment.AgentException;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.security.acl.DisabledAclRoutes;
import org.consulkv.membership.Member;
import org.consulkv.net.Ascii;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.server.cluster.operator.Readiness;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.telemetry.metrics.PrometheusProcess;

/// The endpoints of `/v1/agent` that concern the agent itself: `self`, `members`, `metrics`,
/// `host`, `version`, `ready`, `reload`, `leave`, `restart` and `token`; and the members for the
/// web interface.
///
/// @param mayBlock runs blocking work
public record AgentRoutes(Agent agent, LocalFilters filters, Executor mayBlock) {
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  private static final ResultFilter<List<Member>> READABLE = AgentPermissions.byNode(Member::name);

  private static final Selectors<Member> MEMBER = Selectors.of(AgentJson.MEMBER);
  private static final Selectors<Member> SUMMARY = Selectors.of(AgentJson.MEMBER_SUMMARY);

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/self")
        .on("GET", RouteGuard.AGENT_READ, this::self)
        .describe("readAgent", "Read the agent's configuration and state", ApiType.AGENT_SELF);
    routes
        .at("/v1/agent/members")
        .on("GET", RouteGuard.FILTERED, this::members)
        .describe("listMembers", "List the members of a gossip pool", ApiType.MEMBER.list())
        .takes(Parameter.WAN, Parameter.SEGMENT, Parameter.FILTER);
    var encoder = new MetricsEncoder();
    routes
        .at("/v1/agent/metrics")
        .on("GET", RouteGuard.AGENT_READ, request -> metrics(request, encoder))
        .describe("readMetrics", "Read the metrics", ApiType.METRICS, ApiType.TEXT)
        .takes(Parameter.FORMAT_METRICS);
    routes
        .at("/v1/agent/host")
        .on("GET", RouteGuard.OPERATOR_READ, this::host)
        .describe("readHost", "Describe the agent's machine", ApiType.OBJECT);
    routes
        .at("/v1/agent/version")
        .on("GET", RouteGuard.NONE, this::version)
        .describe("readVersion", "Read the agent's version", ApiType.OBJECT);
    routes
        .at("/v1/agent/ready")
        .on("GET", RouteGuard.NONE, this::ready)
        .describe(
            "readReadiness",
            "Check that this server is in the Raft group and has all writes",
            ApiType.TEXT)
        .documentsStatus(503);
    routes
        .at("/v1/agent/reload")
        .with(Route.Trait.LONG_RUNNING)
        .on("PUT", RouteGuard.AGENT_WRITE, this::reload)
        .describe("reloadAgent", "Reload the configuration");
    routes
        .at("/v1/agent/leave")
        .with(Route.Trait.LONG_RUNNING)
        .on("PUT", RouteGuard.AGENT_WRITE, this::leave)
        .describe("leaveCluster", "Leave the cluster and stop the agent");
    routes
        .at("/v1/agent/restart")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.LONG_RUNNING)
        .on("PUT", RouteGuard.AGENT_WRITE, this::restart)
        .describe("restartAgent", "Stop the agent for a graceful restart")
        .documentsHeader("X-Consul-Warning");
    routes
        .at("/v1/agent/token/{kind}")
        .on("PUT", RouteGuard.AGENT_WRITE, this::setToken)
        .describe("setAgentToken", "Set one of the agent's tokens")
        .documentsBody(ApiType.AGENT_TOKEN);
    routes
        .at("/v1/internal/ui/agents")
        .on("GET", RouteGuard.FILTERED, this::agents)
        .describe("uiListAgents", "List the agents with their releases", ApiType.OBJECT.list())
        .takes(Parameter.FILTER)
        .answeredBy(Placement.DATACENTER);
  }

  private void self(ApiRequest request) {
    AgentSelf self = agent.self();
    request.json(json -> AgentJson.SELF.write(json, self));
  }

  /// Lists the members of a pool. Network segments are not supported; `_all` selects all members.
  private void members(ApiRequest request) {
    String segment = request.query().first(Parameter.SEGMENT);
    if (!segment.isEmpty() && !segment.equals("_all")) {
      throw new ApiException(
          ErrorKind.REFUSED, "Network segments are not supported in this version of Consul");
    }
    List<Member> all = agent.members(MembershipRoutes.namesWan(request));
    List<Member> members = request.caller().readable(READABLE, all);
    request.follow(
        filters.select(
            request.caller().id(),
            request.query().first(Parameter.FILTER),
            text -> Filter.parse(text, MEMBER),
            Listing.ofLocal(members)),
        selected -> {
          var reply = request.reply(200);
          if (request.passes().hasToken() && members.size() < all.size()) {
            reply.header(Headers.FILTERED, "true");
          }
          selected.send(
              request,
              reply,
              json -> AgentJson.MEMBER.list().write(json, selected.stream().toList()));
        });
  }

  /// Lists the members of a datacenter with their releases.
  private void agents(ApiRequest request) {
    request.passes().requireDatacenter();
    List<Member> members = request.caller().readable(READABLE, agent.members(false));
    request.follow(
        filters.select(
            request.caller().id(),
            request.query().first(Parameter.FILTER),
            text -> Filter.parse(text, SUMMARY),
            Listing.ofLocal(members)),
        selected ->
            selected.send(
                request,
                request.reply(200),
                json -> AgentJson.MEMBER_SUMMARY.list().write(json, selected.stream().toList())));
  }

  private void metrics(ApiRequest request, MetricsEncoder encoder) {
    boolean prometheus =
        request.query().first(Parameter.FORMAT_METRICS).equals("prometheus")
            || AcceptedMetricsFormat.isPrometheus(request.header("Accept"));
    // The gauges of health may visit many checks, which an event loop must not wait for.
    if (prometheus) {
      request.follow(
          CompletableFuture.supplyAsync(
              () -> agent.metrics().prometheus().map(text -> text + PrometheusProcess.text()),
              mayBlock),
          text -> sendPrometheus(request, text));
    } else if (request.head().pretty()) {
      request.follow(
          CompletableFuture.supplyAsync(agent.metrics()::recentDump, mayBlock),
          dump -> request.json(json -> AgentJson.METRICS.write(json, dump)));
    } else {
      request.follow(
          CompletableFuture.supplyAsync(
              () -> encoder.encode(agent.metrics().recentDump()), mayBlock),
          body -> sendJson(request, body));
    }
  }

  private static void sendJson(ApiRequest request, byte[] body) {
    Response reply = request.reply(200).headerLines(Headers.JSON).body(body);
    if (body.length > HttpLimits.WHOLE_ANSWER_BYTES) {
      reply.streamInPieces();
    }
    request.send(reply);
  }

  private static void sendPrometheus(ApiRequest request, Optional<String> text) {
    if (text.isEmpty()) {
      String off = "Prometheus is not enabled since its retention time is not positive";
      request.send(request.reply(415).errorKind(ErrorKind.DISABLED).plainText(off));
    } else {
      request.send(
          request
              .reply(200)
              .header(Response.CONTENT_TYPE, PROMETHEUS)
              .body(text.get().getBytes(UTF_8)));
    }
  }

  private void host(ApiRequest request) {
    request.follow(
        CompletableFuture.supplyAsync(HostInfo::gather, mayBlock),
        facts -> request.json(json -> Json.value(json, facts)));
  }

  private void version(ApiRequest request) {
    Object version = agent.self().config().get("Version");
    request.json(json -> {
      json.writeStartObject();
      json.writeStringProperty("SHA", Release.current().commit());
      json.writeStringProperty("BuildDate", Release.current().date());
      json.writeStringProperty("HumanVersion", String.valueOf(version));
      json.writeStringProperty("FIPS", "");
      json.writeEndObject();
    });
  }

  /// Answers the readiness probe of a server. Consul has no such endpoint.
  private void ready(ApiRequest request) {
    if (agent.server().isEmpty()) {
      throw ApiRequest.badRequest("this is a client agent; probe /v1/status/leader instead");
    }
    request.run(
        new Readiness.Probe(agent.awaitsInitialTokens()),
        readiness ->
            request.send(
                request
                    .reply(readiness.ready() ? 200 : 503)
                    .errorKind(ErrorKind.UNHEALTHY)
                    .plainText(readiness.description())));
  }

  private void reload(ApiRequest request) {
    request.follow(CompletableFuture.runAsync(this::reload, mayBlock), done -> request.ok());
  }

  private void reload() {
    try {
      agent.reload();
    } catch (AgentException e) {
      throw new ApiException(ErrorKind.INTERNAL, String.valueOf(e.getMessage()), e);
    }
  }

  /// Responds after the node has left the cluster; then the agent stops.
  private void leave(ApiRequest request) {
    request.follow(agent.leave(), left -> request.ok());
  }

  /// Responds after the restart was announced; then the agent stops.
  private void restart(ApiRequest request) {
    request.follow(
        agent.restart(),
        refusal -> {
          refusal.ifPresent(why ->
              request.responder().warn("the restart was not announced: " + Quoting.printable(why)));
          request.ok();
        });
  }

  /// Changes one of the agent's own tokens at run time.
  private void setToken(ApiRequest request) {
    Authenticator access = request.api().access();
    if (!access.isEnabled()) {
      DisabledAclRoutes.refuse(request);
      return;
    }
    request.decode(
        bytes -> JsonObject.of(JsonReader.read(bytes)).onlyKnows(List.of("Token")).text("Token"),
        secret -> setToken(request, access.tokens(), secret));
  }

  private void setToken(ApiRequest request, AgentTokens tokens, String secret) {
    String name = request.restText();
    Optional<AgentTokens.Kind> kind = AgentTokens.Kind.parse(name);
    if (kind.isEmpty()) {
      throw new ApiException(ErrorKind.NOT_FOUND, "Token \"" + name + "\" is unknown");
    }
    request.follow(
        CompletableFuture.runAsync(() -> tokens.set(kind.get(), secret), mayBlock),
        _ -> request.ok());
  }

  /// Decides from an `Accept` header whether a client gets metrics in Prometheus's text format or
  /// as JSON. Scrapers request a text format; most other clients accept anything or prefer JSON.
  ///
  /// @see "RFC 9110, 12.5.1"
  static final class AcceptedMetricsFormat {
    private static final Pattern QUALITY =
        Pattern.compile(";\\s*q\\s*=\\s*([01](?:\\.[0-9]{0,3})?)\\s*(?:;|$)");

    private AcceptedMetricsFormat() {}

    /// Whether the header contains one of Prometheus's formats and does not prefer JSON.
    static boolean isPrometheus(String accept) {
      double text = 0;
      double json = 0;
      for (String range : Splitter.split(Ascii.lower(accept), ',')) {
        int end = range.indexOf(';');
        String type = (end < 0 ? range : range.substring(0, end)).strip();
        switch (type) {
          case "application/openmetrics-text", "text/plain" ->
              text = Math.max(text, quality(range));
          case "application/json" -> json = Math.max(json, quality(range));
          default -> {}
        }
      }
      return text > json;
    }

    private static double quality(String range) {
      Matcher quality = QUALITY.matcher(range);
      return quality.find() ? Double.parseDouble(quality.group(1)) : 1;
    }
  }
}
