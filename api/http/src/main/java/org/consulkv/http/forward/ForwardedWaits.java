package org.consulkv.http.forward;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.routing.router.OpenCalls;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.Timelines;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Ends the forwarded blocking queries of a datacenter whose history is replaced. A query that has
/// moved to a server with another history may wait there for an index that means nothing, and miss
/// the changes below it.
///
/// Threading: thread-safe.
final class ForwardedWaits {
  /// Ends a forwarded wait, so that its query is repeated without one.
  static final class TimelineChanged extends ApiException {
    TimelineChanged() {
      super(ErrorKind.REFUSED, "the history of the servers was replaced");
    }
  }

  private final Agent agent;

  /// The answers to blocking queries that wait on any server of a datacenter, with its name.
  private final OpenCalls<String> waiting = new OpenCalls<>();

  /// When this agent has last noticed that the history of a datacenter was replaced, by its name.
  private final Map<String, Long> replacedNanos = new ConcurrentHashMap<>();

  ForwardedWaits(Agent agent) {
    this.agent = agent;
    agent.cluster().timelines().onChange(this::timelineChanged);
  }

  void add(CompletableFuture<Answer> answer, String datacenter) {
    waiting.add(answer, datacenter);
  }

  boolean isReplacedSince(String datacenter, long nanos) {
    Long replaced = replacedNanos.get(datacenter);
    return replaced != null && replaced - nanos > 0;
  }

  private void timelineChanged(String datacenter, Timelines.Change change) {
    if (change != Timelines.Change.NEW_SERVER) {
      String name = datacenter.isEmpty() ? agent.config().node().datacenter() : datacenter;
      replacedNanos.put(name, agent.clock().nanos());
      waiting.forEach((answer, target) -> {
        if (target.equals(name)) {
          answer.completeExceptionally(new TimelineChanged());
        }
      });
    }
  }
}
