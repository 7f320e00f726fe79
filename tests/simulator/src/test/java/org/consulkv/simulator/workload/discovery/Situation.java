package org.consulkv.simulator.workload.discovery;

/// The rare situations of [Discovery].
enum Situation {
  /// A lookup was judged while another agent was down or cut off.
  LOOKUP_JUDGED_DURING_FAULT,
  /// A lookup had to omit a living service, because gossip reported its agent as failed.
  SERVICE_OF_FAILED_AGENT_JUDGED,
  /// A change of an instance had no response, so either answer is right from then on.
  REGISTRATION_OUTCOME_UNKNOWN,
  /// A change of an agentless instance must have no effect, because its client gave up while it
  /// waited in a paused agent.
  REGISTRATION_GIVEN_UP_IN_PAUSED_AGENT,
  PRESENCE_GIVEN_UP_IN_PAUSED_AGENT,
  /// A presence request stayed open in a paused agent while a newer one was established.
  OPEN_PRESENCE_OVERTAKEN,
  PRESENCE_RECONNECTED,
  OUR_CLIENT_PRESENT,
  OUR_CLIENT_DEREGISTERED,
  /// A backend died while the agent with its presence request did not reach a leader.
  PRESENCE_LOST_IN_OUTAGE,
  /// The heartbeat of a dead backend has waited in a paused agent for a whole TTL.
  HEARTBEAT_EXPIRED_IN_PAUSED_AGENT
}
