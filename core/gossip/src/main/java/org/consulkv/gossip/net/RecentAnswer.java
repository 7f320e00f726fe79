package org.consulkv.gossip.net;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// The encoded state with which this member answered the last exchange. When all agents of a large
/// pool join through the same servers, encoding the state for each would take quadratic time on the
/// loop that also has to answer probes. So the answer is reused for a time that is proportional to
/// its cost: one second for 10,000 members.
///
/// Threading: confined to the gossip loop.
final class RecentAnswer {
  /// In smaller pools every answer is current.
  private static final int MIN_MEMBERS = 128;

  private static final long NANOS_PER_MEMBER = 100_000;

  private @Nullable Bytes encoded;
  private long endNanos;

  void remember(Bytes answer, int members, long nowNanos) {
    if (members >= MIN_MEMBERS) {
      encoded = answer;
      endNanos = nowNanos + members * NANOS_PER_MEMBER;
    }
  }

  Optional<Bytes> get(long nowNanos) {
    expire(nowNanos);
    return Optional.ofNullable(encoded);
  }

  /// Releases the memory of an answer that is too old.
  void expire(long nowNanos) {
    if (nowNanos - endNanos >= 0) {
      clear();
    }
  }

  void clear() {
    encoded = null;
  }
}
