package org.consulkv.gossip.swim;

/// Receives the measurements of a pool.
///
/// Threading: called on the gossip loop; must not block.
///
/// @see "Consul, agent telemetry: cluster health"
public interface SwimMetrics {
  /// Counters, with the names that Consul documents.
  enum CounterName {
    /// Alive messages that were news.
    ALIVE("memberlist.msg.alive"),
    /// Members that became suspect.
    SUSPECT("memberlist.msg.suspect"),
    /// Members that died or left.
    DEAD("memberlist.msg.dead"),
    /// Probes that took longer because the local health score was above 0.
    DEGRADED_PROBE("memberlist.degraded.probe"),
    /// Suspects that were declared dead with fewer confirmations than expected.
    DEGRADED_TIMEOUT("memberlist.degraded.timeout"),
    /// Bytes.
    UDP_SENT("memberlist.udp.sent"),
    /// Bytes.
    UDP_RECEIVED("memberlist.udp.received"),
    /// Bytes.
    TCP_SENT("memberlist.tcp.sent"),
    /// State exchanges that this member started.
    TCP_CONNECT("memberlist.tcp.connect"),
    /// Messages that others sent over TCP.
    TCP_ACCEPT("memberlist.tcp.accept"),
    JOIN("serf.member.join"),
    LEFT("serf.member.left"),
    FAILED("serf.member.failed"),
    /// Members that were alive again soon after they had failed.
    FLAP("serf.member.flap"),
    UPDATE("serf.member.update"),
    EVENTS("serf.events"),
    QUERIES("serf.queries"),
    COORDINATE_REJECTED("serf.coordinate.rejected");

    private final String metric;

    CounterName(String metric) {
      this.metric = metric;
    }

    public String metric() {
      return metric;
    }
  }

  /// Durations.
  enum TimerName {
    /// A round of gossip: choosing, encoding and sending.
    GOSSIP("memberlist.gossip"),
    /// From the first ping until an ack or the suspicion.
    PROBE("memberlist.probeNode"),
    /// A state exchange that this member started.
    PUSH_PULL("memberlist.pushPullNode"),
    /// By how much the own network coordinate moved.
    ADJUSTMENT("serf.coordinate.adjustment-ms");

    private final String metric;

    TimerName(String metric) {
      this.metric = metric;
    }

    public String metric() {
      return metric;
    }
  }

  /// Sizes.
  enum GaugeName {
    /// Bytes of each sent message of Serf.
    SENT("serf.msgs.sent"),
    /// Bytes of each received message of Serf.
    RECEIVED("serf.msgs.received"),
    /// Queue lengths, sampled periodically; so are the following.
    BROADCASTS("memberlist.queue.broadcasts"),
    INTENTS("serf.queue.Intent"),
    EVENTS("serf.queue.Event"),
    QUERIES("serf.queue.Query");

    private final String metric;

    GaugeName(String metric) {
      this.metric = metric;
    }

    public String metric() {
      return metric;
    }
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
