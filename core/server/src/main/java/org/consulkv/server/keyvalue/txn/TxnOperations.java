package org.consulkv.server.keyvalue.txn;

import static org.consulkv.server.engine.operation.WriteSubject.deletes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.net.Ascii;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.keyvalue.kv.ChangeMessage;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.session.SessionPermissions;
import org.consulkv.state.Outcome;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.state.txn.TxnOutcome.Failure;

/// The operations of transactions. A denied part is no error: it rolls the transaction back.
public final class TxnOperations {
  private static final int MAX_PRIORITY_KEYS = 4;

  private TxnOperations() {}

  /// Applies all parts or none. One that only reads runs on any server, after a barrier.
  ///
  /// @param message the reason for its changes of keys, or empty
  /// @param requiresUndo as for [SafetySnapshots#before]
  public record Run(TxnCommand transaction, String message, boolean requiresUndo)
      implements RetryableAction<TxnResult> {
    public Run(TxnCommand transaction) {
      this(transaction, "", false);
    }

    @Override
    public boolean isQuery() {
      return transaction.readOnly();
    }

    /// The holder of a lock confirms it in this way, and must stop its work if it cannot. The
    /// holder of a semaphore also reads the list of holders beside its key.
    @Override
    public boolean isEssential(Context context) {
      List<TxnOp> parts = transaction.operations();
      return !parts.isEmpty()
          && parts.getFirst() instanceof TxnOp.KvOp op
          && op.verb() == KvVerb.CHECK_SESSION
          && (parts.size() == 1 || (parts.size() == 2 && readsHolders(parts.getLast(), op)))
          && KvWrites.isHeldBy(context, op.key(), op.session());
    }

    @Override
    public List<WriteSubject> subjects() {
      return WriteSubject.withoutValues(transaction);
    }

    /// One such part does not give priority to a bulk write of keys.
    @Override
    public boolean hasPriority(Context context) {
      List<TxnOp> parts = transaction.operations();
      return isEssential(context)
          || (parts.stream().filter(TxnOp.KvOp.class::isInstance).count() <= MAX_PRIORITY_KEYS
              && parts.stream().anyMatch(part -> releasesOrFails(part, context)));
    }

    /// Whether a part gives something up, or is bad news.
    private static boolean releasesOrFails(TxnOp part, Context context) {
      return switch (part) {
        case TxnOp.KvOp op ->
            op.verb() == KvVerb.UNLOCK && KvWrites.isSession(context, op.session());
        case TxnOp.NodeOp op -> deletes(op.verb());
        case TxnOp.ServiceOp op -> deletes(op.verb());
        case TxnOp.CheckOp op ->
            deletes(op.verb()) || CatalogWrites.failsCheck(context, op.check().node(), op.check());
        default -> false;
      };
    }

    /// A semaphore has the keys `PREFIX/SESSION` and `PREFIX/.lock`.
    private static boolean readsHolders(TxnOp part, TxnOp.KvOp check) {
      String held = check.key().toString();
      String folder = held.substring(0, held.lastIndexOf('/') + 1);
      return part instanceof TxnOp.KvOp op
          && op.verb() == KvVerb.GET
          && held.equals(folder + check.session())
          && op.key().toString().equals(folder + ".lock");
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE; // TxnPermissions authorizes each part
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return transaction.has(it ->
          deletesTree(it)
              || mayEndSessions(it)
              || SessionPermissions.needsCurrentState(context, TxnPermissions.usedSession(it)));
    }

    /// The verb precedes each name.
    @Override
    public List<String> resources() {
      return transaction.operations().stream().map(TxnOperations::resource).toList();
    }

    @Override
    public CompletableFuture<TxnResult> run(Context context) {
      var _ = context.capability(Transactions.class).check(transaction);
      if (!SafetySnapshots.isNeededToDelete(deletedTrees(transaction), context.store().snapshot())
          || !isPermitted(transaction, context)) {
        return run(context, context.caller());
      }
      return context
          .capability(SafetySnapshots.class)
          .before(SafetySnapshots.Cause.DELETE, context.caller(), requiresUndo)
          .thenCompose(
              saved -> // saving may take long
              run(context, context.caller().current()).thenApply(result -> result.after(saved)));
    }

    private CompletableFuture<TxnResult> run(Context context, Caller caller) {
      Transactions transactions = context.capability(Transactions.class);
      Authorizer rules = caller.authorizer();
      CompletableFuture<TxnOutcome> outcome;
      var isDenied = new AtomicBoolean();
      Runnable onDenial =
          () -> {
            isDenied.set(true);
            caller.audit().denied();
          };
      List<Failure> foreign = TxnPermissions.deniedSessions(context, transaction);
      if (!foreign.isEmpty()) {
        onDenial.run();
        outcome = CompletableFuture.completedFuture(new TxnOutcome.RolledBack(foreign));
      } else if (transaction.readOnly()) {
        List<Failure> denied = new TxnPermissions(rules, context.snapshot()).denied(transaction);
        if (!denied.isEmpty()) {
          onDenial.run();
        }
        outcome =
            CompletableFuture.completedFuture(
                denied.isEmpty()
                    ? transactions.read(context.snapshot(), transaction)
                    : new TxnOutcome.RolledBack(denied));
      } else {
        outcome =
            transactions
                .through(context.proposer())
                .write(
                    rules,
                    transaction,
                    caller.id(),
                    context.author(ChangeMessage.storable(message, context.snapshot())),
                    onDenial);
        if (transaction.has(TxnOperations::deletesTree)) {
          outcome = outcome.thenCompose(context::afterSettling);
        }
      }
      return outcome.thenApply(done -> new TxnResult(done, rules, isDenied.get()));
    }

    @Override
    public TxnResult resultOf(Outcome outcome, Context context) {
      ProbePermissions.requireValid(outcome);
      return new TxnResult(Transactions.outcome(outcome), context.caller().authorizer(), false);
    }
  }

  /// Finds out whether the results of a transaction with writes may be longer than a limit. After
  /// the commit, it would be too late to refuse them or to arrange for streaming.
  ///
  /// @param requestBytes the length of the request
  public record MayExceed(long limitBytes, TxnCommand transaction, long requestBytes)
      implements RetryableAction<Boolean> {
    /// It precedes the transaction itself.
    @Override
    public boolean hasPriority(Context context) {
      return new Run(transaction).hasPriority(context);
    }

    @Override
    public boolean hasEffect() {
      return false;
    }

    /// A recorded outcome is short.
    @Override
    public Boolean resultOf(Outcome outcome, Context context) {
      return false;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE; // false for a transaction that would be denied
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      var _ = context.capability(Transactions.class).check(transaction);
      return CompletableFuture.completedFuture(
          ResultSize.mayExceed(limitBytes, context.snapshot(), transaction, requestBytes)
              && isPermitted(transaction, context));
    }
  }

  private static boolean isPermitted(TxnCommand transaction, Context context) {
    return new TxnPermissions(context.caller().authorizer(), context.snapshot())
        .denied(transaction)
        .isEmpty();
  }

  private static List<Key> deletedTrees(TxnCommand transaction) {
    return transaction.has(TxnOperations::deletesTree)
        ? transaction.operations().stream()
            .filter(TxnOperations::deletesTree)
            .map(operation -> ((TxnOp.KvOp) operation).key())
            .toList()
        : List.of();
  }

  private static boolean deletesTree(TxnOp operation) {
    return operation instanceof TxnOp.KvOp op && op.verb() == KvVerb.DELETE_TREE;
  }

  /// A new leader may not have applied the sessions that depend on an agentless instance.
  private static boolean mayEndSessions(TxnOp operation) {
    return operation.writes()
        && switch (operation) {
          case TxnOp.ServiceOp op -> AgentlessNode.hasName(op.service().node());
          case TxnOp.CheckOp op -> AgentlessNode.hasName(op.check().node());
          default -> false;
        };
  }

  private static String resource(TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp op -> verb(op.verb()) + " key:" + op.key();
      case TxnOp.NodeOp op -> verb(op.verb()) + " node:" + op.node().name();
      case TxnOp.ServiceOp op ->
          verb(op.verb()) + " service:" + op.service().node() + "/" + op.service().id();
      case TxnOp.CheckOp op ->
          verb(op.verb()) + " check:" + op.check().node() + "/" + op.check().id();
      case TxnOp.UnknownVerb _ -> "unknown";
    };
  }

  private static String verb(Enum<?> verb) {
    return Ascii.lower(verb.name()).replace('_', '-');
  }
}
