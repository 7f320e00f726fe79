package org.consulkv.state.store;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.state.Change;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Transaction;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.UploadDecoder;

/// Undoes a command that directs a probe to the value of a key, unless it was authorized for that
/// and the value is an address. It examines what the command has changed, so it covers every way to
/// write a key, and no binding can slip in between authorization and apply.
public final class ProbeGuard {
  /// The command changed nothing. It needs [Ownership#ofProbes] for these nodes.
  ///
  /// @param keys one of the affected keys for each node
  public record Unauthorized(Map<String, Key> keys) implements Outcome {}

  /// The command changed nothing, because the key would have a value that its check cannot probe.
  public record InvalidValue(String message) implements Outcome {}

  private ProbeGuard() {}

  static Outcome apply(Transaction txn, HistoryUsage usage, UploadDecoder upload, Command command) {
    if (txn.version() < StateVersion.KEY_PROBES || isExempt(txn, command)) {
      return CommandDispatcher.apply(txn, usage, upload, command);
    }
    Transaction.Savepoint before = txn.savepoint();
    Outcome outcome = CommandDispatcher.apply(txn, usage, upload, command);
    Optional<Outcome> refusal =
        refusal(
            txn,
            command instanceof AuthorizedCommand it ? HashTables.copyOf(it.owners()) : Set.of());
    if (refusal.isPresent()) {
      txn.rollback(before);
    }
    return refusal.orElse(outcome);
  }

  /// Spares frequent commands the savepoint. A restore replaces bindings and values together.
  private static boolean isExempt(Transaction txn, Command command) {
    return switch (command) {
      case AuthorizedCommand authorized -> isExempt(txn, authorized.command());
      case KvCommand.ValueWrite write -> ValueTargets.binding(txn, write.key()).isEmpty();
      case ExtendedKvCommand.Write write -> write.binding() == null && isExempt(txn, write.write());
      case KvCommand.Delete _, CatalogCommand _, AgentlessCommand _, RestoreCommand _ -> true;
      default -> false;
    };
  }

  private static Optional<Outcome> refusal(Transaction txn, Set<Ownership> granted) {
    Map<String, Key> unauthorized = new TreeMap<>();
    Optional<Outcome> invalid = Optional.empty();
    for (Change change : txn.changesOfCommand(BindingTables.BINDINGS, _ -> false)) {
      if (change.after() instanceof BoundKey written) {
        Key key = written.key();
        OwnCheck own = ValueTargets.binding(txn, key).map(it -> it.binding().own()).orElse(null);
        if (own != null) {
          if (!granted.contains(Ownership.ofProbes(own.node()))) {
            unauthorized.putIfAbsent(own.node(), key);
          }
          invalid = invalid.or(() -> invalidValue(txn, key, own));
        }
      }
    }
    return unauthorized.isEmpty() ? invalid : Optional.of(new Unauthorized(unauthorized));
  }

  private static Optional<Outcome> invalidValue(Transaction txn, Key key, OwnCheck own) {
    Optional<String> address = ValueTargets.address(txn, key);
    String problem;
    if (address.isEmpty()) {
      problem =
          "its check probes {value}, so it must be exactly HOST:PORT, such as 10.0.0.5:8080,"
              + " without a line break. To store something else, remove the check with no-checks";
    } else if (own.isOfServers() && ProbeTarget.isLocal(address.get())) {
      problem = ProbeTarget.NOT_FROM_SERVERS;
    } else {
      return Optional.empty();
    }
    return Optional.of(new InvalidValue("Invalid value of the key " + key.text() + ": " + problem));
  }
}
