package org.consulkv.http.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.consulkv.base.text.Choices;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.server.acl.PolicyTemplate;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Policy;

/// `/v1/acl/templated-policies` and `/v1/acl/templated-policy`.
final class TemplatedPolicyRoutes {
  private static final String NAME_SCHEMA =
      """
      {"type": "object", "properties": {"name": {"type": "string", "minLength": 1}}, \
      "required": ["name"]}\
      """;

  private TemplatedPolicyRoutes() {}

  static void addTo(Routes routes) {
    routes
        .at("/v1/acl/templated-policies")
        .on("GET", AclRequests.READ, TemplatedPolicyRoutes::list)
        .answeredBy(Route.Scope.AGENT);
    routes
        .at("/v1/acl/templated-policy/name/")
        .on("GET", AclRequests.READ, TemplatedPolicyRoutes::read)
        .answeredBy(Route.Scope.AGENT);
    routes
        .at("/v1/acl/templated-policy/preview/")
        .on("POST", AclRequests.READ, TemplatedPolicyRoutes::preview)
        .answeredBy(Route.Scope.AGENT);
  }

  private static void list(ApiCall call) {
    call.json(json -> {
      json.writeStartObject();
      for (PolicyTemplate template : PolicyTemplate.ALL) {
        json.writeFieldName(template.name());
        write(json, template);
      }
      json.writeEndObject();
    });
  }

  private static void read(ApiCall call) {
    PolicyTemplate template = named(call);
    call.json(json -> write(json, template));
  }

  private static void preview(ApiCall call) {
    PolicyTemplate template = named(call);
    String variable =
        AclRequests.body(call, TemplatedPolicyRoutes::variable, "Failed to decode request body");
    if (!template.accepts(variable)) {
      throw AclRequests.badRequest(
          "invalid Name \""
              + variable
              + "\" for templated policy "
              + template.name()
              + (template.needsName()
                  ? ": must be lower case letters, digits, and inner '-' or '_'"
                  : ": it has no variable"));
    }
    String rules = template.rules(variable);
    AclId id = new AclId(UUID.nameUUIDFromBytes(rules.getBytes(UTF_8)));
    var policy =
        new Policy(
            id,
            "synthetic-policy-" + id,
            "synthetic policy generated from templated policy: " + template.name(),
            rules,
            List.of(),
            0,
            0);
    call.json(json -> AclJson.policy(json, policy));
  }

  private static String variable(byte[] body) throws JsonDecodeException {
    return body.length == 0
        ? ""
        : JsonObject.of(JsonReader.read(body)).onlyKnows(List.of("Name")).text("Name");
  }

  private static PolicyTemplate named(ApiCall call) {
    String name = AclRequests.required(call, "templated policy Name");
    return PolicyTemplate.find(name)
        .orElseThrow(() ->
            AclRequests.badRequest(
                "Invalid templated policy Name: "
                    + name
                    + "; "
                    + Choices.hint(
                        name, PolicyTemplate.ALL.stream().map(PolicyTemplate::name).toList())));
  }

  private static void write(JsonGenerator json, PolicyTemplate template) throws IOException {
    json.writeStartObject();
    json.writeStringField("TemplateName", template.name());
    json.writeStringField("Schema", template.needsName() ? NAME_SCHEMA : "");
    json.writeStringField("Template", template.rules("{{.Name}}"));
    json.writeStringField("Description", template.description());
    json.writeEndObject();
  }
}
