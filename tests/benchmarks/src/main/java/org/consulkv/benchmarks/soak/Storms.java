package org.consulkv.benchmarks.soak;

import java.io.IOException;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.consulkv.benchmarks.load.Heartbeats;
import org.consulkv.benchmarks.load.RetryStorm;

/// Runs a [RetryStorm] through all agents while other clients hold locks and renew their sessions.
/// Unlike other faults, one storm fails the run: if the cluster does not recover, or a lock is
/// lost.
///
/// Threading: confined to the main thread.
final class Storms {
  private static final int LOCKS = 12;

  private final Cluster cluster;
  private final Api api;
  private final Verdict verdict;
  private final StringBuilder summaries = new StringBuilder();

  Storms(Cluster cluster, HttpClient http, Verdict verdict) {
    this.cluster = cluster;
    this.api = Api.plain(http, cluster.server(0));
    this.verdict = verdict;
  }

  void run(int round) throws IOException, InterruptedException {
    String token = api.put("acl/token", "{'ExpirationTTL':'2m','Policies':[{'Name':'soak'}]}");
    List<Integer> ports = cluster.agents().stream().map(agent -> agent.ports().http()).toList();
    String prefix = "kv/held/" + round + "/";
    List<String> sessions = createSessions();
    List<String> renewals =
        sessions.stream()
            .map(id -> "/v1/session/renew/" + id + "?token=" + Agent.ROOT_TOKEN)
            .toList();
    try (var heartbeats = new Heartbeats(ports, renewals)) {
      acquireLocks(prefix, sessions);
      RetryStorm storm = RetryStorm.run(ports, Api.field(token, "SecretID"));
      String name = "the storm of round " + round;
      if (!storm.recovered()) {
        verdict.fail("the cluster did not recover from " + name);
      }
      cluster.await("the locks after " + name, () -> requireLocks(prefix, name));
      summaries.append(
          String.format(
              Locale.ROOT,
              "Storm of round %s: %s; renewals: %s\n",
              round,
              storm.summary(),
              heartbeats.finish()));
    }
  }

  /// The key of a lock is deleted with its session.
  private List<String> createSessions() throws IOException {
    List<String> sessions = new ArrayList<>();
    for (int i = 0; i < LOCKS; i++) {
      sessions.add(
          Api.field(
              api.put("session/create", "{'TTL':'10s','Behavior':'delete','NodeChecks':[]}"),
              "ID"));
    }
    return sessions;
  }

  /// Renews each session first, so that one which expires before its heartbeats start fails the
  /// preparation, and does not count as lost in the storm.
  private void acquireLocks(String prefix, List<String> sessions) throws IOException {
    api.put(prefix + "marker?ttl=10m", ""); // so that the list is never answered with 404
    for (String session : sessions) {
      api.put("session/renew/" + session, "");
      api.put(prefix + session + "?acquire=" + session, "");
    }
  }

  private void requireLocks(String prefix, String storm) throws IOException {
    int held = api.get(prefix + "?recurse&consistent").split("\"Session\"", -1).length - 1;
    if (held != LOCKS) {
      verdict.fail((LOCKS - held) + " of " + LOCKS + " locks were lost in " + storm);
    }
  }

  /// One line for each storm.
  String summaries() {
    return summaries.toString();
  }
}
