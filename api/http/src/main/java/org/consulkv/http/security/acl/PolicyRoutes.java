package org.consulkv.http.security.acl;

import static org.consulkv.http.route.Route.Trait.ERRORS_CARRY_META;
import static org.consulkv.http.security.acl.AclRequests.ACL_READ;
import static org.consulkv.http.security.acl.AclRequests.creates;
import static org.consulkv.http.security.acl.AclRequests.delete;
import static org.consulkv.http.security.acl.AclRequests.parameterId;
import static org.consulkv.http.security.acl.AclRequests.pathId;
import static org.consulkv.http.security.acl.AclRequests.required;
import static org.consulkv.http.security.acl.AclRequests.withBody;

import java.util.List;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.server.security.acl.PolicyOperations.NewPolicy;
import org.consulkv.server.security.acl.RoleOperations;
import org.consulkv.server.security.acl.RoleOperations.NewRole;
import org.consulkv.server.security.acl.RoleView;
import org.consulkv.server.security.acl.RuleWarning;
import org.consulkv.state.acl.Policy;

/// `/v1/acl/policy`, `/v1/acl/policies`, `/v1/acl/role` and `/v1/acl/roles`.
record PolicyRoutes(ReadHandler reading) {
  private static final NotFoundFormat<Policy> POLICY =
      new NotFoundFormat<>(
          AclJson.POLICY::write, "Requested policy does not exist: " + AclResolver.NOT_FOUND);
  private static final ResponseFormat<List<Policy>> POLICIES =
      ResponseFormat.list(AclJson.LISTED_POLICY::write);
  private static final NotFoundFormat<RoleView> ROLE =
      new NotFoundFormat<>(AclJson.ROLE::write, "");
  private static final ResponseFormat<List<RoleView>> ROLES =
      ResponseFormat.list(AclJson.ROLE::write);

  void addTo(Routes routes) {
    Route.Endpoint writePolicy =
        withBody(AclJson.NEW_POLICY, "Policy decoding failed", PolicyRoutes::writePolicy);
    Route.Endpoint writeRole =
        withBody(AclJson.NEW_ROLE, "Role decoding failed", PolicyRoutes::writeRole);
    Route.Endpoint deletePolicy =
        request -> delete(request, new PolicyOperations.Delete(pathId(request, "policy")));
    Route.Endpoint deleteRole =
        request -> delete(request, new RoleOperations.Delete(pathId(request, "role")));
    routes
        .at("/v1/acl/policy")
        .on("PUT", RouteGuard.ACL_WRITE, writePolicy)
        .describe("createPolicy", "Create a policy", ApiType.POLICY)
        .documentsBody(ApiType.POLICY)
        .documentsHeader("X-Consul-Warning");
    routes
        .at("/v1/acl/role")
        .on("PUT", RouteGuard.ACL_WRITE, writeRole)
        .describe("createRole", "Create a role", ApiType.ROLE)
        .documentsBody(ApiType.ROLE);
    List.of(
            routes
                .at("/v1/acl/policy/{id}")
                .withPriorityForWrites()
                .onBlockingGet(ACL_READ, this::policy)
                .describe("readPolicy", "Read a policy", ApiType.POLICY)
                .on("PUT", RouteGuard.ACL_WRITE, writePolicy)
                .describe("updatePolicy", "Replace a policy", ApiType.POLICY)
                .documentsBody(ApiType.POLICY)
                .documentsHeader("X-Consul-Warning")
                .on("DELETE", RouteGuard.ACL_WRITE, deletePolicy)
                .describe("deletePolicy", "Delete a policy", ApiType.BOOL),
            routes
                .at("/v1/acl/policy/name/{name}")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::policyByName)
                .describe("readPolicyByName", "Read a policy by its name", ApiType.POLICY)
                .documentsPermission("acl:read"),
            routes
                .at("/v1/acl/policies")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::policies)
                .describe(
                    "listPolicies", "List the policies without their rules", ApiType.POLICY.list())
                .documentsPermission("acl:read"),
            routes
                .at("/v1/acl/role/{id}")
                .onBlockingGet(ACL_READ, this::role)
                .describe("readRole", "Read a role", ApiType.ROLE)
                .on("PUT", RouteGuard.ACL_WRITE, writeRole)
                .describe("updateRole", "Replace a role", ApiType.ROLE)
                .documentsBody(ApiType.ROLE)
                .on("DELETE", RouteGuard.ACL_WRITE, deleteRole)
                .describe("deleteRole", "Delete a role", ApiType.BOOL),
            routes
                .at("/v1/acl/role/name/{name}")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::roleByName)
                .describe("readRoleByName", "Read a role by its name", ApiType.ROLE)
                .documentsPermission("acl:read"),
            routes
                .at("/v1/acl/roles")
                .onBlockingGet(ACL_READ, this::roles)
                .describe("listRoles", "List the roles", ApiType.ROLE.list())
                .takes(Parameter.POLICY))
        .forEach(route -> route.with(ERRORS_CARRY_META));
  }

  private static void writePolicy(ApiRequest request, NewPolicy policy) {
    request.run(
        creates(request)
            ? new PolicyOperations.Create(policy)
            : new PolicyOperations.Update(pathId(request, "policy"), policy),
        stored -> answerWrite(request, stored));
  }

  /// Rules without effect are accepted, so they are reported in headers and in the log.
  private static void answerWrite(ApiRequest request, Policy policy) {
    Response reply = request.reply(200);
    for (RuleWarning warning : PolicyOperations.logWarnings(policy)) {
      reply.header(Headers.WARNING, warning.text().replaceAll("[^ -~]", "?"));
      reply.header(Headers.WARNING_KIND, warning.kind().text());
    }
    request.responder().json(reply, json -> AclJson.POLICY.write(json, policy));
  }

  private void policy(ApiRequest request) {
    reading.answer(request, new PolicyOperations.Get(pathId(request, "policy")), POLICY);
  }

  private void policyByName(ApiRequest request) {
    // Consul's client for Go escapes a slash twice. No name contains a percent sign.
    String name = required(request, "policy Name").replace("%2F", "/");
    reading.answer(request, new PolicyOperations.Named(name), POLICY);
  }

  private void policies(ApiRequest request) {
    reading.answer(request, new PolicyOperations.All(), POLICIES);
  }

  private static void writeRole(ApiRequest request, NewRole role) {
    request.respond(
        creates(request)
            ? new RoleOperations.Create(role)
            : new RoleOperations.Update(pathId(request, "role"), role),
        AclJson.ROLE);
  }

  private void role(ApiRequest request) {
    reading.answer(request, new RoleOperations.Get(pathId(request, "role")), ROLE);
  }

  private void roleByName(ApiRequest request) {
    reading.answer(request, new RoleOperations.Named(required(request, "role Name")), ROLE);
  }

  private void roles(ApiRequest request) {
    reading.answer(
        request, new RoleOperations.All(parameterId(request, "role", Parameter.POLICY)), ROLES);
  }
}
