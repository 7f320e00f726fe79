package org.consulkv.config.definition;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.server.discovery.catalog.MeshValidator;
import org.consulkv.server.discovery.catalog.MetaValidator;
import org.consulkv.server.discovery.catalog.RegistrationValidator;
import org.consulkv.server.engine.log.NameValidator;
import org.consulkv.state.catalog.Service;

/// Validates service definitions. The messages are Consul's.
final class ServiceValidator {
  private static final int WEIGHT = 65_535;
  private static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::", "[::]");

  private ServiceValidator() {}

  static Optional<String> fault(ServiceDefinition definition) {
    Service service = definition.service();
    if (service.name().isEmpty()) {
      return Optional.of("Missing service name");
    }
    if (ANY_ADDRESS.contains(service.address())) {
      return Optional.of("Invalid service address");
    }
    return first(
        () -> NameValidator.problemOfService(service),
        () -> weights(service.weights()),
        () -> meta(service.meta() == null ? Map.of() : service.meta()),
        () -> MeshValidator.problem(service),
        () -> RegistrationValidator.tagsProblem(service, definition.checks().size()),
        () -> RegistrationValidator.portsProblem(service),
        () -> checks(definition),
        () -> sidecar(definition));
  }

  private interface Rule {
    Optional<String> fault();
  }

  private static Optional<String> first(Rule... rules) {
    for (Rule rule : rules) {
      Optional<String> fault = rule.fault();
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> weights(Service.Weights weights) {
    if (weights.passing() < 1) {
      return Optional.of("Invalid Weights: Passing must be greater than 0");
    } else if (weights.warning() < 0) {
      return Optional.of("Invalid Weights: Warning must be greater or equal than 0");
    } else if (weights.passing() > WEIGHT || weights.warning() > WEIGHT) {
      return Optional.of("Invalid Weights: DNS Weight must be between 0 and 65535");
    }
    return Optional.empty();
  }

  private static Optional<String> meta(Map<String, String> meta) {
    return MetaValidator.problem(meta).map(problem -> "Invalid Service Meta: " + problem);
  }

  private static Optional<String> checks(ServiceDefinition definition) {
    for (CheckDefinition check : definition.checks()) {
      Optional<String> fault = check.fault();
      if (fault.isPresent()) {
        return Optional.of("Invalid check: " + fault.get());
      }
    }
    return definition.fieldError();
  }

  private static Optional<String> sidecar(ServiceDefinition definition) {
    if (definition.sidecar().isEmpty()) {
      return Optional.empty();
    }
    if (MeshValidator.isProxyOrGateway(definition.service())) {
      return Optional.of("Invalid SidecarService: a " + definition.service().kind() + " has none");
    }
    Sidecar sidecar = definition.sidecar().get();
    return fault(
            sidecar.toDefinition(definition, sidecar.needsPort() ? 1 : sidecar.service().port()))
        .map(fault -> "Invalid SidecarService: " + fault);
  }
}
