package org.consulkv.server.cluster.embedding;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.checks.TtlMonitor;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.keyvalue.kv.LockDelays;
import org.consulkv.state.Command;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations with which a program that embeds servers controls them in its tests. No endpoint
/// runs them.
public final class TestControls {
  private TestControls() {}

  public interface Control<R extends @Nullable Object> extends Action<R> {
    @Override
    default Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }
  }

  /// Proposes a command without effect, and returns whether this server committed it as the leader.
  /// All earlier commands are then applied too.
  public record Commit() implements Control<Boolean> {
    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return commits(context, new Command.RaiseVersion(context.snapshot().version()));
    }
  }

  /// Removes expired keys without waiting for the leader's next round, which removes only a few.
  /// Returns whether no key is due any more.
  public record ExpireKeys() implements Control<Boolean> {
    private static final int BATCH = 1000;

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      if (nextExpiry(context).isEmpty()) {
        return CompletableFuture.completedFuture(true);
      }
      return commits(context, new ExtendedKvCommand.Expire(BATCH))
          .thenApply(
              committed -> committed && nextExpiry(context).filter(Duration::isZero).isEmpty());
    }

    private static Optional<Duration> nextExpiry(Context context) {
      return KvQueries.nextExpiry(context.store().snapshot(), WatchSet.NONE);
    }
  }

  /// Runs [TtlMonitor#expireChecks], and returns whether it has succeeded.
  public record ExpireKeyChecks() implements Control<Boolean> {
    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return context
          .capability(TtlMonitor.class)
          .expireChecks()
          .handle((_, failure) -> failure == null);
    }
  }

  /// Ends the lock delays of this server.
  public record ClearLockDelays() implements Control<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      context.capability(LockDelays.class).clear();
      return CompletableFuture.completedFuture(null);
    }
  }

  private static CompletableFuture<Boolean> commits(Context context, Command command) {
    return context.proposer().proposeAsLeader(command).handle((_, failure) -> failure == null);
  }
}
