package org.consulkv.rollout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// The instances of a service at one index.
///
/// @param isFiltered whether there are instances that the token may not read
public record InstanceList(List<Instance> instances, long index, boolean isFiltered) {

  /// The time that a request may take beyond its wait. After it, the cluster counts as lost.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Reads the list when its index is above `after`, or when the wait has ended. It asks for the
  /// leader's list: with `discovery_max_stale`, an agent would repeat the last one during an
  /// outage, and that time would count as baked.
  ///
  /// @param after 0 to read it at once
  /// @throws ClientError if the request fails
  public static InstanceList read(Transport client, String service, long after, Duration wait) {
    Request request =
        client
            .withTimeout(wait.plus(TIMEOUT))
            .get("/v1/health/service/" + PercentEncoding.segment(service))
            .param("leader", "");
    request.paramIf(after > 0, "index", Long.toString(after));
    request.paramIf(after > 0, "wait", Math.max(1, wait.toMillis()) + "ms");
    try (Response response = request.sendOk()) {
      List<Instance> instances = new ArrayList<>();
      while (response.nextElement() instanceof JsonObject entry) {
        instances.add(Instance.of(entry));
      }
      return new InstanceList(
          instances,
          Response.parseIndex(response.header("X-Consul-Index")),
          response.header("X-Consul-Results-Filtered-By-ACLs").equals("true"));
    }
  }
}
