package org.consulkv.config.definition;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.network.RefusedAddresses;
import org.consulkv.server.discovery.agentless.AgentlessRegistration;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.kv.Binding.OwnCheck;

/// Converts valid definitions of services and checks into agentless registrations. It refuses what
/// works only with an agent on the machine of the instance.
public final class AgentlessDefinitions {
  private static final String NEEDS_AGENT = "; register it with an agent on its machine";

  private AgentlessDefinitions() {}

  /// @param defaultAddress for an instance without one
  /// @throws ApiException if it cannot be agentless
  public static AgentlessRegistration of(
      ServiceDefinition definition,
      String defaultAddress,
      boolean replacesChecks,
      Registrant registrant) {
    if (definition.sidecar().isPresent()) {
      throw invalid("a SidecarService needs an agent to assign its port" + NEEDS_AGENT);
    }
    if (!definition.service().socketPath().isEmpty()) {
      throw invalid("a SocketPath has no meaning on other machines" + NEEDS_AGENT);
    }
    return new AgentlessRegistration(
        Optional.of(
            definition.withDefaultAddress(defaultAddress).toBuilder()
                .node(AgentlessNode.NAME)
                .build()),
        definition.checks().stream().map(AgentlessDefinitions::stored).toList(),
        replacesChecks,
        registrant,
        Duration.ZERO);
  }

  /// @throws ApiException if it cannot be agentless
  public static AgentlessRegistration of(CheckDefinition check, Registrant registrant) {
    if (check.serviceId().isEmpty()) {
      throw invalid(
          "a check needs a ServiceID, because a node check would affect all agentless instances."
              + " For a check of this agent's node, add ?agentless=false");
    }
    return new AgentlessRegistration(
        Optional.empty(), List.of(stored(check)), false, registrant, Duration.ZERO);
  }

  private static AgentlessCheck.Definition stored(CheckDefinition check) {
    fault(check)
        .ifPresent(fault -> {
          throw invalid("check " + Quoting.go(check.id()) + ": " + fault);
        });
    return new AgentlessCheck.Definition(
        check.id(),
        check.name(),
        check.notes(),
        check.serviceId(),
        check.isPeriodic() ? GoDuration.format(check.interval()) : "",
        check.isPeriodic() ? GoDuration.format(check.timeout()) : "",
        OwnChecks.of(OwnCheck.SERVERS, check),
        Collections.max(List.of(check.deregisterAfter(), Duration.ZERO)),
        check.outputMaxSize());
  }

  private static Optional<String> fault(CheckDefinition check) {
    if (check.probe().hasSeveralTypes()) {
      return Optional.of("it has several types; define one check for each");
    }
    if (check.isAlias()) {
      return Optional.of("an alias check follows the state of an agent" + NEEDS_AGENT);
    }
    if (!OwnChecks.hasStorableType(check)) {
      return Optional.of(
          "script, Docker and OS service checks would run on a server" + NEEDS_AGENT);
    }
    if (check.isPeriodic() && RefusedAddresses.containsTarget(OwnChecks.target(check))) {
      return Optional.of(
          "the servers do not probe loopback or link-local addresses, nor the metadata services of"
              + " clouds; use an address that all of them reach, or a TTL check");
    }
    if (check.deregisterAfter().compareTo(AgentlessRegistration.MAX_DURATION) > 0) {
      return Optional.of("DeregisterCriticalServiceAfter must be at most 87600h");
    }
    return OwnChecks.limitFault(check);
  }

  private static ApiException invalid(String reason) {
    return new ApiException(ErrorKind.BAD_REQUEST, "Invalid agentless registration: " + reason);
  }
}
