package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.radix.WatchSet;

/// Checks what a client wants a token or role to be allowed, and turns names into ids. Errors have
/// Consul's texts.
final class GrantsValidator {
  static final Pattern IDENTITY = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,254}[a-z0-9])?");
  private static final String ALLOWED = "Only alphanumeric characters, '-' and '_' are allowed";

  private static final int MAX_ELEMENTS = 2_048;

  private final Snapshot snapshot;
  private final String owner;
  private final boolean local;

  /// @param owner `token` or `role`
  /// @param local whether it is valid in one datacenter only
  GrantsValidator(Snapshot snapshot, String owner, boolean local) {
    this.snapshot = snapshot;
    this.owner = owner;
    this.local = local;
  }

  /// @throws ApiException if a policy does not exist or an identity is malformed
  Grants validate(NewGrants asked) {
    requireFew("Policies", asked.policies());
    requireFew("ServiceIdentities", asked.services());
    requireFew("NodeIdentities", asked.nodes());
    requireFew("TemplatedPolicies", asked.templates());
    List<AclId> policies =
        resolve(
            asked.policies(),
            "policy",
            id -> AclQueries.policy(snapshot, WatchSet.NONE, id).value().map(Policy::id),
            name -> AclQueries.policy(snapshot, WatchSet.NONE, name).value().map(Policy::id));
    asked.nodes().forEach(this::check);
    asked.templates().forEach(this::check);
    return new Grants(
        policies,
        merge(asked.services()),
        asked.nodes().stream().distinct().toList(),
        asked.templates().stream().distinct().toList());
  }

  /// @throws ApiException if a role does not exist
  List<AclId> roles(List<Link> links) {
    requireFew("Roles", links);
    return resolve(
        links,
        "role",
        id -> AclQueries.role(snapshot, WatchSet.NONE, id).value().map(Role::id),
        name -> AclQueries.role(snapshot, WatchSet.NONE, name).value().map(Role::id));
  }

  private void requireFew(String field, List<?> elements) {
    if (elements.size() > MAX_ELEMENTS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid " + field + ": a " + owner + " may have at most " + MAX_ELEMENTS);
    }
  }

  private static List<AclId> resolve(
      List<Link> links,
      String kind,
      Function<AclId, Optional<AclId>> byId,
      Function<String, Optional<AclId>> byName) {
    List<AclId> ids = new ArrayList<>();
    for (Link link : links) {
      AclId id =
          link.id().isEmpty()
              ? byName
                  .apply(link.name())
                  .orElseThrow(
                      () -> refused("No such ACL " + kind + " with name \"" + link.name() + '"'))
              : AclId.parse(link.id())
                  .flatMap(byId)
                  .orElseThrow(
                      () -> refused("No such ACL " + kind + " with ID \"" + link.id() + '"'));
      if (!ids.contains(id)) {
        ids.add(id);
      }
    }
    return ids;
  }

  /// One identity for each service, in the order of the names: valid wherever one of them is.
  private List<ServiceIdentity> merge(List<ServiceIdentity> services) {
    Map<String, List<ServiceIdentity>> byName = new TreeMap<>();
    for (ServiceIdentity service : services) {
      check(service);
      byName.computeIfAbsent(service.name(), _ -> new ArrayList<>()).add(service);
    }
    return byName.values().stream().map(GrantsValidator::union).toList();
  }

  private static ServiceIdentity union(List<ServiceIdentity> same) {
    if (same.size() == 1) {
      return same.getFirst();
    }
    TreeSet<String> datacenters = new TreeSet<>();
    if (same.stream().noneMatch(identity -> identity.datacenters().isEmpty())) {
      same.forEach(identity -> datacenters.addAll(identity.datacenters()));
    }
    return new ServiceIdentity(same.getFirst().name(), List.copyOf(datacenters));
  }

  private void check(ServiceIdentity service) {
    if (service.name().isEmpty()) {
      throw refused("Service identity is missing the service name field on this " + owner);
    }
    if (local && !service.datacenters().isEmpty()) {
      throw refused(
          "Service identity \""
              + service.name()
              + "\" cannot specify a list of datacenters on a local "
              + owner);
    }
    if (!IDENTITY.matcher(service.name()).matches()) {
      throw refused("Service identity \"" + service.name() + "\" has an invalid name. " + ALLOWED);
    }
  }

  private void check(NodeIdentity node) {
    if (node.name().isEmpty()) {
      throw refused("Node identity is missing the node name field on this " + owner);
    }
    if (node.datacenter().isEmpty()) {
      throw refused("Node identity is missing the datacenter field on this " + owner);
    }
    if (!IDENTITY.matcher(node.name()).matches()) {
      throw refused("Node identity has an invalid name. " + ALLOWED);
    }
  }

  private void check(TemplatedPolicy policy) {
    Optional<PolicyTemplate> template = PolicyTemplate.find(policy.template());
    if (template.isEmpty()) {
      throw refused("no such ACL templated policy with Name \"" + policy.template() + '"');
    }
    if (!template.get().accepts(policy.name())) {
      throw refused(
          "validation error for templated policy \""
              + policy.template()
              + "\": invalid name \""
              + policy.name()
              + '"');
    }
  }
}
