package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.coordinate.Coordinate;
import org.consulkv.gossip.coordinate.Vivaldi;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.ports.RandomSource;

/// The network coordinates of this member and of others. Members send their own coordinate with
/// each ack.
///
/// Threading: confined to the gossip loop.
public final class CoordinateStore {
  /// The version of the data in an ack.
  private static final int VERSION = 1;

  private final SwimMetrics metrics;
  private final Vivaldi own;
  private final Map<String, Coordinate> others = new HashMap<>();

  CoordinateStore(SwimMetrics metrics, RandomSource randomSource) {
    this.metrics = metrics;
    own = new Vivaldi(randomSource);
  }

  public Coordinate own() {
    return own.own();
  }

  /// The coordinate that the member sent with its last ack.
  public Optional<Coordinate> of(String member) {
    return Optional.ofNullable(others.get(member));
  }

  /// How often the own coordinate became invalid and was reset.
  int resets() {
    return own.resets();
  }

  Bytes ackPayload() {
    MsgWriter out = new MsgWriter().type(VERSION);
    own.own().writeTo(out);
    return out.toBytes();
  }

  /// Moves the own coordinate after a ping was acked.
  void update(String member, Duration roundTrip, Bytes ackPayload) {
    try {
      MsgReader in = new MsgReader(ackPayload);
      if (ackPayload.isEmpty() || in.type() != VERSION) {
        return;
      }
      Coordinate other = Coordinate.of(in.map());
      Coordinate before = own.own();
      if (own.update(member, other, roundTrip)) {
        others.put(member, other);
        metrics.duration(SwimMetrics.TimerName.ADJUSTMENT, before.distanceTo(own.own()).toNanos());
      } else {
        metrics.count(SwimMetrics.CounterName.COORDINATE_REJECTED, 1);
      }
    } catch (MalformedException _) {
      // The payload is not a coordinate, so none is stored for the member.
    }
  }

  void forget(String member) {
    own.forget(member);
    others.remove(member);
  }
}
