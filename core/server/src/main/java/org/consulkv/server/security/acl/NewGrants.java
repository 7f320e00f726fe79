package org.consulkv.server.security.acl;

import java.util.List;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;

/// The policies and identities that a client requests for a token or role.
public record NewGrants(
    List<Link> policies,
    List<ServiceIdentity> services,
    List<NodeIdentity> nodes,
    List<TemplatedPolicy> templates) {
  public static final NewGrants NONE = new NewGrants(List.of(), List.of(), List.of(), List.of());

  /// A link to a policy or role by its id or, if that is empty, by its name.
  public record Link(String id, String name) {}

  public NewGrants {
    policies = List.copyOf(policies);
    services = List.copyOf(services);
    nodes = List.copyOf(nodes);
    templates = List.copyOf(templates);
  }
}
