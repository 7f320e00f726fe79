package org.consulkv.http.agent;

import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.ApiRequest;
import org.jspecify.annotations.Nullable;

/// A response that ends when the client disconnects, the agent stops, or the caller's token no
/// longer permits it, which is checked every second.
///
/// Threading: the connection's event loop.
final class EndlessResponse implements PendingResponse, Runnable {
  private static final long CHECK_MILLIS = 1_000;

  private final ApiRequest request;
  private final ResponseStream answer;
  private final Runnable everySecond;
  private final Runnable ended;
  private @Nullable Future<?> checks;

  private EndlessResponse(
      ApiRequest request, ResponseStream answer, Runnable everySecond, Runnable ended) {
    this.request = request;
    this.answer = answer;
    this.everySecond = everySecond;
    this.ended = ended;
  }

  /// @param everySecond sends what is new
  /// @param ended runs when nothing more is to be sent
  static void start(
      ApiRequest request, ResponseStream answer, Runnable everySecond, Runnable ended) {
    EndlessResponse response = new EndlessResponse(request, answer, everySecond, ended);
    response.checks =
        request
            .exchange()
            .loop()
            .scheduleAtFixedRate(response, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    request.exchange().setPending(response);
  }

  @Override
  public void run() {
    request.passes().authorizeAgain(everySecond, _ -> answerNow());
  }

  @Override
  public void onClientDisconnected() {
    if (checks != null) {
      checks.cancel(false);
    }
    ended.run();
  }

  @Override
  public void answerNow() {
    onClientDisconnected();
    answer.end();
  }
}
