package org.consulkv.mesh.configentry;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Permissions for configuration entries: for the service if an entry concerns one service, for the
/// destination of intentions, and `mesh` for all others.
public final class ConfigPermissions {
  private ConfigPermissions() {}

  /// The intentions of the wildcard apply to every service, so the permission for any suffices.
  public static Permission toRead(String kind, String name) {
    return switch (kind) {
      // Every proxy needs them.
      case "proxy-defaults", "mesh" -> Permission.NONE;
      case "ingress-gateway", "terminating-gateway" ->
          Permission.of(Resource.SERVICE, Access.READ, name);
      default ->
          isWildcard(kind, name)
              ? Permission.any(Resource.INTENTION, Access.READ)
              : Permission.of(resource(kind), Access.READ, name);
    };
  }

  /// The intentions of the wildcard affect every service, so they need the permission for all.
  public static Permission toWrite(String kind, String name) {
    return isWildcard(kind, name)
        ? Permission.of(Resource.INTENTION, Access.WRITE)
        : Permission.of(resource(kind), Access.WRITE, name);
  }

  /// Also to read all services to which a router, splitter or resolver sends requests.
  static Permission toWrite(ConfigEntry entry) {
    return toWrite(entry.kind(), entry.name())
        .and(
            Permission.all(
                targets(entry)
                    .map(name -> Permission.of(Resource.SERVICE, Access.READ, name))
                    .toList()));
  }

  private static boolean isWildcard(String kind, String name) {
    return kind.equals(ConfigEntry.SERVICE_INTENTIONS) && name.equals("*");
  }

  private static Stream<String> targets(ConfigEntry entry) {
    Fields data = entry.data();
    List<Fields> targets = new ArrayList<>(data.objects("Splits"));
    targets.add(data.object("Redirect"));
    data.objects("Routes").forEach(route -> targets.add(route.object("Destination")));
    targets.addAll(ConfigEntry.failoverReferences(data));
    return targets.stream().map(target -> target.text("Service")).filter(name -> !name.isEmpty());
  }

  private static Resource resource(String kind) {
    return switch (kind) {
      case "service-defaults", "service-resolver", "service-router", "service-splitter" ->
          Resource.SERVICE;
      case ConfigEntry.SERVICE_INTENTIONS -> Resource.INTENTION;
      default -> Resource.MESH;
    };
  }
}
