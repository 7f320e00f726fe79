package org.consulkv.server.catalog;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;

/// The only way for clients and agents to register and deregister: authorizes a request, validates
/// it, and builds the command for the log.
///
/// Threading: thread-safe.
public final class CatalogWrites {
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;

  public CatalogWrites(CommandProposer writes, Supplier<Snapshot> state) {
    this.writes = writes;
    this.state = state;
  }

  /// Makes a change, all or nothing. The future completes when the command is durable and applied,
  /// or fails with an [ApiException].
  ///
  /// @throws ApiException if the request is invalid or not permitted
  public CompletableFuture<Void> change(Authorizer caller, CatalogCommand request) {
    if (request instanceof Register register) {
      RegistrationValidator.requireBounded(register);
    }
    return CommandProposer.untilOwnersHold(() -> propose(caller, request))
        .thenAccept(CatalogWrites::requireDone);
  }

  private CompletableFuture<Outcome> propose(Authorizer caller, CatalogCommand request) {
    var access = new CatalogWriteAccess(caller, state.get());
    Command command =
        switch (request) {
          case Register register -> RegistrationValidator.checked(access.authorize(register));
          case Deregister deregister -> RegistrationValidator.checked(access.authorize(deregister));
        };
    return writes.propose(command, CommandProposer.NO_AUTHOR, access.owners());
  }

  private static void requireDone(Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      throw new ApiException(ErrorKind.REFUSED, failed.message());
    }
  }
}
