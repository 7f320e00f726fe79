package org.consulkv.config;

import java.time.Duration;
import java.util.List;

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

  public static final AclConfig DEFAULT =
      new AclConfig(
          false,
          "allow",
          "extend-cache",
          false,
          false,
          false,
          Duration.ofSeconds(30),
          AclTokensConfig.NONE);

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

  /// Only the tokens can be reloaded.
  AclConfig reloaded(AclConfig newer) {
    return new AclConfig(
        enabled,
        defaultPolicy,
        downPolicy,
        keyListPolicy,
        tokenPersistence,
        tokenReplication,
        tokenTtl,
        tokens.reloaded(newer.tokens));
  }
}
