package org.consulkv.state.acl;

import java.util.List;
import java.util.UUID;

/// A named set of rules.
///
/// @param rules in HCL or JSON, as the operator wrote them
/// @param datacenters where it is valid; empty for everywhere
/// @param accessIndex see [AclEntry#accessIndex]
public record Policy(
    AclId id,
    String name,
    String description,
    String rules,
    List<String> datacenters,
    long createIndex,
    long modifyIndex,
    long accessIndex)
    implements AclEntry {

  /// The id of the policy that allows everything.
  public static final AclId GLOBAL_MANAGEMENT = new AclId(new UUID(0, 1));

  /// The id of the policy that allows all reads.
  public static final AclId GLOBAL_READ_ONLY = new AclId(new UUID(0, 2));

  /// The rules that allow everything: `mesh` and `peering` follow from `operator`.
  private static final String MANAGEMENT_RULES =
      """

      acl = "write"
      agent_prefix "" {
      \tpolicy = "write"
      }
      event_prefix "" {
      \tpolicy = "write"
      }
      key_prefix "" {
      \tpolicy = "write"
      }
      keyring = "write"
      node_prefix "" {
      \tpolicy = "write"
      }
      operator = "write"
      query_prefix "" {
      \tpolicy = "write"
      }
      service_prefix "" {
      \tpolicy = "write"
      \tintentions = "write"
      }
      session_prefix "" {
      \tpolicy = "write"
      }\
      """;

  public Policy {
    datacenters = List.copyOf(datacenters);
  }

  public Policy(
      AclId id,
      String name,
      String description,
      String rules,
      List<String> datacenters,
      long createIndex,
      long modifyIndex) {
    this(id, name, description, rules, datacenters, createIndex, modifyIndex, 0);
  }

  /// The policy that allows everything, as it is created.
  public static Policy globalManagement() {
    return new Policy(
        GLOBAL_MANAGEMENT,
        "global-management",
        "Builtin Policy that grants unlimited access",
        MANAGEMENT_RULES,
        List.of(),
        0,
        0);
  }

  /// The policies that always exist, as they are created. Their rules and datacenters are fixed.
  public static List<Policy> builtIn() {
    return List.of(
        new Policy(
            GLOBAL_READ_ONLY,
            "builtin/global-read-only",
            "Builtin Policy that grants read access to everything",
            MANAGEMENT_RULES.replace("write", "read"),
            List.of(),
            0,
            0),
        globalManagement());
  }

  public static boolean isBuiltIn(AclId id) {
    return id.equals(GLOBAL_MANAGEMENT) || id.equals(GLOBAL_READ_ONLY);
  }

  /// The same policy with other rules.
  public Policy withRules(String other) {
    return new Policy(id, name, description, other, datacenters, createIndex, modifyIndex);
  }

  /// This policy as the successor of another version.
  Policy following(Policy before) {
    return rules.equals(before.rules) && datacenters.equals(before.datacenters)
        ? new Policy(
            id,
            name,
            description,
            rules,
            datacenters,
            createIndex,
            modifyIndex,
            before.lastGrantChange())
        : this;
  }

  @Override
  public Policy withIndexes(long created, long modified) {
    return new Policy(id, name, description, rules, datacenters, created, modified);
  }
}
