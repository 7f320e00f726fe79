package org.consulkv.interop.rpc.method;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.MeshSubject;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.POJONode;

/// The read of a subscription: the changes of a service's view since the [Position] in the request.
/// It is a method so that it is forwarded to other datacenters like the others.
///
/// The reply is a list in JSON. Its first element has the new position, and `Whole` if all
/// instances follow. Each further one has the `Id` of a row, and its `Instance` unless it was
/// removed.
final class SubscriptionRead {
  static final String NAME = "Subscription.Read";

  /// The key of a result that all calls with this position share.
  private record Since(Position base) {}

  private SubscriptionRead() {}

  static CompletableFuture<JsonNode> answer(Call call) {
    String service = call.required("ServiceName");
    RowSubject<Health> subject =
        call.flag("Connect") ? new MeshSubject(service) : new ServiceSubject(service);
    var sent =
        new Position(
            WireDecoder.bits(call.field("Timeline")),
            WireDecoder.bits(call.field("Permissions")),
            WireDecoder.bits(call.field("Index")));
    return call.readPart(
            new CurrentView<>(subject),
            view -> {
              Position base = base(view, sent);
              return view.shared(
                  new Since(base), Result.class, () -> new Result(json -> write(json, view, base)));
            })
        .thenApply(answer -> new POJONode(answer.body().json()));
  }

  /// The position that the reply continues from; [Position#NONE] if it needs all instances.
  /// Subscriptions carry no verdict of the health threshold, so their positions lack it.
  static Position base(View<Health> view, Position sent) {
    var base =
        new Position(
            sent.timeline(), sent.permissions(), sent.index(), view.position().thresholdPercent());
    return view.changesSince(base).isPresent() ? base : Position.NONE;
  }

  private static void write(JsonGenerator json, View<Health> view, Position base) {
    Optional<Changes<Health>> known = view.changesSince(base);
    Changes<Health> changes = known.orElseGet(() -> new Changes<>(view.rows(), List.of()));
    json.writeStartArray();
    json.writeStartObject();
    json.writeNumberProperty("Timeline", view.position().timeline());
    json.writeNumberProperty("Permissions", view.position().permissions());
    json.writeNumberProperty("Index", view.index());
    json.writeBooleanProperty("Whole", known.isEmpty());
    json.writeEndObject();
    for (Bytes id : changes.removed()) {
      json.writeStartObject();
      json.writeBinaryProperty("Id", id.shared());
      json.writeEndObject();
    }
    for (Health instance : changes.changed()) {
      json.writeStartObject();
      json.writeBinaryProperty("Id", view.subject().id(instance).shared());
      json.writeName("Instance");
      InstanceJson.HEALTH.write(json, instance);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
