package org.consulkv.http.event;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route.Scope;
import org.consulkv.http.call.Route.Trait;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.node.event.UserEvent;
import org.consulkv.node.event.UserEvents;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.text.GoNumberParser;

/// `/v1/event`.
public final class EventRoutes {
  private final ReadHandler reading;
  private final UserEvents events;
  private final RequestRouting routing;

  public EventRoutes(ReadHandler reading, UserEvents events, RequestRouting routing) {
    this.reading = reading;
    this.events = events;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/event/fire/")
        .on("PUT", Guard.on(Resource.EVENT, Access.WRITE), this::fire)
        .with(Trait.UNKNOWN_TOKEN_IS_500)
        .answeredBy(Scope.DATACENTER);
    routes
        .at("/v1/event/list")
        .onBlockingGet(Guard.FILTERED, this::list)
        .answeredBy(Scope.DATACENTER);
  }

  private void fire(ApiCall call) {
    String name = call.restText();
    if (name.isEmpty()) {
      throw ApiCall.badRequest("Missing name");
    }
    routing.require(call);
    CompletableFuture<UserEvent> fired =
        events.fire(
            name,
            Bytes.owning(call.rawBody()),
            call.query().first("node"),
            call.query().first("service"),
            call.query().first("tag"));
    call.follow(fired, event -> call.json(json -> writeEvent(json, event)));
  }

  /// Lists the events. The index of the list identifies its last event but does not grow, so a
  /// blocking query waits while it is equal to the requested index.
  private void list(ApiCall call) {
    ReadOptions options = ReadOptions.of(call);
    String name = call.query().first("name");
    String requested = call.query().first("index");
    long index = requested.isEmpty() ? 0 : GoNumberParser.unsigned("index", requested);
    List<UserEvent> list = events.list(name);
    if (index != 0 && UserEvents.index(list) == index) {
      new BlockingEventList(call, events, name, index).start(reading.waitNanos(options.maxWait()));
    } else {
      send(call, list);
    }
  }

  static void send(ApiCall call, List<UserEvent> all) {
    List<UserEvent> list =
        ResultFilter.readable(
            call.authorizer(),
            all,
            (caller, event) -> caller.allows(Resource.EVENT, Access.READ, event.name()));
    long index = UserEvents.index(all);
    call.json(call.reply(200).index(index), json -> writeList(json, list));
  }

  private static void writeEvent(JsonGenerator json, UserEvent event) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", event.id().toString());
    json.writeStringField("Name", event.name());
    if (event.payload().isEmpty()) {
      json.writeNullField("Payload");
    } else {
      json.writeBinaryField("Payload", event.payload().shared());
    }
    json.writeStringField("NodeFilter", event.nodeFilter());
    json.writeStringField("ServiceFilter", event.serviceFilter());
    json.writeStringField("TagFilter", event.tagFilter());
    json.writeNumberField("Version", UserEvent.VERSION);
    json.writeNumberField("LTime", event.lamportTime());
    json.writeEndObject();
  }

  private static void writeList(JsonGenerator json, List<UserEvent> events) throws IOException {
    json.writeStartArray();
    for (UserEvent event : events) {
      writeEvent(json, event);
    }
    json.writeEndArray();
  }
}
