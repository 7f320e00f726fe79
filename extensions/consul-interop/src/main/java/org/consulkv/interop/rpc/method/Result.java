package org.consulkv.interop.rpc.method;

import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.GrowingOutput;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonType.Writer;
import org.jspecify.annotations.Nullable;

/// The result of an operation, which is written once for all calls that get it. When a change wakes
/// the blocking queries of thousands of agents, they share its conversion.
///
/// Threading: thread-safe; guarded by its own lock.
final class Result implements QueryEvaluator.Measured {
  private static final long MAX_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 4, 32L << 20);

  /// The buffer of a body, which doubles, and the body itself.
  private static final int COPIES = 3;

  /// Whether something was left out that the caller may not read.
  final boolean filtered;

  private final Json.Content content;
  private volatile long valueBytes;
  private boolean isLong;

  /// That of a short body, or of a long one while it is written.
  private @Nullable CompletableFuture<JsonBody> body;

  /// Weak, because nothing counts its memory once the replies are built.
  private @Nullable WeakReference<JsonBody> longBody;

  /// Equal reads share their result if they also have an equal writer.
  record Encoder<T>(Writer<T> writer, boolean reportsRemoval) implements ResultEncoder<T, Result> {
    @Override
    public Result encode(T value, boolean filtered) {
      return new Result(json -> writer.write(json, value), filtered);
    }
  }

  Result(Json.Content content) {
    this(content, false);
  }

  private Result(Json.Content content, boolean filtered) {
    this.filtered = filtered;
    this.content = content;
  }

  @Override
  public void measured(long bytes, long stateMark) {
    valueBytes = bytes;
  }

  /// Writes a short result on this thread, and a long one on a worker. Fails with the kind
  /// `TOO_LARGE` if it is too long.
  ///
  /// @param refusable whether it may be refused while too much output waits
  synchronized CompletableFuture<JsonBody> body(
      CallerId caller, Executor workers, boolean refusable) {
    if (body == null && !isLong) {
      body =
          JsonBody.write(content, MemoryBudget.SMALL_BYTES)
              .map(CompletableFuture::completedFuture)
              .orElse(null);
      isLong = body == null;
    }
    if (body != null) {
      return body;
    }
    if (refusable && OutputBudget.PROCESS.isExceeded() && !OutputBudget.PROCESS.spares(caller)) {
      return CompletableFuture.failedFuture(WireEncoder.tooLong());
    }
    JsonBody known = longBody == null ? null : longBody.get();
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    // Not every result is measured, and each must count towards the limit of this queue.
    long heldBytes = Math.max(valueBytes, MemoryBudget.SMALL_BYTES);
    OutputBudget.Charge queued =
        OutputBudget.PROCESS.charge(caller, 0, new OutputBudget.Shared(this, heldBytes));
    var building = new GrowingOutput(caller);
    CompletableFuture<JsonBody> written =
        CompletableFuture.supplyAsync(
            () ->
                JsonBody.write(
                        content,
                        MAX_BYTES,
                        length -> !refusable || building.growTo(COPIES * length))
                    .orElseThrow(WireEncoder::tooLong),
            workers);
    body = written;
    var _ =
        written.whenComplete((done, _) -> {
          queued.end();
          building.end();
          keep(done);
        });
    return written;
  }

  private synchronized void keep(@Nullable JsonBody written) {
    if (written != null) {
      longBody = new WeakReference<>(written);
      body = null;
    }
  }
}
