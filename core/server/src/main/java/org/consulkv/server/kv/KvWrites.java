package org.consulkv.server.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Bytes;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryOutcome;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes to single keys. Lock delays depend on the leader's clock and are decided here; everything
/// else when the command is applied.
///
/// Each future completes with the API's answer, or fails with an [ApiException].
///
/// Threading: thread-safe.
public final class KvWrites {
  private static final Logger LOG = LoggerFactory.getLogger(KvWrites.class);

  private final CommandProposer writes;
  private final LockDelays lockDelays;
  private final Supplier<String> author;

  public KvWrites(CommandProposer writes, LockDelays lockDelays) {
    this(writes, lockDelays, CommandProposer.NO_AUTHOR);
  }

  private KvWrites(CommandProposer writes, LockDelays lockDelays, Supplier<String> author) {
    this.writes = writes;
    this.lockDelays = lockDelays;
    this.author = author;
  }

  /// The same writes, which the history attributes to the token with this accessor.
  public KvWrites by(Supplier<String> accessor) {
    return new KvWrites(writes, lockDelays, accessor);
  }

  /// Writes a value without a TTL.
  public CompletableFuture<Boolean> write(KvCommand.ValueWrite write) {
    return isDelayed(write) ? CompletableFuture.completedFuture(false) : propose(write);
  }

  /// Writes a value with a TTL, and reports the fencing number of a lock.
  ///
  /// @param ttl zero for none
  public CompletableFuture<KvOutcome> write(KvCommand.ValueWrite write, Duration ttl) {
    return isDelayed(write)
        ? CompletableFuture.completedFuture(new KvOutcome.Refused(KvOutcome.Reason.LOCK_HELD))
        : writes
            .propose(new ExtendedKvCommand.Write(write, ttl), author)
            .thenApply(KvWrites::checked);
  }

  private boolean isDelayed(KvCommand.ValueWrite write) {
    return write instanceof KvCommand.Lock && lockDelays.isActive(write.key());
  }

  /// @param ttl zero for the one that the key has
  public CompletableFuture<Boolean> renew(Key key, Duration ttl) {
    return propose(new ExtendedKvCommand.Renew(key, ttl));
  }

  public CompletableFuture<HistoryOutcome.Restored> rollback(
      Key key, boolean recurse, HistoryPoint point) {
    return writes
        .propose(new HistoryCommand.Rollback(key, recurse, point), author)
        .thenApply(outcome ->
            switch (outcome) {
              case HistoryOutcome.Restored restored -> restored;
              case HistoryOutcome.Unavailable(var reason) -> throw HistoryErrors.of(reason);
              default ->
                  throw new IllegalStateException("unexpected outcome of a rollback: " + outcome);
            });
  }

  /// Drops the former values of a key. This destroys evidence, so it is logged even where the audit
  /// log is off, and before its outcome can become unknown.
  public CompletableFuture<Boolean> purge(Key key) {
    LOG.atWarn()
        .addKeyValue("key", key.text())
        .addKeyValue("accessor", author.get())
        .log("purging the former values of a key");
    return writes.propose(new HistoryCommand.Purge(key), author).thenApply(_ -> true);
  }

  public CompletableFuture<Boolean> set(Key key, Bytes value, long flags) {
    return propose(new KvCommand.Set(key, value, flags));
  }

  /// @param expectedIndex the key's expected ModifyIndex; 0 if it must not exist
  public CompletableFuture<Boolean> compareAndSet(
      Key key, Bytes value, long flags, long expectedIndex) {
    return propose(new KvCommand.CompareAndSet(key, value, flags, expectedIndex));
  }

  /// @param session as the client wrote it
  public CompletableFuture<Boolean> lock(Key key, Bytes value, long flags, String session) {
    return write(new KvCommand.Lock(key, value, flags, session));
  }

  /// @param session as the client wrote it
  public CompletableFuture<Boolean> unlock(Key key, Bytes value, long flags, String session) {
    return propose(new KvCommand.Unlock(key, value, flags, session));
  }

  public CompletableFuture<Boolean> delete(Key key) {
    return propose(new KvCommand.Delete(key));
  }

  public CompletableFuture<Boolean> deleteCas(Key key, long expectedIndex) {
    return propose(new KvCommand.DeleteCas(key, expectedIndex));
  }

  /// Deletes all keys that start with the prefix.
  public CompletableFuture<Boolean> deleteTree(Key prefix) {
    return propose(new KvCommand.DeleteTree(prefix));
  }

  private CompletableFuture<Boolean> propose(Command command) {
    return writes
        .propose(command, author)
        .thenApply(outcome -> !(checked(outcome) instanceof KvOutcome.Refused));
  }

  private static KvOutcome checked(Outcome outcome) {
    return switch (outcome) {
      case KvOutcome known -> known;
      case Outcome.Failed failed ->
          throw new ApiException(ErrorKind.REFUSED, "raft apply failed: " + failed.message());
      default ->
          throw new IllegalStateException("unexpected outcome of a key-value command: " + outcome);
    };
  }
}
