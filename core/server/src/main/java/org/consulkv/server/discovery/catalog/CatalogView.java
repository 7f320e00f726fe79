package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.state.HeapSize;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// An agent's node, services and checks in the catalog.
///
/// @param node empty if the catalog does not have the node
public record CatalogView(Optional<Node> node, List<Service> services, List<Check> checks) {
  public static final CatalogView EMPTY = new CatalogView(Optional.empty(), List.of(), List.of());

  public CatalogView {
    services = List.copyOf(services);
    checks = List.copyOf(checks);
  }

  /// Omits the services and checks that exceed a memory limit, checks first. An agent writes its
  /// own ones again, and removes foreign ones over several comparisons.
  public CatalogView within(long limitBytes) {
    List<Service> keptServices = new ArrayList<>();
    List<Check> keptChecks = new ArrayList<>();
    keep(checks, keptChecks, keep(services, keptServices, limitBytes));
    return new CatalogView(node, keptServices, keptChecks);
  }

  /// Returns the memory that is left.
  private static <T> long keep(List<T> rows, List<T> kept, long limitBytes) {
    long left = limitBytes;
    for (T row : rows) {
      long bytes = HeapSize.of(row);
      if (bytes <= left) {
        kept.add(row);
        left -= bytes;
      }
    }
    return left;
  }
}
