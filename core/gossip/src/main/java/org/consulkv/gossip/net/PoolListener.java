package org.consulkv.gossip.net;

import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.swim.SwimMetrics;

/// Learns what happens in a pool.
///
/// Threading: called on the gossip loop; must not block.
public interface PoolListener {
  void onPoolEvent(PoolEvent event);

  /// The keyring changed; it must be stored for the next start.
  default void keysChanged(Keyring keyring) {}

  /// Receives the measurements of the pool; called once, at the start.
  default SwimMetrics metrics() {
    return SwimMetrics.NONE;
  }
}
