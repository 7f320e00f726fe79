package org.consulkv.client;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimelineHeader;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// Publishes a [ConfigStatus] with the cluster and restore to which its indexes belong.
///
/// The index of the loaded keys follows the current cluster, because the application watches them.
/// That of a refusal belongs to the cluster in which it first appears, and is 0 in any other.
///
/// Threading: confined to the task of the heartbeats.
final class ConfigNotes {
  /// A restore may leave the status as it is.
  private static final Duration REFRESH = Duration.ofMinutes(1);

  private final Supplier<ConfigStatus> source;
  private @Nullable ConfigStatus last;
  private long readNanos;

  /// Empty if the agent does not say, or has not answered since the status changed.
  private String cluster = "";

  private boolean hasRead;

  /// Empty until it is known.
  private String clusterOfRefusal = "";

  private boolean isRefusalForeign;

  ConfigNotes(Supplier<ConfigStatus> source) {
    this.source = source;
  }

  /// Returns the notes of the check that carries the status. May block for one request.
  String current(Transport agent) {
    ConfigStatus status = source.get();
    if (!status.equals(last)) {
      hasRead = false;
      cluster = "";
      if (last == null || refusedIndex(last) != refusedIndex(status)) {
        clusterOfRefusal = "";
        isRefusalForeign = false;
      }
      last = status;
    }
    if (!hasRead || agent.clock().since(readNanos).compareTo(REFRESH) >= 0) {
      readCluster(agent, status.prefixes().get(0));
    }
    if (clusterOfRefusal.isEmpty()) {
      clusterOfRefusal = cluster;
    }
    isRefusalForeign |= !cluster.isEmpty() && !cluster.equals(clusterOfRefusal);
    return status.toNotes(cluster, isRefusalForeign);
  }

  /// A stale read does not hold up the heartbeats during an election.
  private void readCluster(Transport agent, String prefix) {
    Request request =
        KvCalls.keys(agent.forHints(), prefix).param("separator", "/").param("stale", "");
    try (Response response = TimelineHeader.ask(request).send()) {
      hasRead = response.status() < 500 && response.status() != 429;
      if (hasRead) {
        cluster = TimelineHeader.of(response);
        readNanos = agent.clock().nanos();
      }
    } catch (ClientError _) {
      hasRead = false; // the heartbeats report an outage, and the next one asks again
    }
  }

  private static long refusedIndex(ConfigStatus status) {
    ConfigStatus.Refusal refusal = status.refusal();
    return refusal == null ? 0 : refusal.index();
  }
}
