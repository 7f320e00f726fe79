package org.consulkv.protocol.presence;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decides when a presence request is opened, and when one is closed.
///
/// The agent makes the check critical when the client closes the last request. So no timeout may
/// close one: an agent that is silent may only be paused, and would then take a living instance out
/// of discovery. A request is closed only after a newer one was accepted.
///
/// Silence can also mean a dead connection. So another request is opened beside a silent one, up to
/// a limit. Beyond that, heartbeats alone apply.
///
/// For an agentless instance or a key, the leader counts only the request that it has seen last, on
/// whichever agent. That need not be the one that was opened last. So a request is closed only for
/// one that was opened after its answer, or after it has been silent; and if an older one is
/// accepted late, a new one is opened to supersede it.
///
/// Threading: not thread-safe.
///
/// @param <C> identifies a request
final class PresenceRequests<C> {
  private static final int MAX_REQUESTS = 4;

  /// Three of the agent's intervals between lines.
  static final Duration SILENCE = Duration.ofSeconds(30);

  private enum Phase {
    SENT,
    ACCEPTED
  }

  private record Open(
      String agent, Phase phase, long sentNanos, long acceptedNanos, long heardNanos) {
    boolean precedes(Open other) {
      return phase == Phase.ACCEPTED && other.sentNanos - acceptedNanos > 0;
    }

    boolean isSilent(long nowNanos) {
      return nowNanos - heardNanos > SILENCE.toNanos();
    }
  }

  /// The oldest first.
  private final Map<C, Open> requests = new LinkedHashMap<>();

  void sent(C call, String agent, long nowNanos) {
    requests.put(call, new Open(agent, Phase.SENT, nowNanos, 0, nowNanos));
  }

  /// Learns of the head or of a later part of a stream.
  void heard(C call, long nowNanos) {
    Open old = requests.get(call);
    if (old != null) {
      long acceptedNanos = old.phase == Phase.SENT ? nowNanos : old.acceptedNanos;
      requests.put(
          call, new Open(old.agent, Phase.ACCEPTED, old.sentNanos, acceptedNanos, nowNanos));
    }
  }

  /// Returns false if the request had ended before.
  boolean ended(C call) {
    return requests.remove(call) != null;
  }

  /// @param agentless whether the requests to all agents count together
  boolean needsAnother(String agent, boolean agentless, long nowNanos) {
    List<Open> open = requests.values().stream().filter(it -> it.agent.equals(agent)).toList();
    return open.size() < MAX_REQUESTS
        && (open.stream().allMatch(it -> it.isSilent(nowNanos)) || (agentless && isOvertaken()));
  }

  /// Whether the leader may have seen an older request after the newest one.
  private boolean isOvertaken() {
    List<Open> older = new ArrayList<>(requests.values());
    Open newest = older.remove(older.size() - 1);
    return newest.phase == Phase.ACCEPTED
        && older.stream().anyMatch(old -> old.phase == Phase.ACCEPTED && !old.precedes(newest));
  }

  /// Returns the requests that may be closed.
  List<C> superseded(boolean agentless, long nowNanos) {
    List<C> superseded = new ArrayList<>();
    List<Open> newer = new ArrayList<>(requests.values());
    for (C call : requests.keySet()) {
      Open old = newer.remove(0);
      if (newer.stream()
          .filter(it -> it.phase == Phase.ACCEPTED)
          .anyMatch(it ->
              agentless
                  ? old.precedes(it) || old.isSilent(nowNanos)
                  : old.agent.equals(it.agent))) {
        superseded.add(call);
      }
    }
    return superseded;
  }

  List<C> all() {
    return List.copyOf(requests.keySet());
  }
}
