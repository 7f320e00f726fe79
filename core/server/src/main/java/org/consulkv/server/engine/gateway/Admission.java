package org.consulkv.server.engine.gateway;

import java.util.function.Consumer;

/// The front end's part of a request that has passed the first stages of the [Gateway].
///
/// Threading: called on the thread that started the request, or later on the executor of its
/// [Envelope].
public interface Admission {
  /// Translates the request into operations, or answers it if it concerns only this agent. It may
  /// be called again: after a denial, with a refreshed token, and after a [Postponement].
  void admitted();

  /// Receives the refusal of a stage, or the exception of [#admitted].
  void fail(Throwable failure);

  static Admission of(Runnable admitted, Consumer<Throwable> refused) {
    return new Admission() {
      @Override
      public void admitted() {
        admitted.run();
      }

      @Override
      public void fail(Throwable failure) {
        refused.accept(failure);
      }
    };
  }
}
