package org.consulkv.config.security;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Settings of intentions and of the certificate authority for services. Except for `enabled`, only
/// those of servers have an effect.
///
/// @param explicit whether the configuration sets `enabled` to true, which is also the default
/// @param defaultIntentionPolicy `allow` or `deny`; empty to follow `acl.default_policy`
/// @param ca `ca_config` as it is written. The service mesh validates it.
public record ConnectConfig(
    boolean enabled,
    boolean explicit,
    String defaultIntentionPolicy,
    Fields ca,
    KeyEncryption caEncryption) {
  public ConnectConfig {
    if (!List.of("", "allow", "deny").contains(defaultIntentionPolicy)) {
      throw new ConfigException("default_intention_policy must be \"allow\" or \"deny\"");
    }
  }

  public static ConnectConfig of(ConfigValues values) {
    boolean explicit = values.flag("connect.enabled");
    boolean enabled = explicit || !values.has("connect.enabled");
    if (!values.nonEmptyText("connect.ca_provider").equals("consul") && enabled) {
      throw new ConfigException("connect.ca_provider: only \"consul\" is supported");
    }
    return new ConnectConfig(
        enabled,
        explicit,
        values.text("default_intention_policy"),
        enabled ? ca(values) : Fields.NONE,
        encryption(values));
  }

  /// Whether the configuration asks for the service mesh, which it has by default only if the agent
  /// has that extension.
  ///
  /// @param dev whether the agent runs with `-dev`, which sets `enabled`
  public boolean isRequested(boolean dev) {
    return (explicit && !dev) || !ca.equals(Fields.NONE) || !caEncryption.keys().isEmpty();
  }

  /// Omits `ca`, which may contain a private key.
  @Override
  public String toString() {
    return "ConnectConfig[enabled=" + enabled + "]";
  }

  private static Fields ca(ConfigValues values) {
    Object given = values.any("connect.ca_config");
    if (given == null) {
      return Fields.NONE;
    }
    if (!(ConfigTree.of(
            given instanceof List<?> blocks && blocks.size() == 1 ? blocks.getFirst() : given)
        instanceof Fields fields)) {
      throw new ConfigException("connect.ca_config must be one block");
    }
    return fields;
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
