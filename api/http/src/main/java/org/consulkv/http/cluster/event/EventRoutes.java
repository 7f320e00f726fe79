package org.consulkv.http.cluster.event;

import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route.Trait;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.membership.event.UserEvent;
import org.consulkv.membership.event.UserEvents;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.text.GoNumberParser;

/// `/v1/event`.
public record EventRoutes(ReadHandler reading, UserEvents events) {
  public static final JsonMapping<UserEvent> EVENT =
      JsonMapping.of(UserEvent.class)
          .field("ID", TEXT.from(UUID::toString))
          .field("Name")
          .field("Payload", EMPTY_AS_NULL)
          .field("NodeFilter")
          .field("ServiceFilter")
          .field("TagFilter")
          .computed("Version", INT32, _ -> UserEvent.VERSION)
          .field("LTime", "lamportTime");

  private static final ResultFilter<List<UserEvent>> READABLE =
      ResultFilter.byName(Resource.EVENT, UserEvent::name);

  public void addTo(Routes routes) {
    routes
        .at("/v1/event/fire/{name}")
        .on("PUT", RouteGuard.on(Resource.EVENT, Access.WRITE), this::fire)
        .describe("fireEvent", "Send an event to the agents", ApiType.USER_EVENT)
        .takes(Parameter.NODE, Parameter.SERVICE, Parameter.TAG_EVENT)
        .documentsBody(ApiType.BYTES)
        .with(Trait.UNKNOWN_TOKEN_IS_500)
        .answeredBy(Placement.DATACENTER);
    routes
        .at("/v1/event/list")
        .onBlockingGet(RouteGuard.FILTERED, this::list)
        .describe(
            "listEvents", "List the last events that the agent received", ApiType.USER_EVENT.list())
        .takes(Parameter.NAME)
        .answeredBy(Placement.DATACENTER);
  }

  private void fire(ApiRequest request) {
    String name = RequiredPath.rest(request, "Missing name");
    request.passes().requireDatacenter();
    CompletableFuture<UserEvent> fired =
        events.fire(
            name,
            Bytes.owning(RequestBudget.rawBody(request)),
            request.query().first(Parameter.NODE),
            request.query().first(Parameter.SERVICE),
            request.query().first(Parameter.TAG_EVENT));
    request.follow(fired, event -> request.json(json -> EVENT.write(json, event)));
  }

  /// Lists the events. The index of the list identifies its last event but does not grow, so a
  /// blocking query waits while it is equal to the requested index.
  private void list(ApiRequest request) {
    ReadOptions options = ReadOptions.of(request);
    String name = request.query().first(Parameter.NAME);
    String requested = request.query().first(Parameter.INDEX);
    long index = requested.isEmpty() ? 0 : GoNumberParser.unsigned("index", requested);
    List<UserEvent> list = events.list(name);
    if (index != 0 && UserEvents.index(list) == index) {
      new BlockingEventList(request, events, name, index)
          .start(reading.waitNanos(options.maxWait()));
    } else {
      send(request, list);
    }
  }

  static void send(ApiRequest request, List<UserEvent> all) {
    List<UserEvent> list = request.caller().readable(READABLE, all);
    request
        .responder()
        .json(
            request.reply(200).index(UserEvents.index(all)),
            json -> EVENT.list().write(json, list));
  }
}
