package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.format.json.JsonType.Writer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/// The result of an operation, as the material of a reply.
///
/// @param filtered whether the reply reports that the caller's permissions have removed something
record Answer(long index, ReplicaStatus.Contact contact, JsonBody body, boolean filtered) {
  static final ReplicaStatus.Contact CURRENT = new ReplicaStatus.Contact(true, Duration.ZERO);

  /// Writes nil for a missing value.
  static <T> Writer<Optional<T>> orNil(Writer<T> writer) {
    return (json, found) -> {
      if (found.isPresent()) {
        writer.write(json, found.get());
      } else {
        json.writeNull();
      }
    };
  }

  /// Writes nil for an empty list, which agents report as status 404.
  static <T> Writer<List<T>> nilIfEmpty(Writer<List<T>> writer) {
    Writer<Optional<List<T>>> optional = orNil(writer);
    return (json, list) ->
        optional.write(json, list.isEmpty() ? Optional.empty() : Optional.of(list));
  }

  /// The reply of a method that reports nothing.
  static JsonNode nothing(@Nullable Object result) {
    return NullNode.getInstance();
  }

  /// The fields that the reply to every read has.
  static ObjectNode meta(long index, ReplicaStatus.Contact contact) {
    return Call.object()
        .put("Index", Math.max(1, index))
        .put("KnownLeader", contact.knownLeader())
        .put("LastContact", contact.last().toNanos());
  }

  ObjectNode meta() {
    ObjectNode meta = meta(index, contact);
    return filtered ? meta.put("ResultsFilteredByACLs", true) : meta;
  }

  boolean isMissing() {
    return body.isNull();
  }

  /// The result without parsing it.
  JsonNode value() {
    return new POJONode(body);
  }

  /// The parsed result, which must be short.
  JsonNode tree() {
    return body.tree();
  }

  /// The reply to a read that has the result in one field.
  ObjectNode as(String field) {
    return meta().set(field, value());
  }

  /// The reply to a read that has the fields of the result.
  ObjectNode inline() {
    return as(WireEncoder.INLINE);
  }
}
