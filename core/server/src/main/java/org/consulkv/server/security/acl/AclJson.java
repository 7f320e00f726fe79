package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.FieldOption.OUTPUT_ONLY;
import static org.consulkv.server.format.json.JsonTypes.BASE64;
import static org.consulkv.server.format.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.consulkv.base.text.Redaction;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.server.security.acl.PolicyOperations.NewPolicy;
import org.consulkv.server.security.acl.RoleOperations.NewRole;
import org.consulkv.server.security.acl.TokenReads.ExpandedToken;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// The JSON of access control. Requests may contain the fields that the server sets, so that
/// clients can send back what they read.
public final class AclJson {
  /// The id of a binding rule whose request has none.
  public static final AclId NO_ID = new AclId(new UUID(0, 0));

  private static final String[] SET_BY_SERVER = {
    "CreateTime", "Hash", "CreateIndex", "ModifyIndex"
  };
  private static final String NAME_SCHEMA =
      """
      {"type": "object", "properties": {"name": {"type": "string", "minLength": 1}}, \
      "required": ["name"]}\
      """;
  private static final JsonType<AclId> ID = TEXT.as(AclId::text, AclJson::id);

  /// The variables of a templated policy.
  public record Variables(String name) {}

  public static final JsonMapping<Variables> VARIABLES =
      JsonMapping.of(Variables.class).field("Name");

  public static final JsonMapping<Link> LINK =
      JsonMapping.of(Link.class).field("ID").field("Name").lenient();

  private static final JsonType<List<Policy>> POLICY_LINKS =
      LINK.<Policy>from(policy -> new Link(policy.id().text(), policy.name())).list();

  private static final JsonType<List<Role>> ROLE_LINKS =
      LINK.<Role>from(role -> new Link(role.id().text(), role.name())).list();

  public static final JsonMapping<Grants.ServiceIdentity> SERVICE_IDENTITY =
      JsonMapping.of(Grants.ServiceIdentity.class)
          .field("ServiceName", "name")
          .field("Datacenters", OMIT_EMPTY)
          .lenient();

  public static final JsonMapping<Grants.NodeIdentity> NODE_IDENTITY =
      JsonMapping.of(Grants.NodeIdentity.class)
          .field("NodeName", "name")
          .field("Datacenter")
          .lenient();

  public static final JsonMapping<Grants.TemplatedPolicy> TEMPLATED_POLICY =
      JsonMapping.of(Grants.TemplatedPolicy.class)
          .field("TemplateName", "template")
          .field(
              "TemplateVariables",
              "name",
              VARIABLES.lenient().as(Variables::new, Variables::name),
              OMIT_EMPTY)
          .field("Datacenters", OMIT_EMPTY)
          .lenient();

  private static final JsonMapping<NewGrants> NEW_GRANTS =
      identities(NewGrants.class).field("Policies", LINK.list()).accepts(SET_BY_SERVER);

  public static final JsonMapping<Policy> POLICY =
      policy(Policy.class, ID).computed("Hash", BASE64, ConsulHash::of).indexes();

  public static final JsonMapping<Policy> LISTED_POLICY =
      POLICY.without("Rules").always("Datacenters").change("Datacenters", EMPTY_AS_NULL);

  public static final JsonMapping<NewPolicy> NEW_POLICY =
      policy(NewPolicy.class, TEXT).accepts(SET_BY_SERVER);

  public static final JsonMapping<RoleView> ROLE =
      JsonMapping.of(RoleView.class)
          .include(
              "role",
              named(Role.class, ID)
                  .include("grants", identities(Grants.class))
                  .computed("Hash", BASE64, ConsulHash::of)
                  .indexes())
          .field("Policies", POLICY_LINKS, OMIT_EMPTY)
          .after("Description", "Policies");

  public static final JsonMapping<NewRole> NEW_ROLE =
      named(NewRole.class, TEXT).include("grants", NEW_GRANTS);

  public static final JsonMapping<TokenView> TOKEN =
      JsonMapping.of(TokenView.class)
          .field("AccessorID", "token.accessor", ID)
          .computed(
              "SecretID", TEXT, it -> it.showsSecret() ? it.token().secret() : Redaction.HIDDEN)
          .field("Description", "token.description")
          .field("Policies", POLICY_LINKS, OMIT_EMPTY)
          .field("Roles", ROLE_LINKS, OMIT_EMPTY)
          .include(
              "token",
              JsonMapping.of(Token.class)
                  .include("grants", identities(Grants.class))
                  .field("Local")
                  .field("AuthMethod", OMIT_EMPTY)
                  .field("Rules", "legacyRules", OMIT_EMPTY)
                  .field("ExpirationTime", OMIT_NULL)
                  .field("CreateTime")
                  .computed("Hash", BASE64, ConsulHash::of)
                  .indexes());

  /// The first management token, also with the name that its secret had before Consul 1.4.
  public static final JsonMapping<TokenView> BOOTSTRAP_TOKEN =
      JsonMapping.of(TokenView.class).field("ID", "token.secret").include(TOKEN);

  public static final JsonMapping<ExpandedToken> EXPANDED_TOKEN =
      JsonMapping.of(ExpandedToken.class)
          .include("view", TOKEN)
          .field("ExpandedPolicies", "policies", POLICY.list())
          .field("ExpandedRoles", "roles", ROLE.list())
          .field("AgentACLDefaultPolicy", "agent.defaultPolicy")
          .field("AgentACLDownPolicy", "agent.downPolicy")
          .field("ResolvedByAgent", "agent.node");

  public static final JsonMapping<NewToken> NEW_TOKEN =
      JsonMapping.of(NewToken.class)
          .field("AccessorID", "accessor")
          .field("SecretID", "secret")
          .field("Description")
          .field("Roles", LINK.list())
          .include("grants", NEW_GRANTS)
          .field("Local")
          .field("AuthMethod")
          .field("Rules")
          .field("ExpirationTTL")
          .field("ExpirationTime");

  /// The body of a request to bootstrap access control.
  public record BootstrapBody(String secret) {}

  public static final JsonMapping<BootstrapBody> BOOTSTRAP =
      JsonMapping.of(BootstrapBody.class).field("BootstrapSecret", "secret");

  public static final JsonMapping<AuthMethod> AUTH_METHOD =
      JsonMapping.of(AuthMethod.class)
          .field("Name")
          .field("Type")
          .field("DisplayName", OMIT_EMPTY)
          .field("Description")
          .field("MaxTokenTTL", OMIT_EMPTY)
          .field("TokenLocality", OMIT_EMPTY)
          .field(
              "Config", new JsonType.Custom<Fields>(DOCUMENT, ConfigJson::write, AclJson::config))
          .indexes()
          .accepts("CreateTime", "Hash");

  /// Without the configuration, which may hold credentials.
  public static final JsonMapping<AuthMethod> LISTED_AUTH_METHOD = AUTH_METHOD.without("Config");

  public static final JsonMapping<BindingRule> BINDING_RULE =
      JsonMapping.of(BindingRule.class)
          .field("ID", ID)
          .field("Description")
          .field("AuthMethod")
          .field("Selector")
          .field("BindType")
          .field("BindName")
          .field(
              "BindVars", "bindVariable", VARIABLES.as(Variables::new, Variables::name), OMIT_EMPTY)
          .indexes()
          .accepts("CreateTime", "Hash");

  public static final JsonMapping<PolicyTemplate> POLICY_TEMPLATE =
      JsonMapping.of(PolicyTemplate.class)
          .field("TemplateName", "name")
          .computed("Schema", TEXT, template -> template.needsName() ? NAME_SCHEMA : "")
          .computed("Template", TEXT, template -> template.rules("{{.Name}}"))
          .field("Description");

  public static final JsonMapping<PermissionCheck> PERMISSION_CHECK =
      JsonMapping.of(PermissionCheck.class)
          .field("Resource")
          .field("Segment", OMIT_EMPTY)
          .field("Access")
          .field("Allow", OUTPUT_ONLY)
          .lenient();

  private AclJson() {}

  /// Parses the id in a request.
  ///
  /// @param failure the beginning of the error about a malformed id
  public static AclId parseId(String text, String failure) {
    return AclId.parse(text)
        .orElseThrow(() -> ApiException.refused(failure + ": " + AclId.MALFORMED));
  }

  // A request has its own record, because it may lack the id and may link by name.

  private static <T> JsonMapping<T> named(Class<T> type, JsonType<?> id) {
    return JsonMapping.of(type).field("ID", id).field("Name").field("Description");
  }

  private static <T> JsonMapping<T> policy(Class<T> type, JsonType<?> id) {
    return named(type, id).field("Rules").field("Datacenters", OMIT_EMPTY);
  }

  private static <T> JsonMapping<T> identities(Class<T> type) {
    return JsonMapping.of(type)
        .field("ServiceIdentities", "services", SERVICE_IDENTITY.list(), OMIT_EMPTY)
        .field("NodeIdentities", "nodes", NODE_IDENTITY.list(), OMIT_EMPTY)
        .field("TemplatedPolicies", "templates", TEMPLATED_POLICY.list(), OMIT_EMPTY);
  }

  private static AclId id(String text) throws JsonDecodeException {
    return text.isEmpty()
        ? NO_ID
        : AclId.parse(text).orElseThrow(() -> new JsonDecodeException("ID is not a valid UUID"));
  }

  private static Fields config(FieldSource in, String name) throws JsonDecodeException {
    String config = in.document(name);
    return config.isEmpty() ? Fields.NONE : sorted(ConfigJson.read(config.getBytes(UTF_8)));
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
}
