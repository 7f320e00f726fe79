package org.consulkv.http.route;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;

/// Decodes the bodies of requests. One with more than [RequestBudget#SMALL_VALUES] or
/// [#SMALL_DIGITS] can take a second, so it waits for the turn of its caller on another thread. Its
/// request is then admitted again, and continues with the result (ADR 0467).
///
/// Threading: thread-safe; called on the event loop of each request.
public final class BodyDecoder {
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /// Digits in all numbers of a body that an event loop decodes.
  private static final int SMALL_DIGITS = 65_536;

  private final Executor workers;
  private final FairQueue fairQueue;

  /// @param workers with [WorkerThreads#FOR_REQUESTS] threads
  /// @param waiting counts the bodies that wait
  public BodyDecoder(Executor workers, Account waiting, Timers timers) {
    this.workers = workers;
    fairQueue =
        FairQueue.forWork(
            WorkerThreads.FOR_REQUESTS,
            new QueueLimits(waiting, MAX_WAIT, timers, Overload.of("large requests")));
  }

  /// Reads a value from the body of a request. May run on another thread, while the request waits.
  public interface BodyReader<T> {
    T read(byte[] body) throws JsonDecodeException;
  }

  <T> void decode(ApiRequest request, String errorPrefix, BodyReader<T> reader, Consumer<T> then) {
    byte[] body = RequestBudget.rawBody(request);
    int values = JsonReader.countValues(body);
    RequestBudget.reserve(request, body.length, values);
    if (values <= RequestBudget.SMALL_VALUES && !hasManyDigits(body)) {
      then.accept(read(body, errorPrefix, reader));
      return;
    }
    CompletableFuture<T> decoded =
        fairQueue.run(
            request.passes().callerId(),
            1,
            body.length,
            () -> CompletableFuture.supplyAsync(() -> read(body, errorPrefix, reader), workers));
    request.passes().continueAfter(decoded, () -> then.accept(decoded.resultNow()));
  }

  private static boolean hasManyDigits(byte[] body) {
    return body.length > SMALL_DIGITS && JsonReader.countDigits(body) > SMALL_DIGITS;
  }

  private static <T> T read(byte[] body, String errorPrefix, BodyReader<T> reader) {
    try {
      return reader.read(body);
    } catch (JsonDecodeException e) {
      throw ApiRequest.badRequest(errorPrefix + e.getMessage());
    }
  }
}
