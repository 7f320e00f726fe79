package org.consulkv.state.agentless;

import java.util.List;
import org.consulkv.state.Outcome;

/// The result of an [AgentlessCommand]. Invalid registrations are [Outcome.Failed].

public sealed interface AgentlessOutcome extends Outcome {
  Done DONE = new Done();

  /// The command was applied, or there was nothing to change.
  record Done() implements AgentlessOutcome {}

  /// Nothing was changed, because the leader has no memory for the probes.
  record TooManyProbes() implements AgentlessOutcome {}

  /// Nothing was changed, because a later process holds the instance.
  record Replaced(String serviceId) implements AgentlessOutcome {}

  /// The instance was not changed, because it passes at another address.
  record Taken(String serviceId, String address) implements AgentlessOutcome {}

  /// The ids of the instances that were removed.
  record Removed(List<String> serviceIds) implements AgentlessOutcome {
    public Removed {
      serviceIds = List.copyOf(serviceIds);
    }
  }
}
