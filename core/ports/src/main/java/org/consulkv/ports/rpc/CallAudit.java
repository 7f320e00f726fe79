package org.consulkv.ports.rpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.AuditTrail;
import org.jspecify.annotations.Nullable;

/// Passes calls that change something to the audit log, which is opened after the server port.
///
/// Threading: thread-safe.
public final class CallAudit {
  private final CompletableFuture<Recorder> recorder = new CompletableFuture<>();
  private volatile boolean enabled;

  /// @param token the caller's secret, of which only the accessor is recorded
  /// @param resources the subjects of the call as `kind:name`, as far as they are known at its
  ///   start
  public record Call(
      String method,
      String operation,
      RpcPeer peer,
      String token,
      Supplier<List<String>> resources) {
    @Override
    public String toString() {
      return "Call[" + method + "]";
    }
  }

  /// Records the start of a call, runs it, and records its outcome.
  public interface Recorder {
    <T extends @Nullable Object> CompletableFuture<T> record(
        Call call, Function<AuditTrail, CompletableFuture<T>> action);

    /// As [#record] if reads are recorded. Otherwise it records only the outcome of a denied call.
    <T extends @Nullable Object> CompletableFuture<T> recordRead(
        Call call, Function<AuditTrail, CompletableFuture<T>> action);
  }

  /// Makes calls wait for [#connect], so that none is missed during the start of the agent.
  public void enable() {
    enabled = true;
  }

  public void connect(Recorder log) {
    enabled = true;
    recorder.complete(log);
  }

  /// Runs the action, and records it if the audit log is enabled.
  public <T extends @Nullable Object> CompletableFuture<T> run(
      Call call, Function<AuditTrail, CompletableFuture<T>> action) {
    return enabled
        ? recorder.thenCompose(log -> log.record(call, action))
        : action.apply(AuditTrail.NONE);
  }

  /// As [#run], for a client's call that changes nothing.
  public <T extends @Nullable Object> CompletableFuture<T> runRead(
      Call call, Function<AuditTrail, CompletableFuture<T>> action) {
    return enabled
        ? recorder.thenCompose(log -> log.recordRead(call, action))
        : action.apply(AuditTrail.NONE);
  }
}
