package org.consulkv.state.store;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Stamp;
import org.consulkv.state.Transaction;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.history.HistoryApply;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.kv.ExpiryApply;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.outage.Version4;
import org.consulkv.state.query.QueryOutcome;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.restore.UploadDecoder;

/// A decoded command of the log, and the steps that applying any command takes.
///
/// @param command without its stamp
record LoggedCommand(Command command, Stamp stamp, Bytes encoded) {

  static LoggedCommand decode(Bytes encoded, TextPool texts) {
    Command decoded = CommandCodec.decode(encoded, texts);
    return decoded instanceof Command.Stamped stamped
        ? new LoggedCommand(stamped.command(), stamped.stamp(), encoded)
        : new LoggedCommand(decoded, Stamp.NONE, encoded);
  }

  /// Takes the next index, and advances the logged clock.
  void begin(Transaction txn) {
    txn.beginCommand(stamp);
    Stamp.ClockReading clock = stamp.clock();
    if (clock != null) {
      ExpiryApply.advanceClock(txn, clock);
    }
  }

  /// A provisional transaction records no history, and does not use `usage`.
  Outcome apply(Transaction txn, HistoryUsage usage, UploadDecoder upload) {
    if (command instanceof Command.RaiseVersion raise) {
      txn.raiseVersion(raise.version());
      if (Version4.needsConversion(txn)) {
        txn.beginCommand(); // rows never change without an index
        Version4.convert(txn);
      }
      return new Outcome.VersionRaised();
    }
    begin(txn);
    Outcome outcome = ProbeGuard.apply(txn, usage, upload, command);
    if (outcome instanceof RestoreOutcome.Restored) {
      usage.clear();
    }
    if ((outcome instanceof RestoreOutcome.Restored || outcome instanceof QueryOutcome.Stored)
        && Version4.needsConversion(txn)) {
      Version4.convert(txn);
    }
    if (txn.reservation() == null) {
      Command content = command instanceof AuthorizedCommand it ? it.command() : command;
      Stamp stored = stamp.forVersion(txn.version());
      String message =
          content instanceof SyncCommand.Commit commit ? commit.message() : stored.message();
      HistoryApply.record(txn, usage, stored, message);
    }
    if (txn.index() != txn.restoreIndex()
        && CopyGuard.hasCopy(txn)
        && !CommandCodec.isAutomatic(encoded)) {
      CopyGuard.record(txn);
    }
    return outcome;
  }
}
