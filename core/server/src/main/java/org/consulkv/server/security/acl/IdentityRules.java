package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.permission.Rule.exact;
import static org.consulkv.server.engine.permission.Rule.prefix;

import java.util.List;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.acl.Grants.TemplatedPolicy;

/// The rules that identities and templated policies stand for, as Consul documents them.
final class IdentityRules {
  static final String SERVICE = "builtin/service";
  static final String NODE = "builtin/node";
  static final String DNS = "builtin/dns";
  static final String NOMAD_SERVER = "builtin/nomad-server";

  static final String NOMAD_CLIENT = "builtin/nomad-client";
  static final String API_GATEWAY = "builtin/api-gateway";

  private static final List<Rule> DISCOVERY =
      List.of(
          prefix(Resource.NODE, "", Access.READ),
          prefix(Resource.SERVICE, "", Access.READ),
          prefix(Resource.INTENTION, "", Access.READ));

  private IdentityRules() {}

  /// A service registers itself and its sidecar, and discovers others.
  static List<Rule> service(String name) {
    String sidecar = name + "-sidecar-proxy";
    return List.of(
        exact(Resource.SERVICE, name, Access.WRITE),
        exact(Resource.INTENTION, name, Access.READ),
        exact(Resource.SERVICE, sidecar, Access.WRITE),
        exact(Resource.INTENTION, sidecar, Access.READ),
        DISCOVERY.get(0),
        DISCOVERY.get(1),
        DISCOVERY.get(2));
  }

  /// An agent registers its node, and sees which services it has.
  static List<Rule> node(String name) {
    return List.of(exact(Resource.NODE, name, Access.WRITE), DISCOVERY.get(1), DISCOVERY.get(2));
  }

  /// The rules of a template; none if a later release wrote it.
  static List<Rule> template(TemplatedPolicy policy) {
    return switch (policy.template()) {
      case SERVICE -> service(policy.name());
      case NODE -> node(policy.name());
      case DNS ->
          List.of(
              DISCOVERY.get(0),
              DISCOVERY.get(1),
              DISCOVERY.get(2),
              prefix(Resource.QUERY, "", Access.READ));
      case NOMAD_SERVER ->
          List.of(
              exact(Resource.ACL, "", Access.WRITE),
              prefix(Resource.AGENT, "", Access.READ),
              prefix(Resource.NODE, "", Access.READ),
              prefix(Resource.SERVICE, "", Access.WRITE),
              prefix(Resource.INTENTION, "", Access.READ));
      case NOMAD_CLIENT ->
          List.of(
              prefix(Resource.AGENT, "", Access.READ),
              prefix(Resource.NODE, "", Access.READ),
              prefix(Resource.SERVICE, "", Access.WRITE),
              prefix(Resource.INTENTION, "", Access.READ),
              prefix(Resource.KEY, "", Access.READ));
      case API_GATEWAY ->
          List.of(
              exact(Resource.MESH, "", Access.READ),
              DISCOVERY.get(0),
              DISCOVERY.get(1),
              DISCOVERY.get(2),
              exact(Resource.SERVICE, policy.name(), Access.WRITE),
              exact(Resource.INTENTION, policy.name(), Access.READ));
      default -> List.of();
    };
  }
}
