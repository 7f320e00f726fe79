package org.consulkv.server.keyvalue.session;

import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Decides the node of a new session. A session on an agent's node ends with that agent. Behind a
/// load balancer that would be a random server, so such sessions go to the virtual node, where only
/// their TTL and the checks of agentless instances end them.

public enum NodeChoice {
  /// The request names the node.
  GIVEN,

  /// The node is that of the agent, unless the session names a check of an agentless instance.
  AGENT,

  /// As [#AGENT], but the agent has the setting `agentless`, so a TTL is sufficient too.
  AGENTLESS_AGENT;

  /// Returns the session on its node, and without `serfHealth` if that is the virtual node.
  ///
  /// @throws ApiException if nothing would then end a session that was to end with its agent
  NewSession place(NewSession session, StateView state) {
    if (!isVirtual(session, state)) {
      return session;
    }
    if (otherChecks(session).isEmpty()
        && !session.dependencies().isEmpty()
        && !SessionValidator.hasTtl(session)) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "The node "
              + AgentlessNode.NAME
              + " has no serfHealth: set TTL, or name a check in ServiceChecks");
    }
    return new NewSession(
        AgentlessNode.NAME,
        session.name(),
        session.lockDelay(),
        session.behavior(),
        session.ttl(),
        withoutSerfHealth(session.checks()),
        session.nodeChecks() == null ? null : withoutSerfHealth(session.nodeChecks()),
        session.serviceChecks() == null ? null : withoutSerfHealth(session.serviceChecks()),
        session.stopTime());
  }

  /// The name of the node that [#place] chooses.
  String node(NewSession session, StateView state) {
    return isVirtual(session, state) ? AgentlessNode.NAME : session.node();
  }

  /// Whether a newer state than this one could change the choice.
  boolean dependsOnNewerState(NewSession session) {
    return this != GIVEN && !otherChecks(session).isEmpty();
  }

  private boolean isVirtual(NewSession session, StateView state) {
    if (this == GIVEN) {
      return AgentlessNode.hasName(session.node());
    }
    List<String> checks = otherChecks(session);
    return checks.isEmpty()
        ? this == AGENTLESS_AGENT && SessionValidator.hasTtl(session)
        : checks.stream()
            .anyMatch(
                id -> exists(state, AgentlessNode.NAME, id) && !exists(state, session.node(), id));
  }

  private static boolean exists(StateView state, String node, String id) {
    return state
        .first(CatalogTables.CHECK_ID, new NodeScopedId(node, id), WatchSet.NONE)
        .isPresent();
  }

  private static List<String> otherChecks(NewSession session) {
    return withoutSerfHealth(session.dependencies());
  }

  private static List<String> withoutSerfHealth(List<String> ids) {
    return ids.stream().filter(id -> !FoldedName.same(id, Check.SERF_HEALTH)).toList();
  }
}
