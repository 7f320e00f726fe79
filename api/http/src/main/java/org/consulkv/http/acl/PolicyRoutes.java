package org.consulkv.http.acl;

import static org.consulkv.http.call.Route.Trait.ERRORS_CARRY_META;

import java.util.Optional;
import org.consulkv.base.text.Ascii;
import org.consulkv.http.acl.AclBody.NewPolicy;
import org.consulkv.http.acl.AclBody.NewRole;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.Response;
import org.consulkv.server.acl.AclWrites;
import org.consulkv.server.acl.RuleParser;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/v1/acl/policy`, `/v1/acl/policies`, `/v1/acl/role` and `/v1/acl/roles`.
final class PolicyRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyRoutes.class);
  private static final Response.HeaderName WARNING = Response.HeaderName.of("X-Consul-Warning");

  private static final String POLICY_LOOKUP = "failed acl policy lookup";
  private static final String ROLE_LOOKUP = "failed acl role lookup";

  private final AclRequests requests;
  private final AclWrites writes;

  PolicyRoutes(AclRequests requests, AclWrites writes) {
    this.requests = requests;
    this.writes = writes;
  }

  void addTo(Routes routes, PrimaryRouting primary) {
    routes.at("/v1/acl/policy").on("PUT", Guard.ACL_WRITE, primary.always(this::createPolicy));
    routes
        .at("/v1/acl/policy/")
        .onBlockingGet(AclRequests.READ, this::readPolicy)
        .on(
            "PUT",
            Guard.ACL_WRITE,
            primary.always(AclRequests.createOrUpdate(this::createPolicy, this::updatePolicy)))
        .on("DELETE", Guard.ACL_WRITE, primary.always(this::deletePolicy))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/policy/name/")
        .onBlockingGet(AclRequests.READ, this::readPolicyByName)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/policies")
        .onBlockingGet(
            AclRequests.READ, call -> requests.read(call, new AclReads.Policies(call.pretty())))
        .with(ERRORS_CARRY_META);
    routes.at("/v1/acl/role").on("PUT", Guard.ACL_WRITE, primary.always(this::createRole));
    routes
        .at("/v1/acl/role/")
        .onBlockingGet(AclRequests.READ, this::readRole)
        .on(
            "PUT",
            Guard.ACL_WRITE,
            primary.always(AclRequests.createOrUpdate(this::createRole, this::updateRole)))
        .on("DELETE", Guard.ACL_WRITE, primary.always(this::deleteRole))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/role/name/")
        .onBlockingGet(AclRequests.READ, this::readRoleByName)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/roles")
        .onBlockingGet(AclRequests.READ, this::listRoles)
        .with(ERRORS_CARRY_META);
  }

  private void createPolicy(ApiCall call) {
    NewPolicy asked = policy(call);
    if (!asked.id().isEmpty()) {
      throw AclRequests.badRequest("Cannot specify the ID when creating a new policy");
    }
    requests.write(
        call,
        () ->
            writes.createPolicy(
                asked.name(), asked.description(), asked.rules(), asked.datacenters()),
        policy -> answerWrite(call, policy));
  }

  /// Rules without effect are accepted, so they are reported in headers and in the log.
  private static void answerWrite(ApiCall call, Policy policy) {
    Response reply = call.reply(200);
    for (String warning : RuleParser.warnings(policy.rules())) {
      LOG.atWarn()
          .addKeyValue("policy", policy.name())
          .addKeyValue("warning", warning)
          .log("part of an ACL policy has no effect");
      reply.header(WARNING, warning.replaceAll("[^ -~]", "?"));
    }
    call.json(reply, json -> AclJson.policy(json, policy));
  }

  private static NewPolicy policy(ApiCall call) {
    return AclRequests.body(call, AclBody::policy, "Policy decoding failed");
  }

  private void updatePolicy(ApiCall call) {
    String path = AclRequests.required(call, "policy ID");
    NewPolicy asked = policy(call);
    AclId id = AclRequests.id(path, POLICY_LOOKUP);
    if (!asked.id().isEmpty() && !Ascii.same(asked.id(), path)) {
      throw AclRequests.badRequest("Policy ID in URL and payload do not match");
    }
    requests.write(
        call,
        () ->
            writes.updatePolicy(
                id, asked.name(), asked.description(), asked.rules(), asked.datacenters()),
        policy -> answerWrite(call, policy));
  }

  private void readPolicy(ApiCall call) {
    AclId id = AclRequests.id(AclRequests.required(call, "policy ID"), POLICY_LOOKUP);
    requests.read(call, new AclReads.PolicyById(id, call.pretty()));
  }

  private void readPolicyByName(ApiCall call) {
    String name = AclRequests.required(call, "policy Name");
    requests.read(call, new AclReads.PolicyByName(name, call.pretty()));
  }

  private void deletePolicy(ApiCall call) {
    AclId id = AclRequests.id(AclRequests.required(call, "policy ID"), POLICY_LOOKUP);
    requests.delete(call, () -> writes.deletePolicy(id));
  }

  private void createRole(ApiCall call) {
    NewRole asked = role(call);
    if (!asked.id().isEmpty()) {
      throw AclRequests.badRequest("Cannot specify the ID when creating a new role");
    }
    requests.write(
        call,
        () -> writes.createRole(asked.name(), asked.description(), asked.grants()),
        role -> answer(call, role));
  }

  private static NewRole role(ApiCall call) {
    return AclRequests.body(call, AclBody::role, "Role decoding failed");
  }

  private void answer(ApiCall call, Role role) {
    call.json(json -> AclJson.role(json, RoleView.of(requests.state(), role)));
  }

  private void updateRole(ApiCall call) {
    String path = AclRequests.required(call, "role ID");
    NewRole asked = role(call);
    AclId id = AclRequests.id(path, ROLE_LOOKUP);
    if (!asked.id().isEmpty() && !Ascii.same(asked.id(), path)) {
      throw AclRequests.badRequest("Role ID in URL and payload do not match");
    }
    requests.write(
        call,
        () -> writes.updateRole(id, asked.name(), asked.description(), asked.grants()),
        role -> answer(call, role));
  }

  private void readRole(ApiCall call) {
    AclId id = AclRequests.id(AclRequests.required(call, "role ID"), ROLE_LOOKUP);
    requests.read(call, new AclReads.RoleById(id, call.pretty()));
  }

  private void readRoleByName(ApiCall call) {
    String name = AclRequests.required(call, "role Name");
    requests.read(call, new AclReads.RoleByName(name, call.pretty()));
  }

  private void deleteRole(ApiCall call) {
    AclId id = AclRequests.id(AclRequests.required(call, "role ID"), ROLE_LOOKUP);
    requests.delete(call, () -> writes.deleteRole(id));
  }

  private void listRoles(ApiCall call) {
    String policy = call.query().first("policy");
    Optional<AclId> id =
        policy.isEmpty()
            ? Optional.empty()
            : Optional.of(AclRequests.id(policy, ROLE_LOOKUP + " by policy"));
    requests.read(call, new AclReads.Roles(id, call.pretty()));
  }
}
