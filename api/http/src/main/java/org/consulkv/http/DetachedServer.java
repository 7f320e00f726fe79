package org.consulkv.http;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.server.Server;
import org.consulkv.server.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;

/// The server behind the routes of a client agent: it has no log and an empty state, and refuses
/// every call. All agents have the same routes, but [RequestRouting] forwards those that need a
/// server, so that this one is never called.
final class DetachedServer implements ReplicatedLog<Outcome> {
  private DetachedServer() {}

  static Server of() {
    return Server.start(
        new DetachedServer(),
        new Store(),
        new SystemClock(),
        (delay, task) -> {
          throw new IllegalStateException("a client agent runs no server tasks");
        },
        new SystemRandomSource(),
        ServerConfig.of("", "", "", ""));
  }

  private static LogException refusal() {
    return new LogException(LogException.Reason.NO_LEADER, "this agent is not a server");
  }

  @Override
  public CompletableFuture<Outcome> propose(Bytes command) {
    return CompletableFuture.failedFuture(refusal());
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return CompletableFuture.failedFuture(refusal());
  }

  @Override
  public LogStatus status() {
    return new LogStatus(
        "", Role.LISTENER, Optional.empty(), List.of(), 0, 0, 0, 0, 0, 0, 0, 0, 0, Duration.ZERO);
  }

  @Override
  public void onLeadership(LeadershipListener listener) {}

  @Override
  public CompletableFuture<Void> compact() {
    return CompletableFuture.failedFuture(refusal());
  }

  @Override
  public void close() {}
}
