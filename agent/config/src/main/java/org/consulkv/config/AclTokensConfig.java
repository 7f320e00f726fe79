package org.consulkv.config;

/// `acl.tokens`: secrets of tokens. Empty where none is configured.
///
/// @param initialManagement created by the leader, with all rights
/// @param standard `default`: for requests without a token, and for whatever the others are missing
/// @param agent for what the agent does by itself
/// @param agentRecovery accepted by this agent without asking the servers
/// @param configFileRegistration for services and checks of configuration files
/// @param dns for DNS questions
/// @param replication for the replication from the primary datacenter
public record AclTokensConfig(
    String initialManagement,
    String standard,
    String agent,
    String agentRecovery,
    String configFileRegistration,
    String dns,
    String replication) {
  public static final AclTokensConfig NONE = new AclTokensConfig("", "", "", "", "", "", "");

  /// Returns the tokens of a newer configuration, except the one that servers read only at
  /// start-up.
  AclTokensConfig reloaded(AclTokensConfig newer) {
    return new AclTokensConfig(
        initialManagement,
        newer.standard,
        newer.agent,
        newer.agentRecovery,
        newer.configFileRegistration,
        newer.dns,
        newer.replication);
  }

  /// Omits the secrets, so that they never appear in logs.
  @Override
  public String toString() {
    return "AclTokensConfig[…]";
  }
}
