package org.consulkv.mesh.intention;

import org.consulkv.mesh.configentry.ConfigPermissions;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// One source of a `service-intentions` entry.
///
/// @param fields the element of the entry's `Sources`
/// @param entryMeta the `Meta` of the entry
/// @param createIndex of the entry
/// @param modifyIndex of the entry
public record Intention(
    String destination, Fields fields, Fields entryMeta, long createIndex, long modifyIndex) {
  public static final String WILDCARD = "*";

  /// The only namespace.
  public static final String NAMESPACE = "default";

  // Only intentions that were created with an id have these fields.
  public static final String ID = "LegacyID";
  public static final String META = "LegacyMeta";
  public static final String CREATED = "LegacyCreateTime";
  public static final String UPDATED = "LegacyUpdateTime";

  public String source() {
    return fields.text("Name");
  }

  /// Empty unless the intention was created with an id.
  public String id() {
    return fields.text(ID);
  }

  /// An intention with an id has metadata of its own. The others show that of their entry.
  Fields meta() {
    return id().isEmpty() ? entryMeta : fields.object(META);
  }

  /// Empty if the intention has permissions for HTTP requests instead.
  public String action() {
    return fields.text("Action");
  }

  public int precedence() {
    return (int) fields.number("Precedence");
  }

  /// Permissions for HTTP requests cannot be evaluated for a connection, so they deny it.
  public boolean allowsConnection() {
    return action().equals("allow");
  }

  /// Either end's permission suffices.
  Permission toRead() {
    return toRead(destination).or(toRead(source())).concealingName();
  }

  /// The permission to read the intentions of a service or of the wildcard.
  public static Permission toRead(String service) {
    return ConfigPermissions.toRead(ConfigEntry.SERVICE_INTENTIONS, service);
  }
}
