package org.consulkv.interop.rpc.method;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.runtime.Agent;
import org.consulkv.server.cluster.autopilot.AutopilotOperations;

/// A call that any server admits, and whose operation only the leader runs.
public final class WatchedTranslation {
  private final Methods methods;
  private final CompletableFuture<CompletableFuture<?>> translation = new CompletableFuture<>();

  public WatchedTranslation(Agent server) {
    methods = new Methods(server, _ -> ConsulRelease.line(16));
  }

  /// Returns the reply.
  public CompletableFuture<Bytes> start(String method, Bytes request) {
    methods.query(
        method,
        call -> {
          var steps = call.run(new AutopilotOperations.Health()).thenApply(Answer::nothing);
          translation.complete(steps);
          return steps;
        });
    return methods.start(methods.arrived(method, request));
  }

  /// The future that the translation has returned.
  public CompletableFuture<?> future() {
    return translation.join();
  }
}
