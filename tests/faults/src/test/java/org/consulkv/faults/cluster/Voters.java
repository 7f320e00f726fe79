package org.consulkv.faults.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The voters of the Raft group, as a server reports them.
public final class Voters {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final ObjectMapper JSON = new ObjectMapper();

  private Voters() {}

  /// The Raft id of the voter with this name.
  public static Optional<String> id(Node asked, String name) {
    return Optional.ofNullable(idsByName(asked).get(name));
  }

  /// Waits until each of these servers reports exactly them as the voters.
  ///
  /// @throws AssertionError after the time limit
  public static void awaitAllSee(List<Node> servers) {
    var names = new TreeSet<>(servers.stream().map(node -> node.settings().name()).toList());
    for (Node server : servers) {
      Await.until(
          TimeLimits.HANG,
          () -> idsByName(server).keySet().equals(names),
          () ->
              "%s has the voters %s, not %s%s"
                  .formatted(server.settings().name(), idsByName(server), names, server.tail()));
    }
  }

  private static Map<String, String> idsByName(Node asked) {
    Map<String, String> voters = new TreeMap<>();
    if (asked.client().get("/v1/operator/raft/configuration?stale", RESPONSE_TIMEOUT)
            instanceof Answer.Reply reply
        && reply.status() == 200) {
      for (JsonNode server : read(reply.body()).path("Servers")) {
        if (server.path("Voter").asBoolean()) {
          voters.put(server.path("Node").asString(), server.path("ID").asString());
        }
      }
    }
    return voters;
  }

  private static JsonNode read(String json) {
    return JSON.readTree(json);
  }
}
