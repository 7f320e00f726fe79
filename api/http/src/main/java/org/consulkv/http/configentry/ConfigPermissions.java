package org.consulkv.http.configentry;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.intention.Intention;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Permissions for configuration entries: for the service if an entry concerns one service, for the
/// destination of intentions, and `mesh` for all others.
final class ConfigPermissions {
  static final ResultFilter<List<ConfigEntry>> READABLE =
      ResultFilter.each(
          (caller, entry) -> mayRead(caller, entry.kind(), entry.name()),
          Resource.SERVICE,
          Resource.INTENTION,
          Resource.MESH);

  private ConfigPermissions() {}

  static boolean mayRead(Authorizer caller, String kind, String name) {
    return switch (kind) {
      // Every proxy needs them.
      case "proxy-defaults", "mesh" -> true;
      case "ingress-gateway", "terminating-gateway" ->
          caller.allows(Resource.SERVICE, Access.READ, name);
      case ConfigEntry.SERVICE_INTENTIONS -> Intention.mayRead(caller, name);
      default -> caller.allows(resource(kind), Access.READ, name);
    };
  }

  static boolean mayWrite(Authorizer caller, String kind, String name) {
    return kind.equals(ConfigEntry.SERVICE_INTENTIONS)
        ? Intention.mayWrite(caller, name)
        : caller.allows(resource(kind), Access.WRITE, name);
  }

  /// Whether the caller may read all services to which a router, splitter or resolver sends
  /// requests.
  static boolean mayReadTargets(Authorizer caller, ConfigEntry entry) {
    return targets(entry).allMatch(name -> caller.allows(Resource.SERVICE, Access.READ, name));
  }

  private static Stream<String> targets(ConfigEntry entry) {
    Fields data = entry.data();
    Fields failover = data.object("Failover");
    List<Fields> targets = new ArrayList<>(data.objects("Splits"));
    targets.add(data.object("Redirect"));
    data.objects("Routes").forEach(route -> targets.add(route.object("Destination")));
    failover.fields().keySet().forEach(subset -> targets.add(failover.object(subset)));
    return targets.stream().map(target -> target.text("Service")).filter(name -> !name.isEmpty());
  }

  private static Resource resource(String kind) {
    return switch (kind) {
      case "service-defaults", "service-resolver", "service-router", "service-splitter" ->
          Resource.SERVICE;
      default -> Resource.MESH;
    };
  }
}
