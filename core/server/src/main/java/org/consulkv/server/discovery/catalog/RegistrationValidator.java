package org.consulkv.server.discovery.catalog;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.NameValidator;
import org.consulkv.state.cascade.CatalogApply;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// Validates registrations and adds default values.
public final class RegistrationValidator {
  private static final int MAX_WEIGHT = 65_535;
  private static final int MAX_PORT = 65_535;

  /// Limits for the name and tags of a service, which are stored again with each of its checks.
  private static final int MAX_TAGS = 16_384;

  private static final int MAX_NAME_AND_TAG_CHARACTERS = 524_288;

  public static final String PORT_AND_PORTS = "Port and Ports cannot both be set";

  private RegistrationValidator() {}

  /// Bounds the work of authorizing a registration, which looks up its names for each check.
  ///
  /// @throws ApiException if it has too many checks or an invalid name
  static void requireBounded(Register request) {
    if (request.checks().size() > Register.MAX_CHECKS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Checks: a registration may have at most " + Register.MAX_CHECKS + " checks");
    }
    NameValidator.require(request);
  }

  /// Returns the registration with default values.
  ///
  /// @throws ApiException if it is invalid
  static Register checked(Register request) {
    requireNode(request.node(), request.skipNodeUpdate());
    Optional<Service> service = request.service().flatMap(RegistrationValidator::service);
    service.ifPresent(it -> requireSameNode("service", it.node(), request.node()));
    request.checks().forEach(check -> requireSameNode("check", check.node(), request.node()));
    List<Check> checks = new ArrayList<>();
    for (Check check : request.checks()) {
      requireCheckId(check);
      checks.add(withType(check));
    }
    return new Register(
        request.node(), request.skipNodeUpdate(), service, checks, request.pending());
  }

  /// @throws ApiException if the request is invalid
  static Deregister checked(Deregister request) {
    if (request.node().isEmpty()) {
      throw refused("Must provide node");
    }
    return request;
  }

  private static void requireSameNode(String part, String itsNode, Node node) {
    if (!FoldedName.same(itsNode, node.name())) {
      throw refused(part + " node \"" + itsNode + "\" does not match node \"" + node.name() + "\"");
    }
  }

  private static void requireNode(Node node, boolean skipNodeUpdate) {
    if (node.name().isEmpty()) {
      throw refused("Must provide node");
    }
    if (node.address().isEmpty() && !skipNodeUpdate) {
      throw refused("Must provide address if SkipNodeUpdate is not set");
    }
    requireNodeId(node);
  }

  /// @throws ApiException if the node has an id that is not a UUID
  public static void requireNodeId(Node node) {
    if (!node.id().isEmpty()) {
      requireUuid(node.id());
    }
  }

  private static void requireUuid(String id) {
    if (id.length() != 36) {
      throw refused("Bad node ID: uuid string is wrong length");
    }
    try {
      if (Ascii.same(UUID.fromString(id).toString(), id)) {
        return;
      }
    } catch (IllegalArgumentException e) {
      // refused below
    }
    throw refused("Bad node ID: uuid is improperly formatted");
  }

  /// A service with neither id nor name is ignored.
  private static Optional<Service> service(Service service) {
    if (service.name().isEmpty()) {
      if (!service.id().isEmpty()) {
        throw refused("Must provide service name with ID");
      }
      return Optional.empty();
    }
    requireService(service);
    return Optional.of(
        withValidWeights(service.id().isEmpty() ? service.withId(service.name()) : service));
  }

  /// Replaces weights that are out of range by the default. The Go client sends zeros if the caller
  /// sets no weights.
  public static Service withValidWeights(Service service) {
    int passing = service.weights().passing();
    int warning = service.weights().warning();
    boolean valid = passing >= 1 && passing <= MAX_WEIGHT && warning >= 0 && warning <= MAX_WEIGHT;
    return valid ? service : service.withWeights(Service.Weights.EQUAL);
  }

  /// @throws ApiException if the check has a reserved id, or none, without which it could not be
  ///   deregistered
  public static void requireCheckId(Check check) {
    if (check.id().isEmpty()) {
      throw refused("failed inserting check: Must provide CheckID or Name");
    }
    reservedIdProblem(check.id(), check.serviceId())
        .ifPresent(problem -> {
          throw refused(problem);
        });
  }

  /// Returns the error for a check that has the id of the node's health or maintenance check, or of
  /// another service's maintenance check.
  public static Optional<String> reservedIdProblem(String id, String serviceId) {
    boolean reserved =
        FoldedName.fold(id).startsWith(Check.SERVICE_MAINTENANCE)
            ? !FoldedName.same(id, Check.SERVICE_MAINTENANCE + serviceId)
            : !serviceId.isEmpty()
                && (FoldedName.same(id, Check.SERF_HEALTH)
                    || FoldedName.same(id, Check.NODE_MAINTENANCE));
    return reserved
        ? Optional.of("CheckID \"" + id + "\" is reserved for the node or another service")
        : Optional.empty();
  }

  /// Returns the error for a service with too many or too long tags.
  private static Optional<String> tagsProblem(Service service) {
    List<String> tags = service.tags() == null ? List.of() : service.tags();
    long characters = service.name().length();
    for (String tag : tags) {
      characters += tag.length();
    }
    return tags.size() > MAX_TAGS || characters > MAX_NAME_AND_TAG_CHARACTERS
        ? Optional.of(
            "Tags: a service may have at most "
                + MAX_TAGS
                + " tags, with "
                + MAX_NAME_AND_TAG_CHARACTERS
                + " characters including its name")
        : Optional.empty();
  }

  /// Also returns an error if one write cannot store the tags with so many checks. An agent must
  /// refuse such a service at once, because it could never add it to the catalog.
  public static Optional<String> tagsProblem(Service service, int checks) {
    if ((checks + 1) * service.bytesPerCheck() > CatalogApply.MAX_COPIED_BYTES) {
      return Optional.of(
          "Tags: too large for a service with "
              + checks
              + " checks, each of which stores them again; use fewer tags or checks");
    }
    return tagsProblem(service);
  }

  /// Returns the error for invalid named ports. `Port` may repeat the default one, as reads do.
  public static Optional<String> portsProblem(Service service) {
    if (service.ports().size() > Service.MAX_PORTS) {
      return Optional.of("Ports: a service may have at most " + Service.MAX_PORTS + " ports");
    }
    Set<FoldedName> names = new HashSet<>();
    int defaults = 0;
    for (Service.NamedPort named : service.ports()) {
      if (named.name().isBlank() || !names.add(FoldedName.of(named.name()))) {
        return Optional.of("Ports: each port needs a name of its own");
      }
      if (named.port() < 1 || named.port() > MAX_PORT) {
        return Optional.of("Ports: each port needs a number from 1 to " + MAX_PORT);
      }
      if (named.isDefault()
          && ++defaults == 1
          && named.port() != service.withDefaultPort().port()) {
        return Optional.of(PORT_AND_PORTS);
      }
    }
    return names.isEmpty() || defaults == 1
        ? Optional.empty()
        : Optional.of("Ports: exactly one port must be the default");
  }

  /// @throws ApiException if the service's tags, ports, metadata or mesh configuration is invalid
  public static void requireService(Service service) {
    MeshValidator.problem(service)
        .ifPresent(problem -> {
          throw refused(problem);
        });
    tagsProblem(service)
        .or(() -> portsProblem(service))
        .ifPresent(problem -> {
          throw new ApiException(ErrorKind.BAD_REQUEST, problem);
        });
    requireMeta(service);
  }

  private static void requireMeta(Service service) {
    Map<String, String> meta = service.meta() == null ? Map.of() : service.meta();
    MetaValidator.problem(meta)
        .ifPresent(problem -> {
          throw refused(
              "failed inserting service: Invalid Service Meta for node "
                  + service.node()
                  + " and serviceID "
                  + service.id()
                  + ": "
                  + problem);
        });
  }

  /// The type of a check without one follows from its definition.
  private static Check withType(Check check) {
    if (!check.type().isEmpty()) {
      return check;
    }
    if (!check.definition().http().isEmpty()) {
      return check.ofType("http");
    }
    return check.definition().tcp().isEmpty() ? check : check.ofType("tcp");
  }
}
