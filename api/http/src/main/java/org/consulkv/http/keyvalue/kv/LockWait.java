package org.consulkv.http.keyvalue.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.kv.QueuedAcquire;

/// The wait of a request in the queue of a lock, which ends early if its client leaves or the agent
/// stops.
///
/// Threading: thread-safe.
final class LockWait implements PendingResponse {
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  private LockWait() {}

  /// Returns the operation of a request that this server runs.
  static QueuedAcquire begin(ApiRequest request, KvWrites.Put put, WaitTimes times) {
    var wait = new LockWait();
    if (!request.query().has(Parameter.WAIT_QUEUE)) {
      return new QueuedAcquire(put, Duration.ZERO, wait.end);
    }
    Duration asked = ReadOptions.of(request.query()).maxWait();
    if (asked.isNegative()) {
      throw ApiRequest.badRequest("Invalid wait: give a positive time, or omit it to try once");
    }
    request.exchange().setPending(wait);
    return new QueuedAcquire(put, times.effective(asked), wait.end);
  }

  @Override
  public boolean needsBody() {
    return true;
  }

  @Override
  public void onClientDisconnected() {
    end.complete(null);
  }

  @Override
  public void answerNow() {
    end.complete(null);
  }
}
