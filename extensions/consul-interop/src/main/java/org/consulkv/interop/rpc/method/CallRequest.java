package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.base.text.Quoting;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BinaryNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The request of a [Call], which is decoded when it is first needed.
///
/// Threading: as its call.
abstract class CallRequest {
  /// The largest memory of a compiled filter for each character of its text.
  private static final int FILTER_BYTES = 16;

  final Method method;

  /// The call as the agent or another server has sent it.
  final ConsulCall sent;

  private @Nullable JsonNode head;
  private @Nullable JsonNode request;

  /// Reads a value from a part of a request.
  interface BodyReader<T> {
    T read(JsonObject fields) throws JsonDecodeException;
  }

  CallRequest(Method method, ConsulCall sent) {
    this.method = method;
    this.sent = sent;
  }

  /// Whether it is decoded on a worker, and only after its caller was authenticated.
  boolean isLong() {
    return sent.request().length() > MemoryBudget.SMALL_BYTES;
  }

  /// Whether the agent certainly has this release or a later one.
  boolean isAtLeast(ConsulRelease release) {
    return sent.release().isAtLeast(release);
  }

  /// A shape for the reply, with the fields that the agent knows.
  Shape shape(String name) {
    return Shapes.of(name, sent.release());
  }

  /// As [#shape(String)], if the keys of the request prove a release that gossip may not know yet.
  Shape shape(String name, ConsulRelease proven) {
    return isAtLeast(proven) ? shape(name) : Shapes.of(name, proven);
  }

  QueryOptions options() {
    Consistency consistency =
        head().has("RequireConsistent")
            ? Consistency.CONSISTENT
            : head().has("AllowStale") ? Consistency.STALE : Consistency.DEFAULT;
    long queryBytes = sent.request().length() + (long) FILTER_BYTES * text("Filter").length();
    return new QueryOptions(
        consistency, QueryOptions.ANY_AGE, 0, QueryOptions.NEVER, 0, 0, queryBytes);
  }

  /// Whether the request selects by content. Its reply must then not say that permissions have
  /// removed something, or the caller would learn whether hidden data matches.
  boolean selectsByContent() {
    return request().has("Filter")
        || request().has("TagFilter")
        || request().has("ServiceAddress")
        || !field("NodeMetaFilters").isEmpty();
  }

  boolean blocks() {
    return head().has("MinQueryIndex");
  }

  /// The requested wait of a blocking query; zero for the default.
  Duration maxWait() {
    return Duration.ofNanos(head().path("MaxQueryTime").asLong(0));
  }

  /// The scalar fields of the request, which are known before its caller is authenticated.
  JsonNode head() {
    if (head == null) {
      head = isLong() ? WireDecoder.head(method.request, sent.request()) : request();
    }
    return head;
  }

  JsonNode request() {
    if (request == null) {
      request = method.unknown.check(method.decoder.apply(sent.request()));
    }
    return request;
  }

  /// A field of the request; a missing node if it has its zero value.
  JsonNode field(String name) {
    return request().path(name);
  }

  /// Whether the request has a field, even with its zero value. Agents send all fields of their
  /// release, so this identifies the form of the reply that they expect.
  boolean hasKey(String name) {
    return WireDecoder.hasKey(sent.request(), name);
  }

  /// A field that is a map, which the method may change; empty if the request lacks it.
  ObjectNode fields(String name) {
    return field(name) instanceof ObjectNode map ? map : object();
  }

  /// A new object with those of the named fields that the request has.
  ObjectNode only(String... names) {
    ObjectNode part = object();
    Stream.of(names).filter(request()::has).forEach(name -> part.set(name, field(name)));
    return part;
  }

  String text(String name) {
    return field(name).asString("");
  }

  boolean flag(String name) {
    return field(name).asBoolean(false);
  }

  /// A text that must not be empty.
  String required(String name) {
    return required(field(name), name);
  }

  static String required(JsonNode field, String name) {
    if (field.asString("").isEmpty()) {
      throw ApiException.refused(name + ": must not be empty");
    }
    return field.asString("");
  }

  <T> Filter<T> filter(Selectors<T> selectors) {
    return Filter.parse(text("Filter"), selectors);
  }

  /// Reads a part of the request with the mapping that the HTTP API uses for it.
  <T> T decode(JsonNode part, BodyReader<T> reader) {
    WireDecoder.requireSize(part, method.bodyBytes, JsonReader.MAX_VALUES);
    try {
      return reader.read(JsonObject.of(part));
    } catch (JsonDecodeException e) {
      throw malformed(e);
    }
  }

  /// Returns a part of the request as JSON, for the readers of free-form documents.
  byte[] document(JsonNode part) {
    WireDecoder.requireSize(part, method.bodyBytes, JsonReader.MAX_VALUES);
    return JsonBody.print(part).shared();
  }

  static ApiException malformed(JsonDecodeException e) {
    return new ApiException(ErrorKind.BAD_REQUEST, "Request decode failed: " + e.getMessage(), e);
  }

  ApiException unknown(String field) {
    return ApiException.refused("unknown " + field + " " + Quoting.go(text(field)));
  }

  static List<String> texts(JsonNode list) {
    List<String> texts = new ArrayList<>();
    list.forEach(each -> texts.add(each.asString("")));
    return List.copyOf(texts);
  }

  static Bytes bytes(JsonNode field) {
    return field instanceof BinaryNode binary ? Bytes.owning(binary.binaryValue()) : Bytes.EMPTY;
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
