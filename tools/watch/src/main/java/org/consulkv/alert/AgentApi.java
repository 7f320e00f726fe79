package org.consulkv.alert;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// The HTTP API as a shared watch uses it. The simulator has its own implementation.
///
/// Threading: thread-safe; calls block.
public interface AgentApi {
  /// Longer than the wait of any blocking query of a shared watch.
  Duration TIMEOUT = Duration.ofSeconds(10);

  /// A response with status 200, 404 or 409.
  record Reply(int status, String index, String body) {
    @Nullable Object json() {
      try {
        return JsonReader.read(body.getBytes(StandardCharsets.UTF_8));
      } catch (JsonError e) {
        throw new ClientError("malformed response: " + e.getMessage());
      }
    }
  }

  /// @param parameters not yet encoded
  /// @throws ClientError for any other status, and without a response within [#TIMEOUT]
  Reply send(String method, String path, SortedMap<String, String> parameters, String body);

  static AgentApi of(Transport client) {
    return (method, path, parameters, body) -> {
      Request request = client.withTimeout(TIMEOUT).request(method, path);
      parameters.forEach(request::param);
      if (!method.equals("GET")) {
        request.body(body.getBytes(StandardCharsets.UTF_8));
      }
      try (Response response = request.send()) {
        response.expect(200, 404, 409);
        return new Reply(response.status(), response.header("X-Consul-Index"), response.text());
      }
    };
  }

  /// Returns parameters from their names and values, in turn.
  static SortedMap<String, String> parameters(String... pairs) {
    SortedMap<String, String> parameters = new TreeMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    return parameters;
  }
}
