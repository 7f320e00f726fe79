package org.consulkv.server.engine.gateway;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/// Thrown by an [Admission] or a guard that has had no effect yet, and needs the result of work on
/// another thread. The [Gateway] starts the request again when that work has succeeded, and
/// otherwise fails the request with its error.
public final class Postponement extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  final transient CompletableFuture<?> work;

  public Postponement(CompletableFuture<?> work) {
    super("the request waits for work on another thread", null, false, false);
    this.work = work;
  }
}
