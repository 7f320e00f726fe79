package org.consulkv.state.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.Transaction;
import org.consulkv.state.cascade.RestoreActivity;
import org.consulkv.state.kv.FenceOffset;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.restore.RestoreCommand.Begin;
import org.consulkv.state.restore.RestoreCommand.Chunk;
import org.consulkv.state.restore.RestoreCommand.Commit;
import org.consulkv.state.restore.RestoreCommand.Copy;
import org.consulkv.state.restore.UploadTable.Part;
import org.consulkv.state.restore.UploadTable.PartId;

/// Applies the steps of a restore.
public final class RestoreApply {
  private static final Outcome NOT_STARTED =
      new Outcome.Failed("the restore was not started, or another one has replaced it");

  /// A decoder that is behind catches up by so many parts with each new one.
  private static final int MAX_DECODED_PARTS = 16;

  private RestoreApply() {}

  public static Outcome apply(Transaction txn, UploadDecoder decoder, RestoreCommand command) {
    return switch (command) {
      case Begin begin -> {
        removeUploads(txn);
        decoder.clear();
        yield stage(txn, begin.upload(), -1, new UploadSpool.InHeap(Bytes.EMPTY));
      }
      case Chunk chunk when part(txn, chunk.upload(), -1).isEmpty() -> NOT_STARTED;
      case Chunk chunk -> {
        Outcome staged =
            stage(txn, chunk.upload(), chunk.sequence(), decoder.spool().keep(chunk.data()));
        decode(txn, decoder, chunk);
        yield staged;
      }
      case Commit commit when part(txn, commit.upload(), -1).isEmpty() -> NOT_STARTED;
      case Commit commit -> replace(txn, decoder, commit);
      case RestoreCommand.Jump jump -> jump(txn, jump);
    };
  }

  private static Outcome jump(Transaction txn, RestoreCommand.Jump jump) {
    long highestToken = FenceOffset.of(txn).tokenAt(txn.index());
    txn.skipTo(jump.index());
    if (jump.clockMicros() != 0) {
      long token = FenceOffset.afterLostHistory(highestToken, jump.clockMicros());
      FenceOffset.continueAt(txn, token, jump.cluster());
    }
    return new RestoreOutcome.Staged();
  }

  /// Replaces the state. The next fencing token exceeds those of both states.
  private static void restore(Transaction txn, StateImage image) {
    FenceOffset own = FenceOffset.of(txn);
    long ownToken = own.tokenAt(txn.index());
    Snapshot replaced = txn.frozen();
    RestoreActivity.restore(txn, image);
    RevokedLock.carryOver(replaced, txn);
    if (image.clockMicros() != 0) {
      long savedToken = FenceOffset.of(txn).tokenAt(image.savedIndex());
      long token =
          savedToken < ownToken
              ? Math.max(ownToken, image.clockMicros())
              : FenceOffset.afterLostHistory(savedToken, image.clockMicros());
      FenceOffset.continueAt(txn, token, own.recoveredCluster());
    }
  }

  private static Optional<Part> part(Transaction txn, long upload, long sequence) {
    return txn.first(UploadTable.ID, new PartId(upload, sequence));
  }

  private static Outcome stage(
      Transaction txn, long upload, long sequence, UploadSpool.Content data) {
    txn.put(UploadTable.TABLE, new Part(upload, sequence, data, txn.index()));
    return new RestoreOutcome.Staged();
  }

  /// Parts may arrive twice or out of order, and the first ones may come from a log snapshot.
  private static void decode(Transaction txn, UploadDecoder decoder, Chunk chunk) {
    if (chunk.sequence() < decoder.nextSequence()) {
      decoder.clear();
    }
    for (int i = 0; i < MAX_DECODED_PARTS; i++) {
      Optional<Part> next = part(txn, chunk.upload(), decoder.nextSequence());
      if (next.isEmpty()) {
        return;
      }
      decoder.add(txn, next.get().content());
    }
  }

  private static Outcome replace(Transaction txn, UploadDecoder decoder, Commit commit) {
    Copy copy = commit.copy();
    Optional<Outcome> refusal = copy == null ? Optional.empty() : refusal(txn, copy);
    if (refusal.isPresent()) {
      removeUploads(txn);
      decoder.clear();
      return refusal.get();
    }
    List<UploadSpool.Content> parts = new ArrayList<>();
    for (long sequence = 0; sequence < commit.chunks(); sequence++) {
      Optional<Part> part = part(txn, commit.upload(), sequence);
      if (part.isEmpty()) {
        return new Outcome.Failed("part " + sequence + " of the snapshot is missing");
      }
      parts.add(part.get().content());
    }
    try {
      StateImage image = decoder.finish(txn, parts);
      boolean replacesCopy = CopyGuard.hasCopy(txn);
      restore(txn, image);
      if (copy != null || replacesCopy) {
        CopyGuard.reset(txn, copy == null ? List.of("all tables") : List.of());
      }
      removeUploads(txn);
      return new RestoreOutcome.Restored();
    } catch (IOException e) {
      removeUploads(txn);
      return new Outcome.Failed("failed to restore the snapshot: " + e.getMessage());
    }
  }

  private static Optional<Outcome> refusal(Transaction txn, Copy copy) {
    List<String> lost = CopyGuard.lostChanges(txn, copy.kept());
    if (!lost.isEmpty() && !copy.overwrite()) {
      return Optional.of(new RestoreOutcome.Conflict(lost));
    }
    return txn.schema().tables().stream()
        .filter(table ->
            copy.kept().contains(table.name()) && txn.lastIndex(table) > copy.keptAtIndex())
        .findFirst()
        .map(table ->
            new Outcome.Failed(
                CopyGuard.content(table.name()) + " changed during the copy; try again"));
  }

  private static void removeUploads(Transaction txn) {
    txn.removePrefix(UploadTable.TABLE, Bytes.EMPTY);
  }
}
