package org.consulkv.server.engine.settings;

import java.time.Duration;
import java.util.Optional;

/// How this server controls access.
///
/// @param enabled whether it does at all
/// @param allowByDefault whether requests without a rule are allowed (`acl.default_policy`)
/// @param datacenter the server's own: policies may be for some datacenters only
/// @param initialManagement the secret of a management token that the leader creates
///   (`acl.tokens.initial_management`); empty for none
/// @param restrictsKeyLists `acl.enable_key_list_policy`
/// @param secondary empty in the primary datacenter
public record AclSettings(
    boolean enabled,
    boolean allowByDefault,
    String datacenter,
    String initialManagement,
    boolean restrictsKeyLists,
    Optional<Secondary> secondary) {
  /// Without access control.
  public static final AclSettings DISABLED = new AclSettings(false, true, "", "");

  /// The settings of a datacenter whose policies, roles and global tokens belong to another one.
  ///
  /// @param primary `primary_datacenter`
  /// @param replicatesTokens `acl.enable_token_replication`
  /// @param tokenTtl how often tokens that are not replicated are resolved again
  /// @param downPolicy `acl.down_policy`, for those tokens while the primary datacenter is down
  public record Secondary(
      String primary, boolean replicatesTokens, Duration tokenTtl, String downPolicy) {}

  /// The settings of a primary datacenter.
  public AclSettings(
      boolean enabled, boolean allowByDefault, String datacenter, String initialManagement) {
    this(enabled, allowByDefault, datacenter, initialManagement, false, Optional.empty());
  }

  /// Whether this datacenter stores tokens. Local tokens and auth methods require that.
  public boolean storesTokens() {
    return secondary.isEmpty() || secondary.get().replicatesTokens();
  }

  @Override
  public String toString() {
    return "AclSettings[enabled=" + enabled + ", allowByDefault=" + allowByDefault + "]";
  }
}
