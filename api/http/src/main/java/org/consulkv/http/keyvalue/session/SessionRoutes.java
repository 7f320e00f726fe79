package org.consulkv.http.keyvalue.session;

import java.util.List;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.server.keyvalue.kv.HolderStopped;
import org.consulkv.server.keyvalue.session.NodeChoice;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.telemetry.metrics.SampleMetric;

/// `/v1/session`.
public record SessionRoutes(ReadHandler reading) {
  private static final ResponseFormat<List<Session>> LIST =
      ResponseFormat.json(SessionJson.SESSION.list()::write);

  public void addTo(Routes routes) {
    List.of(
            routes
                .at("/v1/session/create")
                .with(Route.Trait.RETRYABLE)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::create)
                .describe("createSession", "Create a session", ApiType.CREATED)
                .documentsBody(ApiType.SESSION)
                .documentsHeader("X-Consul-Fair-Locks"),
            routes
                .at("/v1/session/destroy/{id}")
                .mayHavePriority(_ -> true)
                .orderedBy(
                    WriteSubjects.ofTarget(
                        _ -> true, it -> new SessionOperations.Destroy(it.restText()).subjects()))
                .with(Route.Trait.RETRYABLE)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::destroy)
                .describe("destroySession", "End a session", ApiType.BOOL)
                .takes(Parameter.STOPPED, Parameter.REPLACE_SESSION)
                .documentsHeader("X-Consul-Fair-Locks")
                .documentsHeader("X-Consul-Next-Session"),
            routes
                .at("/v1/session/renew/{id}")
                .with(Route.Trait.HEARTBEAT, Route.Trait.REPEATABLE)
                .timedAs(SampleMetric.SESSION_RENEW)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::renew)
                .describe("renewSession", "Renew a session", ApiType.SESSION.list()),
            routes
                .at("/v1/session/info/{id}")
                .onBlockingGet(RouteGuard.FILTERED, this::info)
                .describe("readSession", "Read a session", ApiType.SESSION.list()),
            routes
                .at("/v1/session/node/{node}")
                .onBlockingGet(RouteGuard.FILTERED, this::node)
                .describe(
                    "listNodeSessions", "List the sessions of a node", ApiType.SESSION.list()),
            routes
                .at("/v1/session/list")
                .onBlockingGet(RouteGuard.FILTERED, this::list)
                .describe("listSessions", "List all sessions", ApiType.SESSION.list()))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REFUSES_NAMESPACES));
  }

  private void create(ApiRequest request) {
    NodeChoice byDefault =
        request.head().settings().agentless() ? NodeChoice.AGENTLESS_AGENT : NodeChoice.AGENT;
    request.decode(
        bytes -> SessionJson.request(bytes, request.head().nodeName(), byDefault),
        create ->
            request.run(
                create,
                created ->
                    request
                        .responder()
                        .json(
                            Headers.fairLocks(request.reply(200), created.isSelfFencing()),
                            json -> JsonTypes.TEXT.inside("ID").write(json, created.id().text()))));
  }

  private void destroy(ApiRequest request) {
    var destroy = new SessionOperations.Destroy(RequiredPath.rest(request, "Missing session"));
    boolean isReplaced = request.query().isOn(Parameter.REPLACE_SESSION);
    if (request.query().isOn(Parameter.STOPPED)) {
      request.run(new HolderStopped(destroy, isReplaced), result -> answerStopped(request, result));
    } else if (isReplaced) {
      throw ApiRequest.badRequest("The parameter replace needs the parameter stopped");
    } else {
      request.run(destroy, _ -> request.json(json -> json.writeBoolean(true)));
    }
  }

  private static void answerStopped(ApiRequest request, HolderStopped.Result result) {
    Response reply = Headers.fairLocks(request.reply(200), result.isApplied());
    SessionId successor = result.successor();
    if (successor != null) {
      reply.header(Headers.NEXT_SESSION, successor.text());
    }
    request.responder().json(reply, json -> json.writeBoolean(true));
  }

  private void renew(ApiRequest request) {
    request.run(
        new SessionOperations.Renew(RequiredPath.rest(request, "Missing session")),
        session -> request.json(json -> SessionJson.SESSION.list().write(json, List.of(session))));
  }

  private void info(ApiRequest request) {
    reading.answer(
        request,
        reading.options(request),
        new SessionOperations.Get(RequiredPath.rest(request, "Missing session")),
        LIST);
  }

  private void node(ApiRequest request) {
    reading.answer(
        request,
        reading.options(request),
        new SessionOperations.OfNode(RequiredPath.rest(request, "Missing node name")),
        LIST);
  }

  private void list(ApiRequest request) {
    reading.answer(request, new SessionOperations.All(), LIST);
  }
}
