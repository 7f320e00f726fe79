package org.consulkv.config.security;

import org.consulkv.config.source.ConfigValues;

/// `acl.tokens`: secrets of tokens. Empty where none is configured.
///
/// @param initialManagement created by the leader, with all rights
/// @param standard `default`: for requests without a token, and in place of other tokens that are
///   not set
/// @param agent for what the agent does by itself
/// @param agentRecovery accepted by this agent without asking the servers
/// @param configFileRegistration for services and checks of configuration files
/// @param dns for DNS queries
/// @param replication for the replication from the primary datacenter
public record AclTokensConfig(
    String initialManagement,
    String standard,
    String agent,
    String agentRecovery,
    String configFileRegistration,
    String dns,
    String replication) {

  static AclTokensConfig of(ConfigValues values) {
    return new AclTokensConfig(
        values.text(values.firstSet("acl.tokens.initial_management", "acl.tokens.master")),
        values.text("acl.tokens.default"),
        values.text("acl.tokens.agent"),
        values.text(values.firstSet("acl.tokens.agent_recovery", "acl.tokens.agent_master")),
        values.text("acl.tokens.config_file_service_registration"),
        values.text("acl.tokens.dns"),
        values.text("acl.tokens.replication"));
  }

  /// Omits the secrets, so that they never appear in logs.
  @Override
  public String toString() {
    return "AclTokensConfig[…]";
  }
}
