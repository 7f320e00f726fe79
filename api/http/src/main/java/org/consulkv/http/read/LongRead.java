package org.consulkv.http.read;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.state.Indexed;

/// A read that is evaluated on another thread, because it visits too many rows for the event loop.
///
/// Threading: [#run] on that thread; the result is delivered on the request's event loop.
final class LongRead<T> implements PendingResponse {
  private final ApiRequest request;
  private final Consumer<Indexed<ReadResult<T>>> answer;
  private final Consumer<RuntimeException> fail;
  private volatile boolean disconnected;

  LongRead(
      ApiRequest request,
      Consumer<Indexed<ReadResult<T>>> answer,
      Consumer<RuntimeException> fail) {
    this.request = request;
    this.answer = answer;
    this.fail = fail;
  }

  void run(Supplier<Indexed<ReadResult<T>>> evaluation) {
    if (disconnected) {
      return;
    }
    Runnable delivery;
    try {
      Indexed<ReadResult<T>> result = evaluation.get();
      delivery = () -> deliver(result);
    } catch (RuntimeException failure) {
      delivery = () -> fail.accept(failure);
    }
    request.exchange().loop().execute(delivery);
  }

  private void deliver(Indexed<ReadResult<T>> result) {
    try {
      answer.accept(result);
    } catch (RuntimeException failure) {
      fail.accept(failure);
    }
  }

  @Override
  public boolean isForChange() {
    return false;
  }

  @Override
  public void onClientDisconnected() {
    disconnected = true;
  }

  /// The response follows by itself.
  @Override
  public void answerNow() {}
}
