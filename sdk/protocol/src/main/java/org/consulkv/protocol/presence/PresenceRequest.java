package org.consulkv.protocol.presence;

import java.time.Duration;
import java.util.List;

/// The state of an open presence request. It decides when another is opened, and when one is
/// closed.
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
/// Threading: one thread calls [#heard]; any thread may decide.
class PresenceRequest {
  private static final int MAX_REQUESTS = 4;

  /// Three of the agent's intervals between lines.
  static final Duration SILENCE = Duration.ofSeconds(30);

  final String agent;
  final long sentNanos;
  private volatile boolean accepted;
  private volatile long acceptedNanos;
  private volatile long heardNanos;

  PresenceRequest(String agent, long nowNanos) {
    this.agent = agent;
    sentNanos = nowNanos;
    heardNanos = nowNanos;
  }

  /// Learns of the head or of a later part of the stream.
  void heard(long nowNanos) {
    heardNanos = nowNanos;
    if (!accepted) {
      acceptedNanos = nowNanos;
      accepted = true;
    }
  }

  /// @param open the oldest first
  /// @param agentless whether the requests to all agents count together
  static boolean needsAnother(
      List<PresenceRequest> open, String agent, boolean agentless, long nowNanos) {
    var own = open.stream().filter(it -> it.agent.equals(agent)).toList();
    return own.size() < MAX_REQUESTS
        && (own.stream().allMatch(it -> it.isSilent(nowNanos)) || (agentless && isOvertaken(open)));
  }

  /// Whether the leader may have seen an older request after the newest one.
  private static boolean isOvertaken(List<PresenceRequest> open) {
    PresenceRequest newest = open.getLast();
    return newest.accepted
        && open.stream()
            .anyMatch(old -> !old.equals(newest) && old.accepted && !old.precedes(newest));
  }

  /// Whether this request may be closed.
  ///
  /// @param open the oldest first, including this one
  boolean isSuperseded(List<? extends PresenceRequest> open, boolean agentless, long nowNanos) {
    return open.subList(open.indexOf(this) + 1, open.size()).stream()
        .filter((PresenceRequest it) -> it.accepted)
        .anyMatch(it -> agentless ? precedes(it) || isSilent(nowNanos) : agent.equals(it.agent));
  }

  private boolean precedes(PresenceRequest other) {
    return accepted && other.sentNanos - acceptedNanos > 0;
  }

  private boolean isSilent(long nowNanos) {
    return nowNanos - heardNanos > SILENCE.toNanos();
  }
}
