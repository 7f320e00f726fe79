package org.consulkv.routing.operation;

import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.server.engine.gateway.Deadline;
import org.jspecify.annotations.Nullable;

/// Where one call of a remote operation comes from.
///
/// @param isForwarded whether a server has sent it to what it takes for the leader
/// @param asServer whether a server runs it for its own agent, with all permissions
/// @param seenIndex see `Positions`; 0 for a call of this agent
/// @param result what the caller waits for; a [RunningCall] if that is another agent
record Origin(
    RpcPeer peer,
    boolean isForwarded,
    boolean asServer,
    Fence fence,
    long seenIndex,
    Deadline deadline,
    CompletableFuture<?> result) {

  /// Whether this agent has started the operation.
  boolean isSelf() {
    return !(result instanceof RunningCall);
  }

  /// Reports that the call uses no thread from now on.
  void beginWait(boolean isCancellable) {
    if (result instanceof RunningCall call) {
      if (isCancellable) {
        call.beginWait();
      } else {
        call.beginUncancellableWait();
      }
    }
  }

  /// Cancels a step of the call when the caller no longer waits.
  <T extends @Nullable Object> CompletableFuture<T> cancels(CompletableFuture<T> step) {
    AsyncErrors.whenDone(result, (_, _) -> step.cancel(false));
    return step;
  }
}
