package org.consulkv.gossip.serf;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.BroadcastQueue;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.SwimMetrics;

/// Adds Serf's messages to packets: intents, queries and events. The first place rotates among
/// them, so that a backlog of one kind does not hold up the others.
///
/// Threading: confined to the gossip loop.
final class SerfBroadcasts implements Delegate {
  private final SerfContext context;
  private final CoordinateStore coordinates;
  private final List<BroadcastQueue<Bytes>> queues;

  SerfBroadcasts(SerfContext context, CoordinateStore coordinates) {
    this.context = context;
    this.coordinates = coordinates;
    queues = new ArrayList<>(List.of(context.intents, context.queries, context.events));
  }

  @Override
  public Bytes ackPayload() {
    return coordinates.ackPayload();
  }

  @Override
  public boolean hasBroadcasts() {
    return context.intents.size() + context.queries.size() + context.events.size() > 0;
  }

  @Override
  public List<Bytes> broadcasts(int overhead, int room, int members) {
    int limit = context.config.swim().transmitLimit(members);
    List<Bytes> all = new ArrayList<>();
    int left = room;
    for (BroadcastQueue<Bytes> queue : queues) {
      for (Bytes message : queue.take(overhead, left, limit)) {
        all.add(message);
        context.metrics.size(SwimMetrics.GaugeName.SENT, message.length());
        left -= message.length() + overhead;
      }
    }
    queues.add(queues.removeFirst());
    return all;
  }
}
