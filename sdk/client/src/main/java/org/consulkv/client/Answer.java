package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// A response with a status below 500, whose body may be read repeatedly. The methods that read it
/// throw a [ConsulException] if it is an error.
///
/// Threading: confined to one thread.
final class Answer {
  private static final long RECENT_CONTACT_MILLIS = 1000;

  private final Response response;
  private byte @Nullable [] body;

  Answer(Response response) {
    this.response = response;
  }

  /// Sends a request.
  static Answer to(Request request) {
    try {
      return new Answer(request.send());
    } catch (ClientError e) {
      throw ConsulException.of(e);
    }
  }

  Response response() {
    return response;
  }

  int status() {
    return response.status();
  }

  long index() {
    try {
      return response.index();
    } catch (ClientError e) {
      throw ConsulException.of(e);
    }
  }

  void requireOk() {
    if (status() / 100 != 2) {
      throw ConsulException.of(response.unexpected());
    }
  }

  /// Throws if the ACLs have rolled back a transaction, whose status is then that of a conflict.
  void requirePermitted() {
    Request request = response.request();
    ClientError error =
        ClientError.ofResponse(
            request.path(), status(), response::header, new String(body(), UTF_8));
    if (error.kind() == FailureKind.FORBIDDEN) {
      throw ConsulException.of(error.ofCall(request.describe()));
    }
  }

  /// Also that of an error.
  byte[] body() {
    if (body == null) {
      body = response.bytes();
    }
    return body;
  }

  String text() {
    requireOk();
    return new String(body(), UTF_8);
  }

  <T> T object(Function<JsonObject, T> convert) {
    requireOk();
    return parse(body(), json -> convert.apply(JsonObject.expect(json)));
  }

  /// The outcome of a write.
  boolean isTrue() {
    requireOk();
    return parse(
        body(), json -> JsonObject.expectList(Arrays.asList(json), Boolean.class).getFirst());
  }

  <T> List<T> list(Function<JsonObject, T> convert) {
    return parse(listBody(), json -> each(json, convert));
  }

  /// Reads JSON and converts it. What does not fit is a malformed response.
  static <T> T parse(byte[] text, Function<@Nullable Object, T> convert) {
    try {
      return convert.apply(JsonReader.readStrict(text));
    } catch (JsonError | IllegalArgumentException e) {
      String problem =
          text.length == 0 ? "the body is empty" : "unexpected JSON: " + e.getMessage();
      throw ConsulException.malformed(problem, e);
    }
  }

  /// Converts the objects of a list.
  static <T> List<T> each(@Nullable Object list, Function<JsonObject, T> convert) {
    List<T> converted = new ArrayList<>();
    for (JsonObject element : JsonObject.expectList(list, JsonObject.class)) {
      converted.add(convert.apply(element));
    }
    return Collections.unmodifiableList(converted);
  }

  /// Status 404 is an empty list only with an index: otherwise it comes from a proxy or a wrong
  /// address.
  byte[] listBody() {
    if (status() == 404 && !response.header("X-Consul-Index").isEmpty()) {
      return new byte[] {'[', ']'};
    }
    requireOk();
    return body();
  }

  boolean isEmptyList() {
    byte[] list = listBody();
    return list.length < 8 && new String(list, UTF_8).strip().equals("[]");
  }

  /// The answers of the streaming backend to blocking queries never claim to know a leader.
  boolean hasLeader() {
    return !response.header("X-Consul-KnownLeader").equals("false")
        || response.header("X-Consul-Query-Backend").equals("streaming");
  }

  /// A server still names its leader for some time after that has failed.
  boolean hasRecentLeader() {
    String millis = response.header("X-Consul-LastContact");
    return hasLeader() && (millis.isEmpty() || Long.parseLong(millis) < RECENT_CONTACT_MILLIS);
  }

  boolean isFromStaleRead() {
    return hasFlag("stale") || response.header("X-Consul-Effective-Consistency").equals("stale");
  }

  /// Returns the end of a message about missing data, if access control may be the reason;
  /// otherwise nothing. Agents report filtering only to callers with a token. They deny a single
  /// key openly.
  String hiddenNote() {
    if (response.isFiltered()) {
      return "; ACLs hid data that the token may not read";
    }
    Request request = response.request();
    return (hasFlag("recurse") || hasFlag("keys") || request.path().startsWith("/v1/health/"))
            && response.header("X-Consul-Default-ACL-Policy").equals("deny")
            && request.transport().token().isEmpty()
        ? "; ACLs may hide data, because the client has no token: set CONSUL_HTTP_TOKEN or"
            + " CONSUL_HTTP_TOKEN_FILE"
        : "";
  }

  private boolean hasFlag(String name) {
    List<String> params = response.request().params();
    return params.contains(name) || params.contains(name + "=");
  }
}
