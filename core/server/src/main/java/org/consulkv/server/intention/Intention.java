package org.consulkv.server.intention;

import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// One source of a `service-intentions` entry.
///
/// @param fields the element of the entry's `Sources`
/// @param createIndex of the entry
/// @param modifyIndex of the entry
public record Intention(String destination, Fields fields, long createIndex, long modifyIndex) {
  public static final String WILDCARD = "*";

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
  public boolean isReadableBy(Authorizer caller) {
    return mayRead(caller, destination) || mayRead(caller, source());
  }

  /// The wildcard applies to every service, so the permission for any of them suffices.
  public static boolean mayRead(Authorizer caller, String service) {
    return service.equals(WILDCARD)
        ? caller.allowsAny(Resource.INTENTION, Access.READ)
        : caller.allows(Resource.INTENTION, Access.READ, service);
  }

  /// The wildcard affects every service, so it needs the permission for all of them.
  public static boolean mayWrite(Authorizer caller, String destination) {
    return destination.equals(WILDCARD)
        ? caller.allows(Resource.INTENTION, Access.WRITE)
        : caller.allows(Resource.INTENTION, Access.WRITE, destination);
  }
}
