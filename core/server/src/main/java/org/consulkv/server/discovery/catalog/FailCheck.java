package org.consulkv.server.discovery.catalog;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Sets an existing check to critical, with an output, and changes nothing else. An agent sends it
/// with its own token when the token of the registration is refused. `node:write` is sufficient,
/// because that permission may already remove every service and check of the node.
///
/// The only check that it adds is that for the maintenance mode of an existing instance, with the
/// output as its reason. The agent's token can remove that again. For any other missing check, it
/// fails with the kind `NOT_FOUND`.
///
/// @param service the name of the service that the check must belong to; empty for the node
public record FailCheck(String node, String checkId, String service, String output)
    implements ReportedCheck {
  private static final int MAX_OUTPUT_CHARS = 8_192;

  /// Creates the operation for a check, with the start of its output or reason.
  public static FailCheck of(Check check) {
    return new FailCheck(
        check.node(),
        check.id(),
        check.serviceName(),
        Quoting.abbreviate(
            Check.isMaintenance(check.id()) ? check.notes() : check.output(),
            MAX_OUTPUT_CHARS - "...".length()));
  }

  @Override
  public void validate() {
    if (output.length() > MAX_OUTPUT_CHARS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid output of a check: longer than " + MAX_OUTPUT_CHARS + " characters");
    }
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    if (!Check.isMaintenance(checkId)) {
      return update(context, (_, stored) -> stored.withResult(Check.CRITICAL, output));
    }
    Snapshot state = context.store().snapshot();
    return missingMaintenance(state)
        .map(added -> ReportedCheck.compareAndSet(context, added))
        .orElseGet(() -> CompletableFuture.completedFuture(false))
        .thenCompose(isAdded ->
            isAdded
                ? CompletableFuture.completedFuture(null)
                : update(
                    context, (_, stored) -> stored.withResult(Check.CRITICAL, stored.output())));
  }

  /// Returns the maintenance check that the id names, if only its instance exists.
  private Optional<Check> missingMaintenance(Snapshot state) {
    if (!checkId.startsWith(Check.SERVICE_MAINTENANCE)
        || state
            .first(CatalogTables.CHECK_ID, new NodeScopedId(node, checkId), WatchSet.NONE)
            .isPresent()) {
      return Optional.empty();
    }
    var instance = new NodeScopedId(node, checkId.substring(Check.SERVICE_MAINTENANCE.length()));
    return state
        .first(CatalogTables.SERVICE_ID, instance, WatchSet.NONE)
        .filter(found -> FoldedName.same(found.name(), service))
        .map(found -> Maintenance.check(found.node(), found, output));
  }
}
