package org.consulkv.http.session;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.ApiCall;
import org.consulkv.http.RequestRouting;
import org.consulkv.http.Route;
import org.consulkv.http.Routes;
import org.consulkv.http.access.Permission;
import org.consulkv.http.access.ResultFilter;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.node.metrics.SampleMetric;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.session.NewSession;
import org.consulkv.server.session.Sessions;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionQueries;

/// `/v1/session`.
public final class SessionRoutes {
  private static final ResultFilter<List<Session>> READABLE =
      ResultFilter.each(
          (caller, session) -> caller.allows(Resource.SESSION, Access.READ, session.node()),
          Resource.SESSION);

  private final ReadHandler reading;
  private final Sessions sessions;
  private final RequestRouting routing;

  public SessionRoutes(ReadHandler reading, Sessions sessions, RequestRouting routing) {
    this.reading = reading;
    this.sessions = sessions;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    List.of(
            routes.at("/v1/session/create").on("PUT", Permission.DECIDED_BY_ENDPOINT, this::create),
            routes
                .at("/v1/session/destroy/")
                .on("PUT", Permission.DECIDED_BY_ENDPOINT, this::destroy),
            routes
                .at("/v1/session/renew/")
                .timedAs(SampleMetric.SESSION_RENEW)
                .on("PUT", Permission.DECIDED_BY_ENDPOINT, this::renew),
            routes.at("/v1/session/info/").onBlockingGet(Permission.FILTERED, this::info),
            routes.at("/v1/session/node/").onBlockingGet(Permission.FILTERED, this::node),
            routes.at("/v1/session/list").onBlockingGet(Permission.FILTERED, this::list))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REFUSES_NAMESPACES));
  }

  private void create(ApiCall call) {
    NewSession session;
    try {
      session = SessionBody.read(call.body(), call.nodeName());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Request decode failed: " + e.getMessage());
    }
    call.auditResources(() -> List.of("node:" + session.node()));
    routing.require(call);
    call.require(Resource.SESSION, Access.WRITE, session.node());
    call.follow(
        sessions
            .create(session)
            .thenApply(id -> {
              call.auditResources(() -> List.of("node:" + session.node(), "session:" + id.text()));
              return id;
            }),
        id ->
            call.json(json -> {
              json.writeStartObject();
              json.writeStringField("ID", id.text());
              json.writeEndObject();
            }));
  }

  private void destroy(ApiCall call) {
    String id = required(call, "Missing session");
    routing.require(call);
    requireWrite(call, id);
    call.follow(sessions.destroy(id), done -> call.json(json -> json.writeBoolean(true)));
  }

  private void renew(ApiCall call) {
    String id = required(call, "Missing session");
    routing.require(call);
    reading.afterBarrier(
        call,
        ReadOptions.PLAIN,
        () -> {
          requireWrite(call, id);
          Optional<Session> session = sessions.renew(id);
          if (session.isEmpty()) {
            throw new ApiException(ErrorKind.NOT_FOUND, "Session id '" + id + "' not found");
          }
          call.json(json -> SessionJson.sessions(json, List.of(session.get())));
        });
  }

  private void info(ApiCall call) {
    ReadOptions options = reading.options(call);
    String id = required(call, "Missing session");
    routing.require(call);
    reading.answer(call, options, SessionReads.One.of(id, call.pretty()), READABLE);
  }

  private void node(ApiCall call) {
    ReadOptions options = reading.options(call);
    String node = required(call, "Missing node name");
    reading.answer(call, options, new SessionReads.OfNode(node, call.pretty()), READABLE);
  }

  private void list(ApiCall call) {
    ReadOptions options = reading.options(call);
    reading.answer(call, options, new SessionReads.All(call.pretty()), READABLE);
  }

  /// Requires permission for the session's node, if the session exists.
  private void requireWrite(ApiCall call, String id) {
    SessionId.parse(id)
        .flatMap(known -> SessionQueries.info(reading.snapshot(), WatchSet.NONE, known).value())
        .ifPresent(session -> call.require(Resource.SESSION, Access.WRITE, session.node()));
  }

  private static String required(ApiCall call, String error) {
    String rest = call.restText();
    if (rest.isEmpty()) {
      throw ApiCall.badRequest(error);
    }
    return rest;
  }
}
