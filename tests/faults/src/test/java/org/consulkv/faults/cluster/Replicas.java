package org.consulkv.faults.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Compares the state of servers by the checksums that they keep of it.
public final class Replicas {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final ObjectMapper JSON = new ObjectMapper();

  private Replicas() {}

  /// Waits until all servers had the same state at the same recent index.
  ///
  /// @throws AssertionError if their states differ, or a server does not catch up
  public static void assertAgree(List<Node> servers) {
    for (Node other : servers.subList(1, servers.size())) {
      Await.until(
          TimeLimits.HANG,
          () -> agree(servers.getFirst(), other),
          () ->
              "%s has applied what %s has%s"
                  .formatted(name(other), name(servers.getFirst()), other.tail()));
    }
  }

  /// @return false if they have no index in common
  private static boolean agree(Node one, Node other) {
    Map<Long, String> there = checksums(other);
    for (Map.Entry<Long, String> here : checksums(one).descendingMap().entrySet()) {
      String theirs = there.get(here.getKey());
      if (theirs != null && !theirs.equals(here.getValue())) {
        throw new AssertionError(
            "the contents of %s and %s differ at index %d%s%s"
                .formatted(name(one), name(other), here.getKey(), one.tail(), other.tail()));
      }
      if (theirs != null) {
        return true;
      }
    }
    return false;
  }

  private static String name(Node node) {
    return node.settings().name();
  }

  private static NavigableMap<Long, String> checksums(Node asked) {
    NavigableMap<Long, String> checksums = new TreeMap<>();
    if (asked.client().get("/v1/operator/raft/checksums", RESPONSE_TIMEOUT)
            instanceof Answer.Reply reply
        && reply.status() == 200) {
      for (JsonNode one : read(reply.body())) {
        checksums.put(one.path("Index").asLong(), one.path("Checksum").asString());
      }
    }
    return checksums;
  }

  private static JsonNode read(String json) {
    return JSON.readTree(json);
  }
}
