package org.consulkv.http.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.consulkv.server.acl.NewGrants;
import org.consulkv.server.acl.NewGrants.Link;
import org.consulkv.server.acl.NewToken;
import org.consulkv.server.json.ConfigJson;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.jspecify.annotations.Nullable;

/// Entries of access control in request bodies. An absent field and `null` have the type's zero
/// value. What the server settles (hash, indexes, creation time) may be there, and is ignored, so
/// that clients can send back what they read.
final class AclBody {
  private static final List<String> SETTLED =
      List.of("CreateTime", "Hash", "CreateIndex", "ModifyIndex");
  private static final List<String> GRANTS =
      List.of("Policies", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies");

  /// The value that Go clients send for a time that is not set.
  private static final Instant ZERO_TIME = Instant.parse("0001-01-01T00:00:00Z");

  /// Stands for an id that the server will choose.
  static final AclId NO_ID = new AclId(new UUID(0, 0));

  private AclBody() {}

  /// A policy as a client asks for it. Texts that it left out are empty.
  record NewPolicy(
      String id, String name, String description, String rules, List<String> datacenters) {}

  /// A role as a client asks for it. Texts that it left out are empty.
  record NewRole(String id, String name, String description, NewGrants grants) {}

  private static JsonObject read(byte[] body, List<String> known) throws JsonDecodeException {
    List<String> all = new ArrayList<>(known);
    all.addAll(SETTLED);
    return JsonObject.of(JsonReader.read(body)).onlyKnows(all);
  }

  static NewToken token(byte[] body) throws JsonDecodeException {
    List<String> known =
        new ArrayList<>(
            List.of(
                "AccessorID",
                "SecretID",
                "Description",
                "Roles",
                "Local",
                "AuthMethod",
                "Rules",
                "ExpirationTTL",
                "ExpirationTime"));
    known.addAll(GRANTS);
    JsonObject fields = read(body, known);
    Duration ttl = fields.duration("ExpirationTTL");
    return new NewToken(
        fields.text("AccessorID"),
        fields.text("SecretID"),
        fields.text("Description"),
        links(fields, "Roles"),
        grants(fields),
        fields.flag("Local"),
        fields.text("AuthMethod"),
        fields.text("Rules"),
        ttl == null ? Duration.ZERO : ttl,
        time(fields, "ExpirationTime"));
  }

  static NewPolicy policy(byte[] body) throws JsonDecodeException {
    JsonObject fields = read(body, List.of("ID", "Name", "Description", "Rules", "Datacenters"));
    return new NewPolicy(
        fields.text("ID"),
        fields.text("Name"),
        fields.text("Description"),
        fields.text("Rules"),
        texts(fields, "Datacenters"));
  }

  static NewRole role(byte[] body) throws JsonDecodeException {
    List<String> known = new ArrayList<>(List.of("ID", "Name", "Description"));
    known.addAll(GRANTS);
    JsonObject fields = read(body, known);
    return new NewRole(
        fields.text("ID"), fields.text("Name"), fields.text("Description"), grants(fields));
  }

  static AuthMethod authMethod(byte[] body) throws JsonDecodeException {
    JsonObject fields =
        read(
            body,
            List.of(
                "Name",
                "Type",
                "DisplayName",
                "Description",
                "MaxTokenTTL",
                "TokenLocality",
                "Config"));
    Duration ttl = fields.duration("MaxTokenTTL");
    String config = fields.document("Config");
    return new AuthMethod(
        fields.text("Name"),
        fields.text("Type"),
        fields.text("DisplayName"),
        fields.text("Description"),
        ttl == null ? Duration.ZERO : ttl,
        fields.text("TokenLocality"),
        config.isEmpty() ? Fields.NONE : sorted(ConfigJson.read(config.getBytes(UTF_8))),
        0,
        0);
  }

  /// The same fields, and those of nested objects, in the order of their names.
  private static Fields sorted(Fields fields) {
    Map<String, ConfigValue> sorted = new TreeMap<>();
    fields
        .fields()
        .forEach((name, value) ->
            sorted.put(name, value instanceof Fields nested ? sorted(nested) : value));
    return new Fields(sorted);
  }

  /// @return a rule with the id in the body; with a meaningless one if there is none
  static BindingRule bindingRule(byte[] body) throws JsonDecodeException {
    JsonObject fields =
        read(
            body,
            List.of(
                "ID", "Description", "AuthMethod", "Selector", "BindType", "BindName", "BindVars"));
    JsonObject variables = fields.object("BindVars");
    String id = fields.text("ID");
    return new BindingRule(
        id.isEmpty()
            ? NO_ID
            : AclId.parse(id).orElseThrow(() -> new JsonDecodeException("ID is not a valid UUID")),
        fields.text("Description"),
        fields.text("AuthMethod"),
        fields.text("Selector"),
        fields.text("BindType"),
        fields.text("BindName"),
        variables == null ? "" : variables.onlyKnows(List.of("Name")).text("Name"),
        0,
        0);
  }

  private static NewGrants grants(JsonObject fields) throws JsonDecodeException {
    List<ServiceIdentity> services = new ArrayList<>();
    for (JsonObject service : fields.objects("ServiceIdentities")) {
      services.add(new ServiceIdentity(service.text("ServiceName"), texts(service, "Datacenters")));
    }
    List<NodeIdentity> nodes = new ArrayList<>();
    for (JsonObject node : fields.objects("NodeIdentities")) {
      nodes.add(new NodeIdentity(node.text("NodeName"), node.text("Datacenter")));
    }
    List<TemplatedPolicy> templates = new ArrayList<>();
    for (JsonObject policy : fields.objects("TemplatedPolicies")) {
      JsonObject variables = policy.object("TemplateVariables");
      templates.add(
          new TemplatedPolicy(
              policy.text("TemplateName"),
              variables == null ? "" : variables.text("Name"),
              texts(policy, "Datacenters")));
    }
    return new NewGrants(links(fields, "Policies"), services, nodes, templates);
  }

  private static List<Link> links(JsonObject fields, String name) throws JsonDecodeException {
    List<Link> links = new ArrayList<>();
    for (JsonObject link : fields.objects(name)) {
      links.add(new Link(link.text("ID"), link.text("Name")));
    }
    return links;
  }

  private static List<String> texts(JsonObject fields, String name) throws JsonDecodeException {
    List<String> texts = fields.texts(name);
    return texts == null ? List.of() : texts;
  }

  private static @Nullable Instant time(JsonObject fields, String name) throws JsonDecodeException {
    String text = fields.text(name);
    if (text.isEmpty()) {
      return null;
    }
    try {
      Instant time = OffsetDateTime.parse(text).toInstant();
      return time.equals(ZERO_TIME) ? null : time;
    } catch (DateTimeException e) {
      throw new JsonDecodeException(name + " is not a time like 2006-01-02T15:04:05Z: " + text);
    }
  }
}
