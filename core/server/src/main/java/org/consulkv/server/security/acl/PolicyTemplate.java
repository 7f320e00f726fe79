package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;

/// A built-in templated policy.
///
/// @param needsName whether it has the variable `name`
public record PolicyTemplate(String name, String description, boolean needsName) {
  /// In the order of the names.
  public static final List<PolicyTemplate> ALL =
      List.of(
          new PolicyTemplate(IdentityRules.API_GATEWAY, "Permissions of an API gateway.", true),
          new PolicyTemplate(IdentityRules.DNS, "Permissions to answer DNS queries.", false),
          new PolicyTemplate(
              IdentityRules.NODE, "Permissions of an agent to register its node.", true),
          new PolicyTemplate(IdentityRules.NOMAD_CLIENT, "Permissions of a Nomad client.", false),
          new PolicyTemplate(IdentityRules.NOMAD_SERVER, "Permissions of a Nomad server.", false),
          new PolicyTemplate(
              IdentityRules.SERVICE,
              "Permissions of a service to register itself and discover others.",
              true));

  public static Optional<PolicyTemplate> find(String name) {
    return ALL.stream().filter(template -> template.name.equals(name)).findFirst();
  }

  /// Whether this is a valid value of the variable `name`; empty stands for none.
  public boolean accepts(String variable) {
    return needsName ? GrantsValidator.IDENTITY.matcher(variable).matches() : variable.isEmpty();
  }

  /// The policy that the template stands for, with this value of the variable `name`.
  ///
  /// @throws ApiException if the value is not valid
  public Policy preview(String variable) {
    if (!accepts(variable)) {
      throw AclWrite.badRequest(
          "invalid Name \""
              + variable
              + "\" for templated policy "
              + name
              + (needsName
                  ? ": must be lower case letters, digits, and inner '-' or '_'"
                  : ": it has no variable"));
    }
    String rules = rules(variable);
    AclId id = new AclId(UUID.nameUUIDFromBytes(rules.getBytes(UTF_8)));
    String description = "synthetic policy generated from templated policy: " + name;
    return new Policy(id, "synthetic-policy-" + id, description, rules, List.of(), 0, 0);
  }

  /// The rules in HCL, with this value of the variable `name`.
  public String rules(String variable) {
    return RuleParser.format(
        IdentityRules.template(new Grants.TemplatedPolicy(name, variable, List.of())));
  }
}
