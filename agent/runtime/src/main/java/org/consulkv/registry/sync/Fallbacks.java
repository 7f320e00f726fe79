package org.consulkv.registry.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.RetryAfter;
import org.consulkv.registry.local.CatalogItem;
import org.consulkv.registry.local.CatalogItem.OfCheck;
import org.consulkv.registry.local.CatalogItem.OfNode;
import org.consulkv.registry.local.CatalogItem.OfService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.LocalState.CheckWrite;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes what it can of a step that the servers have refused. The token of a registration may be
/// deleted long before its service fails, and the catalog must not list the instance as passing
/// then.
///
/// Each item of the step is tried by itself:
///
/// - A **check**, with its own token and then with that of its last heartbeat.
/// - A **failed check** that neither may write is set to critical with the agent's token. If the
///   catalog lacks it, the agent adds maintenance mode or a check of the node with its token. For
///   another check it sets a second one of that service to critical, or else removes the instance.
/// - A **check that passes or warns** gets only its status with the agent's token; see
///   [LocalState#mayRecover].
/// - A **service** whose entry has a former name, address or port is removed with the agent's
///   token.
/// - A **removal**, for which the agent's token was refused, with the token of the registration and
///   then with that of the caller who has removed the item.
///
/// Invariant: the agent's token only takes instances out of discovery, and puts back those that the
/// catalog has listed before. Whatever is new needs a token of the service.
///
/// Threading: immutable. One step makes one call at a time.
record Fallbacks(LocalState state, AntiEntropy.Catalog catalog) {
  private static final Logger LOG = LoggerFactory.getLogger("agent.anti_entropy");

  /// The errors that changed nothing, and after which other writes may succeed. A full server still
  /// accepts removals.
  private static final List<ErrorKind> REFUSALS =
      List.of(
          ErrorKind.FORBIDDEN,
          ErrorKind.REFUSED,
          ErrorKind.BAD_REQUEST,
          ErrorKind.TOO_LARGE,
          ErrorKind.STORAGE);

  /// Whether a server has refused this one write, as opposed to an outage.
  static boolean isRefusal(Throwable error) {
    return !RpcErrors.isOutage(error) && REFUSALS.stream().anyMatch(kind -> isKind(error, kind));
  }

  static boolean isKind(Throwable error, ErrorKind kind) {
    return AsyncErrors.cause(error) instanceof ApiException api && api.kind() == kind;
  }

  /// Returns whether the item is synced now. Fails in an outage.
  CompletableFuture<Boolean> write(SyncStep refused, CatalogItem item) {
    if (refused.command() instanceof Deregister removal) {
      List<String> other =
          state.removalTokens(item).stream()
              .filter(token -> !token.equals(refused.token()))
              .toList();
      return withAny(other, removal);
    }
    return switch (item) {
      case OfNode _ -> completedFuture(false);
      case OfService(String id) -> removeOutdated(id).thenApply(_ -> false);
      case OfCheck(String id) ->
          state
              .checkWrite(id)
              .map(write -> check(write, refused))
              .orElseGet(() -> completedFuture(false));
    };
  }

  private CompletableFuture<Boolean> check(CheckWrite write, SyncStep refused) {
    List<String> tokens =
        write.tokens().stream()
            .filter(token -> refused.covers().size() > 1 || !token.equals(refused.token()))
            .toList();
    return withAny(tokens, alone(write.check()))
        .thenCompose(written -> written ? completedFuture(true) : reportStatus(write));
  }

  /// The check still counts as refused afterwards, because its token needs to be replaced.
  private CompletableFuture<Boolean> reportStatus(CheckWrite write) {
    Check check = write.check();
    if (write.hasFailed()) {
      return reportFailure(check);
    }
    return check.status().equals(Check.CRITICAL) || !state.mayRecover(check.id())
        ? completedFuture(false)
        : catalog
            .recover(check)
            .thenApply(_ -> false)
            .exceptionally(error -> {
              logRetry(check, error);
              return false;
            });
  }

  private CompletableFuture<Boolean> reportFailure(Check check) {
    return accepted(() -> failOrElse(check, () -> reportUnlisted(check))).thenApply(_ -> false);
  }

  private CompletableFuture<Void> reportUnlisted(Check check) {
    if (check.serviceId().isEmpty()) {
      return withdraw(new OfCheck(check.id()), alone(check));
    }
    return state
        .markUnlisted(check.id())
        .map(others -> failAny(others, () -> remove(check.serviceId(), check.serviceName())))
        .orElseGet(() -> completedFuture(null));
  }

  private CompletableFuture<Void> failAny(
      List<Check> checks, Supplier<CompletableFuture<Void>> ifNoneExists) {
    Supplier<CompletableFuture<Void>> next = ifNoneExists;
    for (Check check : checks.reversed()) {
      Supplier<CompletableFuture<Void>> rest = next;
      next = () -> failOrElse(check, rest);
    }
    return next.get();
  }

  /// No error fails the round. The check is retried with the other refused items.
  private CompletableFuture<Void> failOrElse(
      Check check, Supplier<CompletableFuture<Void>> ifMissing) {
    return catalog
        .fail(check)
        .thenRun(() -> state.markWithdrawn(new OfCheck(check.id())))
        .exceptionallyCompose(error -> {
          if (isKind(error, ErrorKind.NOT_FOUND)) {
            return ifMissing.get();
          }
          logRetry(check, error);
          return completedFuture(null);
        });
  }

  private static void logRetry(Check check, Throwable error) {
    LOG.atDebug()
        .addKeyValue("check", check.id())
        .addKeyValue("error", AsyncErrors.cause(error).getMessage())
        .log("failed to set the status of the check with the agent token, will retry");
  }

  private CompletableFuture<Boolean> removeOutdated(String id) {
    return state
        .outdatedName(id)
        .map(name -> accepted(() -> remove(id, name)))
        .orElseGet(() -> completedFuture(false));
  }

  private CompletableFuture<Void> remove(String id, String name) {
    return withdraw(new OfService(id), new Deregister(state.node().name(), id, "", name));
  }

  /// Writes with the agent's token. Retries skip this, so that they add nothing to the log.
  private CompletableFuture<Void> withdraw(CatalogItem item, CatalogCommand command) {
    return state.isWithdrawn(item)
        ? completedFuture(null)
        : catalog.change(command, state.agentToken()).thenRun(() -> state.markWithdrawn(item));
  }

  private Register alone(Check check) {
    return new Register(state.node(), true, Optional.empty(), List.of(check));
  }

  /// Returns whether the servers have accepted the command with one of the tokens.
  private CompletableFuture<Boolean> withAny(List<String> tokens, CatalogCommand command) {
    CompletableFuture<Boolean> written = completedFuture(false);
    for (String token : tokens) {
      written =
          written.thenCompose(done ->
              done ? completedFuture(true) : accepted(() -> catalog.change(command, token)));
    }
    return written;
  }

  /// A rate limit or an overload counts as a refusal here, so the write is retried with the other
  /// refused ones.
  private static CompletableFuture<Boolean> accepted(Supplier<CompletableFuture<Void>> write) {
    return AsyncErrors.attempt(write)
        .thenApply(_ -> true)
        .exceptionallyCompose(error ->
            isRefusal(error) || RetryAfter.isLoad(error)
                ? completedFuture(false)
                : failedFuture(error));
  }
}
