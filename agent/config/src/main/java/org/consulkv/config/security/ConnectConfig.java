package org.consulkv.config.security;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.mesh.ca.CaSettings;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Settings of intentions and of the certificate authority for services. Except for `enabled`, only
/// those of servers have an effect.
///
/// @param explicit whether the configuration sets `enabled` to true, which is also the default
/// @param defaultIntentionPolicy `allow` or `deny`; empty to follow `acl.default_policy`
/// @param ca applies when the authority is created; later changes need the API
public record ConnectConfig(
    boolean enabled,
    boolean explicit,
    String defaultIntentionPolicy,
    CaSettings ca,
    KeyEncryption caEncryption) {
  public ConnectConfig {
    if (!List.of("", "allow", "deny").contains(defaultIntentionPolicy)) {
      throw new ConfigException("default_intention_policy must be \"allow\" or \"deny\"");
    }
  }

  public static ConnectConfig of(ConfigValues values) {
    boolean explicit = values.flag("connect.enabled");
    boolean enabled = explicit || !values.has("connect.enabled");
    if (!values.nonEmptyText("connect.ca_provider").equals(CaSettings.PROVIDER) && enabled) {
      throw new ConfigException("connect.ca_provider: only \"consul\" is supported");
    }
    return new ConnectConfig(
        enabled,
        explicit,
        values.text("default_intention_policy"),
        enabled ? ca(values) : CaSettings.DEFAULT,
        encryption(values));
  }

  private static CaSettings ca(ConfigValues values) {
    Object given = values.any("connect.ca_config");
    if (given == null) {
      return CaSettings.DEFAULT;
    }
    if (!(ConfigTree.of(
            given instanceof List<?> blocks && blocks.size() == 1 ? blocks.getFirst() : given)
        instanceof Fields fields)) {
      throw new ConfigException("connect.ca_config must be one block");
    }
    try {
      CaSettings settings = CaSettings.parse(fields);
      if (settings.hasRoot() && !settings.hasKey()) {
        throw new ConfigException("connect.ca_config: root_cert needs private_key");
      }
      return settings;
    } catch (ApiException e) {
      throw new ConfigException("connect.ca_config: " + e.getMessage());
    }
  }

  private static KeyEncryption encryption(ConfigValues values) {
    try {
      return new KeyEncryption(values.texts("connect.ca_encryption_keys"));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "connect.ca_encryption_keys: each key must be 32 bytes in Base64; use \"consul keygen\"");
    }
  }
}
