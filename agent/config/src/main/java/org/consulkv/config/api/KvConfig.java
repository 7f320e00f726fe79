package org.consulkv.config.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// Settings of the key-value store that Consul does not have. Only servers use them.
///
/// @param txnMaxOps `limits.txn_max_ops`
/// @param historyEnabled `kv_history.enabled`; empty to keep the cluster's settings
public record KvConfig(
    int txnMaxOps,
    Optional<Boolean> historyEnabled,
    Duration historyMaxAge,
    long historyMaxVersions,
    long historyMaxBytes) {

  public KvConfig {
    ConfigValidation.requirePositive("limits.txn_max_ops", txnMaxOps);
    ConfigValidation.requirePositive("kv_history.max_age", historyMaxAge);
    ConfigValidation.requirePositive("kv_history.max_versions", historyMaxVersions);
    ConfigValidation.requirePositive("kv_history.max_bytes", historyMaxBytes);
  }

  public static KvConfig of(ConfigValues values) {
    boolean set = values.has("kv_history.enabled");
    boolean enabled = set ? values.flag("kv_history.enabled") : values.dev();
    boolean configured = set || values.dev();
    for (String limit :
        List.of("kv_history.max_age", "kv_history.max_versions", "kv_history.max_bytes")) {
      if (!configured && values.has(limit)) {
        throw new ConfigException(limit + " requires kv_history.enabled");
      }
    }
    return new KvConfig(
        values.integer("limits.txn_max_ops"),
        configured ? Optional.of(enabled) : Optional.empty(),
        values.duration("kv_history.max_age"),
        values.whole("kv_history.max_versions"),
        values.whole("kv_history.max_bytes"));
  }
}
