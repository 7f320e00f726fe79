package org.consulkv.server.discovery.catalog;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;

/// Sets an existing check to passing or warning, and so takes back a [FailCheck]. `node:write` is
/// sufficient, because that permission may already remove the check.
///
/// It publishes nothing new. The output is a fixed text, and the check of a service must have been
/// passing or warning before, so an instance that was never listed stays so. The evidence is the
/// check's history, which outlasts restarts of the agent and changes of the leader.
///
/// @param service the name of the service that the check must belong to; empty for the node
public record RecoverCheck(String node, String checkId, String service, boolean isWarning)
    implements ReportedCheck {
  static final String OUTPUT =
      "The agent reports only the status, because the token of the registration is refused."
          + " Register again with a valid token.";

  public static RecoverCheck of(Check check) {
    return new RecoverCheck(
        check.node(), check.id(), check.serviceName(), check.status().equals(Check.WARNING));
  }

  @Override
  public void validate() {
    if (Check.isMaintenance(checkId) || FoldedName.same(checkId, Check.SERF_HEALTH)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "The status of this check cannot be set");
    }
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    return update(context, this::recovered);
  }

  private Check recovered(Snapshot state, Check stored) {
    String status = isWarning ? Check.WARNING : Check.PASSING;
    if (stored.status().equals(status)) {
      return stored;
    }
    if (!service.isEmpty() && !wasListed(state, stored)) {
      throw ApiException.refused("nothing was changed: the check has never passed");
    }
    return stored.withResult(status, OUTPUT);
  }

  private static boolean wasListed(Snapshot state, Check check) {
    return CheckHistory.of(state, check).changes().stream()
        .anyMatch(it -> it.status().equals(Check.PASSING) || it.status().equals(Check.WARNING));
  }
}
