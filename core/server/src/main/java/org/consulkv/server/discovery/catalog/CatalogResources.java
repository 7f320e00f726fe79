package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Service;

/// Names the entries that a change of the catalog concerns, as `kind:name`, for the audit log.
public final class CatalogResources {
  private CatalogResources() {}

  public static List<String> of(CatalogCommand command) {
    List<String> names = new ArrayList<>();
    switch (command) {
      case CatalogCommand.Register register -> {
        names.add("node:" + register.node().name());
        if (!register.node().id().isEmpty()) {
          names.add("node-id:" + register.node().id());
        }
        register.service().ifPresent(service -> names.addAll(of(service)));
        register.checks().stream()
            .limit(CatalogCommand.Register.MAX_CHECKS)
            .forEach(check -> names.add("check:" + check.id()));
      }
      case CatalogCommand.Deregister(String node, String service, String check, _) -> {
        names.add("node:" + node);
        if (!service.isEmpty() || !check.isEmpty()) {
          names.add(service.isEmpty() ? "check:" + check : "service:" + service);
        }
      }
    }
    return names;
  }

  /// The id of an instance, its name if that differs, and the destination of a proxy.
  public static List<String> of(Service service) {
    List<String> names = new ArrayList<>(List.of("service:" + service.id()));
    if (!service.name().equals(service.id())) {
      names.add("service-name:" + service.name());
    }
    CatalogPermissions.proxiedBy(service).ifPresent(name -> names.add("destination:" + name));
    return names;
  }
}
