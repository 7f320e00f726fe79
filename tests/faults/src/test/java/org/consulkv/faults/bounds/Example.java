package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/// A valid request for an operation of the API.
///
/// @param path with variables in braces
/// @param operation its description in the OpenAPI document
/// @param values of variables and query parameters
/// @param marks the words of `examples.txt` that begin with `@` or `!`
record Example(
    String method,
    String path,
    JsonNode operation,
    Map<String, String> values,
    Set<String> marks,
    String body) {
  private static final AtomicInteger REQUESTS = new AtomicInteger();

  String name() {
    return operation.get("operationId").stringValue();
  }

  boolean expects(Request.Response response) {
    return marks.stream()
        .filter(mark -> mark.startsWith("@"))
        .findAny()
        .map(mark -> mark.equals("@" + response.status()))
        .orElse(response.isSuccess());
  }

  Example with(String name, String value) {
    var changed = new LinkedHashMap<>(values);
    changed.put(name, value);
    return new Example(method, path, operation, changed, marks, body);
  }

  Example withBody(String other) {
    return new Example(method, path, operation, values, marks, other);
  }

  Request request() {
    return request("", "");
  }

  /// @param parameters further encoded parameters
  /// @param headers further lines, each with its line end
  Request request(String parameters, String headers) {
    String target = path;
    var query = new StringJoiner("&");
    for (Map.Entry<String, String> value : values.entrySet()) {
      String variable = "{" + value.getKey() + "}";
      String encoded = URLEncoder.encode(value.getValue(), UTF_8).replace("%2F", "/");
      if (path.contains(variable)) {
        target = target.replace(variable, encoded);
      } else {
        query.add(value.getKey() + "=" + encoded);
      }
    }
    return new Request(method, target + "?" + query.add(parameters), headers, numbered(body));
  }

  static String numbered(String body) {
    return body.replace("$n", Integer.toString(REQUESTS.incrementAndGet())).replace('%', '0');
  }
}
