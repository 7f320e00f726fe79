package org.consulkv.http.security.acl;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consulkv.base.text.Choices;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.PolicyTemplate;
import org.consulkv.state.acl.Policy;

/// `/v1/acl/templated-policies` and `/v1/acl/templated-policy`.
final class TemplatedPolicyRoutes {
  private TemplatedPolicyRoutes() {}

  static void addTo(Routes routes) {
    routes
        .at("/v1/acl/templated-policies")
        .on("GET", AclRequests.ACL_READ, TemplatedPolicyRoutes::list)
        .describe(
            "listPolicyTemplates", "List the templated policies", ApiType.POLICY_TEMPLATE.map())
        .answeredBy(Placement.AGENT);
    routes
        .at("/v1/acl/templated-policy/name/{name}")
        .on("GET", AclRequests.ACL_READ, TemplatedPolicyRoutes::read)
        .describe("readPolicyTemplate", "Read a template", ApiType.POLICY_TEMPLATE)
        .answeredBy(Placement.AGENT);
    routes
        .at("/v1/acl/templated-policy/preview/{name}")
        .on("POST", AclRequests.ACL_READ, TemplatedPolicyRoutes::preview)
        .describe("previewPolicyTemplate", "Show the policy of a template", ApiType.POLICY)
        .documentsBody(ApiType.NAMED)
        .answeredBy(Placement.AGENT);
  }

  private static void list(ApiRequest request) {
    Map<String, PolicyTemplate> byName = new TreeMap<>();
    PolicyTemplate.ALL.forEach(template -> byName.put(template.name(), template));
    request.json(json -> AclJson.POLICY_TEMPLATE.map().write(json, byName));
  }

  private static void read(ApiRequest request) {
    PolicyTemplate template = named(request);
    request.json(json -> AclJson.POLICY_TEMPLATE.write(json, template));
  }

  private static void preview(ApiRequest request) {
    PolicyTemplate template = named(request);
    Consumer<Policy> send = policy -> request.json(json -> AclJson.POLICY.write(json, policy));
    if (RequestBudget.rawBody(request).length == 0) {
      send.accept(template.preview(""));
    } else {
      AclRequests.body(
          request,
          AclJson.VARIABLES,
          AclRequests.MALFORMED_BODY,
          variables -> send.accept(template.preview(variables.name())));
    }
  }

  private static PolicyTemplate named(ApiRequest request) {
    String name = AclRequests.required(request, "templated policy Name");
    return PolicyTemplate.find(name)
        .orElseThrow(() ->
            AclRequests.badRequest(
                "Invalid templated policy Name: "
                    + name
                    + "; "
                    + Choices.hint(
                        name, PolicyTemplate.ALL.stream().map(PolicyTemplate::name).toList())));
  }
}
