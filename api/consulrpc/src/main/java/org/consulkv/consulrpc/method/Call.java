package org.consulkv.consulrpc.method;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Quoting;
import org.consulkv.consulrpc.api.ApiResponse;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;

/// One call of a Consul agent: its request as JSON, and its way to the API.
///
/// Threading: confined to one step of the call at a time.

final class Call {
  private final Methods methods;
  private final Bytes encoded;
  private final JsonNode request;
  private final RpcPeer peer;
  private final RunningCall running;

  Call(Methods methods, Bytes encoded, JsonNode request, RpcPeer peer, RunningCall running) {
    this.methods = methods;
    this.encoded = encoded;
    this.request = request;
    this.peer = peer;
    this.running = running;
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static RpcException refused(String message) {
    return new RpcException(Reason.REFUSED, message);
  }

  /// The request as it was sent.
  Bytes encoded() {
    return encoded;
  }

  /// A field of the request; a missing node if it has its zero value.
  JsonNode field(String name) {
    return request.path(name);
  }

  /// A field that is a map, which the method may change; empty if the request lacks it.
  ObjectNode fields(String name) {
    return field(name) instanceof ObjectNode map ? map : object();
  }

  /// A new object with those of the named fields that the request has.
  ObjectNode only(String... names) {
    ObjectNode part = object();
    Stream.of(names).filter(request::has).forEach(name -> part.set(name, request.get(name)));
    return part;
  }

  String text(String name) {
    return field(name).asText();
  }

  boolean flag(String name) {
    return field(name).asBoolean();
  }

  static Bytes bytes(JsonNode field) {
    return field instanceof BinaryNode binary ? Bytes.owning(binary.binaryValue()) : Bytes.EMPTY;
  }

  /// An unsigned number, as a parameter.
  static String number(JsonNode field) {
    return field.isNumber() ? field.asText() : "0";
  }

  /// The datacenter that the call is for.
  String datacenter() {
    return text("Datacenter").isEmpty() ? methods.datacenter() : text("Datacenter");
  }

  /// Whether the call is for another datacenter, whose servers may not serve Consul's agents.
  boolean isRemote() {
    return !datacenter().equals(methods.datacenter());
  }

  RpcException unknown(String field) {
    return refused("unknown " + field + " " + Quoting.go(text(field)));
  }

  /// Sends a read with the options of the request. Status 404 with an index is no failure.
  CompletableFuture<Answer> read(HttpEquivalent read) {
    return read(read, text("Filter"));
  }

  /// Sends a read with another filter than that of the request.
  CompletableFuture<Answer> read(HttpEquivalent read, String filter) {
    return send(withOptions(read, filter), head -> head.status() == 404 && head.index() != 0);
  }

  /// Adds the options of a read: consistency, blocking and the filter.
  HttpEquivalent withOptions(HttpEquivalent read) {
    return withOptions(read, text("Filter"));
  }

  private HttpEquivalent withOptions(HttpEquivalent read, String filter) {
    return read.with("index", text("MinQueryIndex"))
        .with("wait", field("MaxQueryTime").isMissingNode() ? "" : text("MaxQueryTime") + "ns")
        .with("stale", flag("AllowStale") && !flag("RequireConsistent"))
        .with("consistent", flag("RequireConsistent"))
        .with("filter", filter);
  }

  CompletableFuture<Answer> send(HttpEquivalent sent, JsonNode body) {
    return send(sent.body(JsonBody.print(body)));
  }

  /// Sends a request with the token of the call, to its datacenter. Fails unless the status is 200.
  CompletableFuture<Answer> send(HttpEquivalent sent) {
    return send(sent, _ -> false);
  }

  /// @param expected selects other responses that are no failure
  CompletableFuture<Answer> send(HttpEquivalent sent, Predicate<ApiResponse> expected) {
    return sendAs(text("Token"), sent, expected);
  }

  CompletableFuture<Answer> sendAs(
      String token, HttpEquivalent sent, Predicate<ApiResponse> expected) {
    sent.token(token).with("dc", isRemote() ? datacenter() : "");
    return methods
        .api()
        .send(sent, peer, running)
        .thenCompose(
            response -> methods.answer(expected.test(response) ? response : response.requireOk()));
  }
}
