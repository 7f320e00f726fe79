package org.consulkv.faults.discovery;

/// The ways in which a backend is registered and checked.
enum Registration {
  CONFIGURED_SERVICE(false, Evidence.PROBE),
  PROBED_SERVICE(false, Evidence.PROBE),
  HEARTBEAT_SERVICE(false, Evidence.HEARTBEATS),
  PRESENCE_SERVICE(false, Evidence.PRESENCE),
  AGENTLESS_PROBED(false, Evidence.PROBE),
  AGENTLESS_HEARTBEAT(false, Evidence.HEARTBEATS),
  AGENTLESS_PRESENCE(false, Evidence.PRESENCE),
  JAVA_CLIENT(false, Evidence.JAVA_CLIENT),
  AGENTLESS_JAVA_CLIENT(false, Evidence.JAVA_CLIENT),
  COMMAND(false, Evidence.COMMAND),
  AGENTLESS_COMMAND(false, Evidence.COMMAND),
  PROBED_KEY(true, Evidence.PROBE),
  SERVER_PROBED_KEY(true, Evidence.PROBE),
  HEARTBEAT_KEY(true, Evidence.HEARTBEATS),
  PRESENCE_KEY(true, Evidence.PRESENCE);

  /// Shows that a backend is alive.
  enum Evidence {
    /// It responds to an HTTP check.
    PROBE,
    /// It sends a heartbeat every second.
    HEARTBEATS,
    /// It is a [JavaProgram].
    JAVA_CLIENT,
    /// It is a [WrappedProgram].
    COMMAND,
    /// It holds a request open. It sends no further heartbeats and its TTL is an hour, so neither
    /// can hide a wrong status.
    PRESENCE
  }

  private final boolean key;
  private final Evidence evidence;

  Registration(boolean key, Evidence evidence) {
    this.key = key;
    this.evidence = evidence;
  }

  boolean isKey() {
    return key;
  }

  /// Whether the instance belongs to no agent, so that its requests go through a [Balancer].
  boolean isAgentless() {
    return this == AGENTLESS_JAVA_CLIENT
        || this == AGENTLESS_COMMAND
        || this == AGENTLESS_PROBED
        || this == AGENTLESS_HEARTBEAT
        || this == AGENTLESS_PRESENCE;
  }

  Evidence evidence() {
    return evidence;
  }

  String ttl() {
    return evidence == Evidence.PRESENCE ? "1h" : "4s";
  }
}
