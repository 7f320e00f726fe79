package org.consulkv.server.engine.operation;

/// The agents that may run an operation or answer a request.
public enum Placement {
  /// Only the agent that received it, whatever datacenter it names.
  AGENT,
  /// The agent that received it, or a server of another datacenter if it names one.
  DATACENTER,
  /// Any server, also a degraded one: the result is about the server that answers.
  ANY_SERVER,
  /// Any server whose state is valid and not far behind. A degraded one passes it to the leader.
  HEALTHY_SERVER,
  LEADER
}
