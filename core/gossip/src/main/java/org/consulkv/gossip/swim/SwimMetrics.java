package org.consulkv.gossip.swim;

/// Receives the measurements of a pool.
///
/// Threading: called on the gossip loop; must not block.
///
/// @see "Consul, agent telemetry: cluster health"
public interface SwimMetrics {
  /// Counters.
  enum CounterName {
    /// Alive messages that were news.
    ALIVE,
    /// Members that became suspect.
    SUSPECT,
    /// Members that died or left.
    DEAD,
    /// Probes that took longer because the local health score was above 0.
    DEGRADED_PROBE,
    /// Suspects that were declared dead with fewer confirmations than expected.
    DEGRADED_TIMEOUT,
    /// Bytes.
    UDP_SENT,
    /// Bytes.
    UDP_RECEIVED,
    /// Bytes.
    TCP_SENT,
    /// State exchanges that this member started.
    TCP_CONNECT,
    /// Messages that others sent over TCP.
    TCP_ACCEPT,
    JOIN,
    LEFT,
    FAILED,
    /// Members that were alive again soon after they had failed.
    FLAP,
    UPDATE,
    EVENTS,
    QUERIES,
    COORDINATE_REJECTED
  }

  /// Durations.
  enum TimerName {
    /// A round of gossip: choosing, encoding and sending.
    GOSSIP,
    /// From the first ping until an ack or the suspicion.
    PROBE,
    /// A state exchange that this member started.
    PUSH_PULL,
    /// By how much the own network coordinate moved.
    ADJUSTMENT
  }

  /// Sizes.
  enum GaugeName {
    /// Bytes of each sent message of Serf.
    SENT,
    /// Bytes of each received message of Serf.
    RECEIVED,
    /// Bytes of the whole state that this member sends.
    LOCAL_STATE,
    /// Bytes of the whole state that another member has sent.
    REMOTE_STATE,
    /// Queue lengths, sampled periodically; so are the following.
    BROADCASTS,
    INTENTS,
    EVENTS,
    QUERIES
  }

  void count(CounterName what, long amount);

  void duration(TimerName what, long nanos);

  void size(GaugeName what, long value);

  /// Discards everything.
  SwimMetrics NONE =
      new SwimMetrics() {
        @Override
        public void count(CounterName what, long amount) {}

        @Override
        public void duration(TimerName what, long nanos) {}

        @Override
        public void size(GaugeName what, long value) {}
      };
}
