package org.consulkv.watch;

import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// A selection of rows of the activity log. An empty string selects any.
///
/// @param keyPrefix null for any row; the empty prefix selects the rows of all keys
/// @param recoveries selects only failures and their recoveries, whatever `failuresOnly` says
public record ActivityQuery(
    String service,
    String node,
    @Nullable String keyPrefix,
    String filter,
    boolean failuresOnly,
    boolean recoveries) {
  public static final Duration WAIT = Duration.ofMinutes(1);

  /// Ends a request whose connection has died in silence.
  public static final Duration TIMEOUT = Duration.ofSeconds(90);

  /// The same for a blocking query, whose wait comes on top.
  public static final Duration WAIT_TIMEOUT = TIMEOUT.minus(WAIT);

  public ActivityQuery {
    if (keyPrefix != null && keyPrefix.startsWith("/")) {
      keyPrefix = keyPrefix.substring(1);
    }
  }

  /// Without the selection of recoveries.
  public ActivityQuery(
      String service,
      String node,
      @Nullable String keyPrefix,
      String filter,
      boolean failuresOnly) {
    this(service, node, keyPrefix, filter, failuresOnly, false);
  }

  /// Returns the request for the earliest rows.
  public Request request(Transport client, long limit) {
    return request(client, limit, TIMEOUT);
  }

  public Request request(Transport client, long limit, Duration timeout) {
    Request request = client.withTimeout(timeout).get("/v1/activity");
    parameters(limit).forEach(request::param);
    return request;
  }

  /// Returns the parameters of that request, to which the caller may add.
  public SortedMap<String, String> parameters(long limit) {
    SortedMap<String, String> parameters =
        new TreeMap<>(
            Map.of(
                "limit",
                Long.toString(limit),
                "service",
                service,
                "node",
                node,
                "filter",
                expression()));
    parameters.values().removeIf(String::isEmpty);
    if (keyPrefix != null) {
      parameters.put("key", keyPrefix);
    }
    if (recoveries) {
      parameters.put("recoveries", "");
    }
    return parameters;
  }

  private String expression() {
    if (!failuresOnly || recoveries) {
      return filter;
    }
    return filter.isEmpty() ? "Failure == true" : "(" + filter + ") and Failure == true";
  }

  /// Whether the changes of keys belong between the rows. They have no service or node, are no
  /// failures, and only a server can evaluate a filter.
  public boolean includesKeyChanges() {
    return service.isEmpty() && node.isEmpty() && !recoveries && expression().isEmpty();
  }
}
