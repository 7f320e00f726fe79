package org.consulkv.node.router;

import java.util.concurrent.Executor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.turns.Turns;
import org.consulkv.limits.turns.Turns.QueueLimits;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.gateway.Envelope;

/// Runs the parts of calls whose time grows with the state or the request. They use at most half of
/// the processors, and neither a network thread nor a thread of the log. Tasks must not block.
/// Callers take turns; the limits of their connections bound the tasks.
///
/// Threading: thread-safe.
public final class CallWorkers {
  private static final Turns TURNS =
      Turns.forWork(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), QueueLimits.NONE);
  private static final Executor SHARED = of(CallerId.SYSTEM);

  private CallWorkers() {}

  /// Returns the executor for the turns of a caller.
  public static Executor of(CallerId caller) {
    return TURNS.executor(caller, Thread::startVirtualThread);
  }

  /// Returns the executor for the calls of an agent whose token is not resolved yet.
  public static Executor of(RpcPeer peer) {
    return of(CallerId.ofAddress(peer.ip()));
  }

  /// Runs work that is not that of one caller, such as the wake-up of equal blocking queries.
  public static void execute(Runnable task) {
    SHARED.execute(task);
  }

  /// The envelope of the call that this thread handles.
  public static Envelope envelope(String secret) {
    return envelope(secret, RpcPeer.current());
  }

  /// The envelope of a call, which continues on these threads after a wait.
  public static Envelope envelope(String secret, RpcPeer peer) {
    return Envelope.of(secret, peer, of(peer));
  }
}
