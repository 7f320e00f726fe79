package org.consulkv.server.keyvalue.kv;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RolloutSecret;
import org.consulkv.state.radix.WatchSet;

/// Returns the [secret][RolloutSecret] of a folder to a caller that may read all its keys. It is
/// empty until the upgrade to state version 6 is finalized. Only the first request writes.
public record GetFolderSecret(Key folder) implements Action<String> {
  private static final int MAX_CHECKED_KEYS = 10_000;

  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  /// Rules for single keys are enough if they cover all keys that the folder has.
  @Override
  public Permission permission(Context context) {
    Authorizer caller = context.caller().authorizer();
    if (caller.allowsUnder(Resource.KEY, Access.READ, folder.encoded())) {
      return Permission.NONE;
    }
    List<KvEntry> keys =
        context.snapshot().prefix(KvTable.ID, folder.encoded(), WatchSet.NONE).stream()
            .limit(MAX_CHECKED_KEYS + 1)
            .toList();
    boolean readsAll =
        !keys.isEmpty()
            && keys.size() <= MAX_CHECKED_KEYS
            && keys.stream()
                .allMatch(it -> caller.allows(Resource.KEY, Access.READ, it.key().encoded()));
    return readsAll ? Permission.NONE : KvPermissions.read(folder, true);
  }

  @Override
  public CompletableFuture<String> run(Context context) {
    Optional<String> secret = RolloutSecret.of(context.snapshot(), folder);
    if (secret.isPresent() || context.snapshot().version() < StateVersion.ROLLOUT_SECRET) {
      return CompletableFuture.completedFuture(secret.orElse(""));
    }
    return context
        .propose(new ExtendedKvCommand.CreateSecret(context.random().uuid().toString()))
        .thenApply(_ ->
            RolloutSecret.of(context.store().snapshot(), folder)
                .orElseThrow(() ->
                    new ApiException(
                        ErrorKind.UNKNOWN_OUTCOME, "A restore has removed the secret; try again")));
  }
}
