package org.consulkv.faults.discovery;

import java.time.Duration;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;

/// The agent that receives a request about an instance.
///
/// @param parameter selects the local or the replicated state; empty for the agent's default
record Destination(Node agent, String parameter) {
  /// Returns the destination for the agent's local state.
  static Destination local(Node agent) {
    return new Destination(agent, hasSetting(agent) ? "agentless=false" : "");
  }

  /// Whether registrations at this agent are agentless by default.
  static boolean hasSetting(Node agent) {
    return agent.settings().options().containsKey("agentless");
  }

  /// Appends the parameter to a path, which may have a query.
  String path(String path) {
    return parameter.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + parameter;
  }

  Answer put(String token, String path, String body) {
    return put(token, path, body, TimeLimits.RESPONSE);
  }

  Answer put(String token, String path, String body, Duration timeout) {
    return agent.client().withToken(() -> token).put(path(path), body, timeout);
  }
}
