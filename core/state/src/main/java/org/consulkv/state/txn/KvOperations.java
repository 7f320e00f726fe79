package org.consulkv.state.txn;

import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.HeldLocks;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.txn.TxnApply.Step;
import org.consulkv.state.txn.TxnOutcome.KvResult;
import org.consulkv.state.txn.TxnOutcome.MissingKeyResult;
import org.consulkv.state.txn.TxnOutcome.Result;

/// Operations of transactions on keys, with Consul's error messages.
final class KvOperations {
  private KvOperations() {}

  static Step write(Transaction txn, TxnOp.KvOp op) {
    return switch (op.verb()) {
      case SET -> write(txn, op, new KvCommand.Set(op.key(), op.value(), op.flags()));
      case CAS ->
          write(txn, op, new KvCommand.CompareAndSet(op.key(), op.value(), op.flags(), op.index()));
      case LOCK ->
          write(txn, op, new KvCommand.Lock(op.key(), op.value(), op.flags(), op.session()));
      case UNLOCK ->
          write(txn, op, new KvCommand.Unlock(op.key(), op.value(), op.flags(), op.session()));
      case RENEW -> write(txn, op, new ExtendedKvCommand.Renew(op.key(), op.ttl()));
      case BIND ->
          write(
              txn,
              op,
              new ExtendedKvCommand.Bind(
                  op.key(), Objects.requireNonNullElse(op.binding(), Binding.NONE)));
      case DELETE -> remove(txn, op, new KvCommand.Delete(op.key()));
      case DELETE_TREE -> remove(txn, op, new KvCommand.DeleteTree(op.key()));
      case DELETE_CAS -> remove(txn, op, new KvCommand.DeleteCas(op.key(), op.index()));
      case GET,
          GET_OR_EMPTY,
          GET_TREE,
          CHECK_INDEX,
          CHECK_SESSION,
          CHECK_NOT_EXISTS,
          CHECK_LOCK,
          CHECK_UNLOCKED ->
          throw new Invariant.Broken(op.verb() + " does not write");
    };
  }

  static Step read(StateView view, TxnOp.KvOp op) {
    Optional<KvEntry> entry = KvApply.entry(view, op.key());
    return switch (op.verb()) {
      case GET -> entry.map(e -> Step.of(new KvResult(e))).orElseGet(() -> missing(op));
      case GET_OR_EMPTY ->
          Step.of(entry.<Result>map(KvResult::new).orElseGet(() -> new MissingKeyResult(op.key())));
      case GET_TREE -> {
        view.requireFree(KvTable.ID, op.key().encoded());
        yield Step.of(new TxnOutcome.KvTree(view.frozen(), op.key(), false));
      }
      case CHECK_INDEX ->
          entry.map(e -> checkIndex(op, e)).orElseGet(() -> missing("failed to check index, ", op));
      case CHECK_SESSION ->
          entry
              .map(e -> checkSession(op, e))
              .orElseGet(() -> missing("failed to check session, ", op));
      case CHECK_LOCK ->
          entry
              .map(e -> checkLock(view, op, e))
              .orElseGet(() -> missing("failed to check lock, ", op));
      case CHECK_UNLOCKED ->
          HeldLocks.firstBelow(view, op.key())
              .<Step>map(key -> new Step.Failed("key " + Quoting.go(key.text()) + " is locked"))
              .orElse(Step.NOTHING);
      case CHECK_NOT_EXISTS ->
          entry.isEmpty() ? Step.NOTHING : new Step.Failed("key " + quoted(op) + " exists");
      case SET, CAS, LOCK, UNLOCK, DELETE, DELETE_TREE, DELETE_CAS, RENEW, BIND ->
          throw new Invariant.Broken(op.verb() + " does not read");
    };
  }

  private static Step write(Transaction txn, TxnOp.KvOp op, KvCommand.ValueWrite command) {
    return write(txn, op, new ExtendedKvCommand.Write(command, op.ttl(), op.binding()));
  }

  private static Step write(Transaction txn, TxnOp.KvOp op, ExtendedKvCommand command) {
    return switch (KvApply.apply(txn, command)) {
      case KvOutcome.Refused refused -> new Step.Failed(refusal(op, refused.reason()));
      case Outcome.Failed failed -> new Step.Failed(failed.message());
      default -> Step.of(new KvResult(KvApply.entry(txn, op.key()).orElseThrow().withoutValue()));
    };
  }

  private static Step remove(Transaction txn, TxnOp.KvOp op, KvCommand command) {
    return KvApply.apply(txn, command) instanceof KvOutcome.Refused
        ? new Step.Failed("failed to delete key " + quoted(op) + ", index is stale")
        : Step.NOTHING;
  }

  private static String refusal(TxnOp.KvOp op, KvOutcome.Reason reason) {
    return switch (reason) {
      case STALE_INDEX -> "failed to set key " + quoted(op) + ", index is stale";
      case KEY_MISSING ->
          "failed to " + op.verb().word() + " key " + quoted(op) + ", key doesn't exist";
      case NO_TTL -> "failed to renew key " + quoted(op) + ", key has no TTL";
      case LOCK_HELD -> "failed to lock key " + quoted(op) + ", lock is already held";
      case LOCK_NOT_HELD ->
          "failed to unlock key " + quoted(op) + ", lock isn't held, or is held by another session";
    };
  }

  private static Step checkIndex(TxnOp.KvOp op, KvEntry entry) {
    if (entry.modifyIndex() == op.index()) {
      return Step.of(new KvResult(entry.withoutValue()));
    }
    return new Step.Failed(
        "failed index check for key "
            + quoted(op)
            + ", current modify index "
            + Long.toUnsignedString(entry.modifyIndex())
            + " != "
            + Long.toUnsignedString(op.index()));
  }

  private static Step checkLock(StateView view, TxnOp.KvOp op, KvEntry entry) {
    long fence = KvQueries.fence(view, op.key());
    if (fence != 0 && fence == op.index()) {
      return op.session().isEmpty()
          ? Step.of(new KvResult(entry.withoutValue()))
          : checkSession(op, entry);
    }
    String reason =
        fence != 0
            ? "current fence " + fence + " != " + Long.toUnsignedString(op.index())
            : entry.holder() == null ? "lock isn't held" : "lock has no fencing number";
    return new Step.Failed("failed lock check for key " + quoted(op) + ", " + reason);
  }

  private static Step checkSession(TxnOp.KvOp op, KvEntry entry) {
    String holder = entry.session().map(SessionId::text).orElse("");
    if (holder.equals(op.session())) {
      return Step.of(new KvResult(entry.withoutValue()));
    }
    return new Step.Failed(
        "failed session check for key "
            + quoted(op)
            + ", current session \""
            + holder
            + "\" != \""
            + op.session()
            + "\"");
  }

  private static Step missing(TxnOp.KvOp op) {
    return missing("", op);
  }

  private static Step missing(String prefix, TxnOp.KvOp op) {
    return new Step.Failed(prefix + "key " + quoted(op) + " doesn't exist");
  }

  private static String quoted(TxnOp.KvOp op) {
    return "\"" + op.key().text() + "\"";
  }
}
