package org.consulkv.state.acl;

import java.util.List;
import org.consulkv.base.collection.OrderedKey;

/// The permissions of a token or role: links to policies, and identities, which stand for rules
/// that are derived from a name.
///
/// @param policies ids; a policy that was deleted since is skipped by readers
public record Grants(
    List<AclId> policies,
    List<ServiceIdentity> services,
    List<NodeIdentity> nodes,
    List<TemplatedPolicy> templates) {
  public static final Grants NONE = new Grants(List.of(), List.of(), List.of(), List.of());

  /// Grants the permissions that a service needs to register itself and its sidecar, and to
  /// discover others.
  ///
  /// @param datacenters where it is valid; empty for everywhere
  public record ServiceIdentity(String name, List<String> datacenters) {
    public ServiceIdentity {
      datacenters = List.copyOf(datacenters);
    }
  }

  /// Grants the permissions that an agent needs to register its node.
  ///
  /// @param datacenter where it is valid
  public record NodeIdentity(String name, String datacenter) implements Comparable<NodeIdentity> {
    @Override
    public int compareTo(NodeIdentity other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// A built-in template of rules.
  ///
  /// @param template its name, such as `builtin/service`
  /// @param name the value of its variable `name`; empty if it has none
  /// @param datacenters where it is valid; empty for everywhere
  public record TemplatedPolicy(String template, String name, List<String> datacenters)
      implements Comparable<TemplatedPolicy> {
    public TemplatedPolicy {
      datacenters = List.copyOf(datacenters);
    }

    @Override
    public int compareTo(TemplatedPolicy other) {
      return OrderedKey.compare(this, other);
    }
  }

  public Grants {
    policies = List.copyOf(policies);
    services = List.copyOf(services);
    nodes = List.copyOf(nodes);
    templates = List.copyOf(templates);
  }

  /// Grants by policies only.
  public static Grants of(AclId... policies) {
    return new Grants(List.of(policies), List.of(), List.of(), List.of());
  }
}
