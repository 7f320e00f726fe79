package org.consulkv.http.session;

import java.util.List;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.node.metrics.SampleMetric;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.state.session.Session;

/// `/v1/session`.
public final class SessionRoutes {
  private static final ResponseFormat<List<Session>> LIST =
      ResponseFormat.json(SessionJson.SESSION.list()::write);

  private final ReadHandler reading;

  public SessionRoutes(ReadHandler reading) {
    this.reading = reading;
  }

  public void addTo(Routes routes) {
    List.of(
            routes.at("/v1/session/create").on("PUT", Guard.DECIDED_BY_ENDPOINT, this::create),
            routes.at("/v1/session/destroy/").on("PUT", Guard.DECIDED_BY_ENDPOINT, this::destroy),
            routes
                .at("/v1/session/renew/")
                .timedAs(SampleMetric.SESSION_RENEW)
                .on("PUT", Guard.DECIDED_BY_ENDPOINT, this::renew),
            routes.at("/v1/session/info/").onBlockingGet(Guard.FILTERED, this::info),
            routes.at("/v1/session/node/").onBlockingGet(Guard.FILTERED, this::node),
            routes.at("/v1/session/list").onBlockingGet(Guard.FILTERED, this::list))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REFUSES_NAMESPACES));
  }

  private void create(ApiCall call) {
    NewSession session = call.decode(bytes -> SessionJson.request(bytes, call.nodeName()));
    call.run(
        new SessionOperations.Create(session),
        id ->
            call.json(json -> {
              json.writeStartObject();
              json.writeStringField("ID", id.text());
              json.writeEndObject();
            }));
  }

  private void destroy(ApiCall call) {
    call.run(
        new SessionOperations.Destroy(required(call, "Missing session")),
        _ -> call.json(json -> json.writeBoolean(true)));
  }

  private void renew(ApiCall call) {
    call.run(
        new SessionOperations.Renew(required(call, "Missing session")),
        session -> call.json(json -> SessionJson.SESSION.list().write(json, List.of(session))));
  }

  private void info(ApiCall call) {
    reading.answer(
        call,
        reading.options(call),
        new SessionOperations.Get(required(call, "Missing session")),
        LIST);
  }

  private void node(ApiCall call) {
    reading.answer(
        call,
        reading.options(call),
        new SessionOperations.OfNode(required(call, "Missing node name")),
        LIST);
  }

  private void list(ApiCall call) {
    reading.answer(call, new SessionOperations.All(), LIST);
  }

  private static String required(ApiCall call, String error) {
    String rest = call.restText();
    if (rest.isEmpty()) {
      throw ApiCall.badRequest(error);
    }
    return rest;
  }
}
