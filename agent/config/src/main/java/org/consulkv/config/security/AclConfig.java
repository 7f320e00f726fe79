package org.consulkv.config.security;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `acl`, as far as it is in effect.
///
/// @param defaultPolicy `allow` or `deny`
/// @param downPolicy what a client agent does while it cannot ask a server what a token allows:
///   `allow`, `deny`, `extend-cache` or `async-cache`
/// @param keyListPolicy whether lists of keys need the permission `list`
/// @param tokenPersistence whether tokens that are set while the agent runs are kept on disk
/// @param tokenReplication whether a secondary datacenter stores global and local tokens
/// @param tokenTtl how long a client agent caches the permissions of a token
public record AclConfig(
    boolean enabled,
    String defaultPolicy,
    String downPolicy,
    boolean keyListPolicy,
    boolean tokenPersistence,
    boolean tokenReplication,
    Duration tokenTtl,
    AclTokensConfig tokens) {
  private static final List<String> DOWN_POLICIES =
      List.of("allow", "deny", "extend-cache", "async-cache");

  public static final AclConfig DEFAULT = of(ConfigValues.defaults());

  public AclConfig {
    if (!defaultPolicy.equals("allow") && !defaultPolicy.equals("deny")) {
      throw new ConfigException(
          "acl.default_policy must be either \"allow\" or \"deny\", not \"" + defaultPolicy + '"');
    }
    if (!DOWN_POLICIES.contains(downPolicy)) {
      throw new ConfigException(
          "acl.down_policy must be one of " + DOWN_POLICIES + ", not \"" + downPolicy + '"');
    }
    if (tokenTtl.isNegative()) {
      throw new ConfigException("acl.token_ttl cannot be negative");
    }
  }

  public static AclConfig of(ConfigValues values) {
    boolean enabled = values.flag("acl.enabled");
    return new AclConfig(
        enabled,
        // With access control, an empty value is an error: the default allows everything.
        enabled ? values.text("acl.default_policy") : values.nonEmptyText("acl.default_policy"),
        values.nonEmptyText("acl.down_policy"),
        values.flag("acl.enable_key_list_policy"),
        values.flag("acl.enable_token_persistence"),
        values.flag("acl.enable_token_replication"),
        shortestTtl(values),
        AclTokensConfig.of(values));
  }

  /// Consul caches tokens, policies and roles separately. Here they are one answer, which is cached
  /// for the shortest of the three times.
  private static Duration shortestTtl(ConfigValues values) {
    return Stream.of("acl.token_ttl", "acl.policy_ttl", "acl.role_ttl")
        .map(values::duration)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }
}
