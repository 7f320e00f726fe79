package org.consulkv.rollout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimelineHeader;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.QueryCursor;

/// The instances of a service at one index.
///
/// @param isFiltered whether there are instances that the token may not read
/// @param cluster the cluster and restore of its index; empty if the server does not say
public record InstanceList(List<Instance> instances, boolean isFiltered, String cluster) {

  /// The time that a request may take beyond its wait. After it, the cluster counts as lost.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Reads the list at once.
  ///
  /// @throws ClientError if the request fails
  public static InstanceList read(Transport client, String service) {
    return of(request(client, service).send());
  }

  /// Reads the list when it has changed, or when the wait has ended.
  ///
  /// @throws ClientError if the request fails
  public static InstanceList next(
      Transport client, String service, QueryCursor cursor, Duration wait)
      throws InterruptedException {
    return of(cursor.send(request(client, service), wait));
  }

  /// Returns the list with digests in place of the published names of versions.
  public InstanceList withDigests(VersionNames names) {
    return new InstanceList(
        instances.stream().map(it -> it.renamed(names::digest)).toList(), isFiltered, cluster);
  }

  /// Asks for the leader's list: with `discovery_max_stale`, an agent would repeat the last one
  /// during an outage, and that time would count as baked.
  private static Request request(Transport client, String service) {
    return TimelineHeader.ask(
        HealthCalls.service(client.withTimeout(TIMEOUT), service).param("leader", ""));
  }

  private static InstanceList of(Response response) {
    try (response) {
      response.expect(200);
      List<Instance> instances = new ArrayList<>();
      while (response.nextElement() instanceof JsonObject entry) {
        instances.add(Instance.of(entry));
      }
      return new InstanceList(instances, response.isFiltered(), TimelineHeader.of(response));
    }
  }
}
