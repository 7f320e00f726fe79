package org.consulkv.server.acl;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.acl.Grants;

/// A built-in templated policy.
///
/// @param needsName whether it has the variable `name`
public record PolicyTemplate(String name, String description, boolean needsName) {
  /// In the order of the names.
  public static final List<PolicyTemplate> ALL =
      List.of(
          new PolicyTemplate(IdentityRules.API_GATEWAY, "Permissions of an API gateway.", true),
          new PolicyTemplate(IdentityRules.DNS, "Permissions to answer DNS questions.", false),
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

  /// The rules in HCL, with this value of the variable `name`.
  public String rules(String variable) {
    return RuleParser.format(
        IdentityRules.template(new Grants.TemplatedPolicy(name, variable, List.of())));
  }
}
