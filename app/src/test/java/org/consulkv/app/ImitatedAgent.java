package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.ConsulCaller.json;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Speaks as a client agent of a release of Consul that cannot be run in tests. Its requests have
/// every key that the release sends, and it reads only the fields that the release knows. Both come
/// from [AgentTypes].
///
/// Requests are JSON with single quotes, and name only the fields that are not empty.
///
/// Threading: thread-safe.
final class ImitatedAgent {
  /// 16 for Consul 1.16.
  final int minor;

  final AgentTypes types;
  private final ConsulCaller caller;
  private final String token;

  /// @param token for the requests that name none
  ImitatedAgent(TestAgent server, int minor, String token) {
    this(new ConsulCaller(server, "1." + minor + ".4"), minor, token);
  }

  ImitatedAgent(ConsulCaller caller, int minor, String token) {
    this.caller = caller;
    this.minor = minor;
    this.token = token;
    types = new AgentTypes(minor);
  }

  /// Returns the reply as the agent decodes it. Fails if the server answers with an error.
  JsonNode call(String method, String request) {
    return call(method, json(request));
  }

  JsonNode call(String method, JsonNode request) {
    return decode(method, caller.call(method, encode(method, request)));
  }

  /// Returns the text of the server's error; empty if the call succeeds.
  String error(String method, String request) {
    return caller.call(method, encode(method, json(request))) instanceof String text ? text : "";
  }

  /// Starts a call, such as a blocking query, and returns its reply undecoded.
  CompletableFuture<Bytes> start(String method, String request) {
    return caller.start(method, encode(method, json(request)));
  }

  /// Reads a reply of [#start].
  JsonNode read(String method, Bytes reply) {
    return decode(method, WireDecoder.values(reply, 1).getFirst());
  }

  private JsonNode decode(String method, @Nullable Object reply) {
    assertThat(reply instanceof String error ? error : "")
        .as("error of %s for 1.%d", method, minor)
        .isEmpty();
    return types.read(method + ".reply", WireDecoder.convert(Shape.Scalar.ANY, "", reply));
  }

  private Bytes encode(String method, JsonNode request) {
    String type = method + ".request";
    JsonNode known = types.read(type, request);
    ObjectNode filled = (ObjectNode) request.deepCopy();
    if (known.has("Token") && !request.has("Token")) {
      filled.put("Token", token);
    }
    if (known.has("Datacenter") && !request.has("Datacenter")) {
      filled.put("Datacenter", "dc1");
    }
    return types.write(type, filled);
  }
}
