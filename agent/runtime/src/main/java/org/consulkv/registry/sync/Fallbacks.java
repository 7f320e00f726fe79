package org.consulkv.registry.sync;

import java.util.List;
import java.util.Optional;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.BlockingThreads;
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
/// Threading: immutable. It blocks on one of its threads, and makes one call at a time.
record Fallbacks(LocalState state, AntiEntropy.Catalog catalog, BlockingThreads threads) {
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

  /// Returns whether the item is synced now. Throws in an outage.
  boolean write(SyncStep refused, CatalogItem item) {
    if (refused.command() instanceof Deregister removal) {
      List<String> other =
          state.removalTokens(item).stream()
              .filter(token -> !token.equals(refused.token()))
              .toList();
      return withAny(other, removal);
    }
    return switch (item) {
      case OfNode _ -> false;
      case OfService(String id) -> {
        state.outdatedName(id).ifPresent(name -> accepted(() -> remove(id, name)));
        yield false;
      }
      case OfCheck(String id) -> state.checkWrite(id).map(it -> check(it, refused)).orElse(false);
    };
  }

  /// A check that gets only its status still counts as refused, because its token needs to be
  /// replaced.
  private boolean check(CheckWrite write, SyncStep refused) {
    Check check = write.check();
    List<String> tokens =
        write.tokens().stream()
            .filter(token -> refused.covers().size() > 1 || !token.equals(refused.token()))
            .toList();
    if (withAny(tokens, alone(check))) {
      return true;
    }
    if (write.hasFailed()) {
      accepted(() -> reportFailure(check));
    } else if (!check.status().equals(Check.CRITICAL) && state.mayRecover(check.id())) {
      try {
        threads.await(catalog.recover(check));
      } catch (RuntimeException e) {
        logRetry(check, e);
      }
    }
    return false;
  }

  private void reportFailure(Check check) {
    if (failIfListed(check)) {
      return;
    }
    if (check.serviceId().isEmpty()) {
      withdraw(new OfCheck(check.id()), alone(check));
      return;
    }
    Optional<List<Check>> others = state.markUnlisted(check.id());
    if (others.isPresent() && others.get().stream().noneMatch(this::failIfListed)) {
      remove(check.serviceId(), check.serviceName());
    }
  }

  /// Returns false if the catalog lacks the check. No error fails the round: the check is retried
  /// with the other refused items.
  private boolean failIfListed(Check check) {
    try {
      threads.await(catalog.fail(check));
      state.markWithdrawn(new OfCheck(check.id()));
    } catch (RuntimeException e) {
      if (isKind(e, ErrorKind.NOT_FOUND)) {
        return false;
      }
      logRetry(check, e);
    }
    return true;
  }

  private static void logRetry(Check check, Throwable error) {
    LOG.atDebug()
        .addKeyValue("check", check.id())
        .addKeyValue("error", AsyncErrors.cause(error).getMessage())
        .log("failed to set the status of the check with the agent token, will retry");
  }

  private void remove(String id, String name) {
    withdraw(new OfService(id), new Deregister(state.node().name(), id, "", name));
  }

  /// Writes with the agent's token. Retries skip this, so that they add nothing to the log.
  private void withdraw(CatalogItem item, CatalogCommand command) {
    if (!state.isWithdrawn(item)) {
      threads.await(catalog.change(command, state.agentToken()));
      state.markWithdrawn(item);
    }
  }

  private Register alone(Check check) {
    return new Register(state.node(), true, Optional.empty(), List.of(check));
  }

  /// Returns whether the servers have accepted the command with one of the tokens.
  private boolean withAny(List<String> tokens, CatalogCommand command) {
    return tokens.stream()
        .anyMatch(token -> accepted(() -> threads.await(catalog.change(command, token))));
  }

  /// A rate limit or an overload counts as a refusal here, so the write is retried with the other
  /// refused ones.
  private static boolean accepted(Runnable write) {
    try {
      write.run();
      return true;
    } catch (RuntimeException e) {
      if (isRefusal(e) || RetryAfter.isLoad(e)) {
        return false;
      }
      throw e;
    }
  }
}
