package org.consulkv.state.catalog;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Command;

/// A change to the catalog. The indexes of nodes, services and checks are set when it is applied.
public sealed interface CatalogCommand extends Command {

  /// Adds or updates a node and, if given, a service and checks on it. If one of them is refused,
  /// nothing changes.
  ///
  /// @param skipNodeUpdate whether to leave an existing node as it is
  /// @param pending empty if the sender does not say which checks have had a result
  record Register(
      Node node,
      boolean skipNodeUpdate,
      Optional<Service> service,
      List<Check> checks,
      Optional<PendingChecks> pending)
      implements CatalogCommand {
    /// The most checks of one registration. Each is stored with the tags of its service.
    public static final int MAX_CHECKS = 1_024;

    public Register {
      checks = List.copyOf(checks);
    }

    public Register(
        Node node, boolean skipNodeUpdate, Optional<Service> service, List<Check> checks) {
      this(node, skipNodeUpdate, service, checks, Optional.empty());
    }

    public Register withoutNodeUpdate() {
      return new Register(node, true, service, checks, pending);
    }
  }

  /// Removes a service if `serviceId` is given, otherwise a check if `checkId` is given, otherwise
  /// the node with everything on it. Succeeds if it does not exist.
  ///
  /// @param owner if not empty, the service or check is removed only if it belongs to the service
  ///   with this name
  record Deregister(String node, String serviceId, String checkId, String owner)
      implements CatalogCommand {
    public Deregister(String node, String serviceId, String checkId) {
      this(node, serviceId, checkId, "");
    }
  }
}
