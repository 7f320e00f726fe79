package org.consulkv.registry.local;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.Ascii;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The health of a local service, which its own checks and those of the node decide.
public record LocalHealth(Service service, List<Check> checks) {
  /// From best to worst.
  public enum Status {
    PASSING,
    WARNING,
    CRITICAL,
    MAINTENANCE;

    public String text() {
      return Ascii.lower(name());
    }

    private static Status of(Check check) {
      if (FoldedName.same(check.id(), Check.NODE_MAINTENANCE)
          || FoldedName.fold(check.id()).startsWith(Check.SERVICE_MAINTENANCE)) {
        return MAINTENANCE;
      }
      return switch (check.status()) {
        case Check.PASSING -> PASSING;
        case Check.WARNING -> WARNING;
        default -> CRITICAL;
      };
    }
  }

  public static LocalHealth of(LocalState state, Service service) {
    return new LocalHealth(
        service,
        Stream.concat(state.checksOf("").stream(), state.checksOf(service.id()).stream())
            .map(LocalCheck::check)
            .toList());
  }

  /// The health of each instance of a service.
  public static List<LocalHealth> named(LocalState state, String name) {
    return state.services().stream()
        .map(LocalService::service)
        .filter(service -> FoldedName.same(service.name(), name))
        .map(service -> of(state, service))
        .toList();
  }

  /// The worst status of the checks of these instances.
  public static Status worst(List<LocalHealth> instances) {
    return instances.stream()
        .flatMap(health -> health.checks.stream())
        .map(Status::of)
        .max(Comparator.naturalOrder())
        .orElse(Status.PASSING);
  }

  public Status status() {
    return worst(List.of(this));
  }
}
