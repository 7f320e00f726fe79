package org.consulkv.gossip.serf;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.BroadcastQueue;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.swim.TimerQueue;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;

/// The state that the parts of a [Serf] share: the queued broadcasts and effects, and the time of
/// the current step.
///
/// Threading: confined to the gossip loop.
final class SerfContext {
  final SerfConfig config;
  final String self;
  final Address address;
  final RandomSource randomSource;
  final SwimMetrics metrics;
  final TimerQueue timers = new TimerQueue();
  final BroadcastQueue<Bytes> intents = new BroadcastQueue<>();
  final BroadcastQueue<Bytes> queries = new BroadcastQueue<>();
  final BroadcastQueue<Bytes> events = new BroadcastQueue<>();
  private List<SerfEffect> effects = new ArrayList<>();
  private long nowNanos;
  private boolean snapshotEnded;

  SerfContext(
      SerfConfig config,
      String self,
      Address address,
      SwimMetrics metrics,
      RandomSource randomSource) {
    this.config = config;
    this.self = self;
    this.address = address;
    this.randomSource = randomSource;
    this.metrics = metrics;
  }

  long nowNanos() {
    return nowNanos;
  }

  void setNow(long nanos) {
    nowNanos = nanos;
  }

  void emit(SerfEffect effect) {
    effects.add(effect);
  }

  void publish(PoolEvent event) {
    emit(new SerfEffect.EventOccurred(event));
  }

  /// Adds a line to the file from which this member restores its state after a restart; see
  /// [SnapshotRecord]. Nothing is added after [SnapshotRecord#LEAVE], because a member that joins
  /// later would revoke it.
  void appendToSnapshot(String line) {
    if (!snapshotEnded) {
      emit(new SerfEffect.AppendToSnapshot(line));
      snapshotEnded = line.equals(SnapshotRecord.LEAVE);
    }
  }

  List<SerfEffect> takeEffects() {
    List<SerfEffect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }

  /// @param onFinished called when the message was transmitted often enough, or was dropped
  static void broadcast(
      BroadcastQueue<Bytes> queue, SerfMessage message, @Nullable Runnable onFinished) {
    broadcast(queue, SerfCodec.encode(message), onFinished);
  }

  static void broadcast(BroadcastQueue<Bytes> queue, Bytes encoded, @Nullable Runnable onFinished) {
    queue.add(null, encoded, encoded.length(), onFinished);
  }
}
