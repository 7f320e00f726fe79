package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.server.engine.operation.Placement;

/// The front end's part of a request in [Gateway#admit].
///
/// Threading: called on the thread that started the request, or later on the executor of its
/// [Envelope].
public interface Admission {
  /// The agents to which the request may be sent unparsed. Its operations can send it further.
  Placement placement();

  /// Whether it is a read that only a current state may answer, and therefore deny.
  default boolean isLinearizableRead() {
    return false;
  }

  /// The length of the request's body, which is in memory while it waits.
  default long bodyBytes() {
    return 0;
  }

  /// How long the request has been on its way, as far as the agents on it know.
  default Duration age() {
    return Duration.ZERO;
  }

  /// Translates the request into operations and runs them, or answers it if it concerns only this
  /// agent. If it throws a denial, it may be called again with a refreshed token, so it must check
  /// permissions before it has an effect.
  void admitted(Admitted admitted);

  /// Sends the request to the agent that must answer it.
  void redirected(Redirect redirect);

  /// Receives the refusal of a stage, or the exception of [#admitted].
  void fail(Throwable failure);

  /// For a step that stays on this agent.
  static Admission here(Consumer<Admitted> then, Consumer<Throwable> refused) {
    return of(Placement.AGENT, then, redirect -> refused.accept(redirect.unexpected()), refused);
  }

  static Admission of(
      Placement placement,
      Consumer<Admitted> then,
      Consumer<Redirect> elsewhere,
      Consumer<Throwable> refused) {
    return new Admission() {
      @Override
      public Placement placement() {
        return placement;
      }

      @Override
      public void admitted(Admitted admitted) {
        then.accept(admitted);
      }

      @Override
      public void redirected(Redirect redirect) {
        elsewhere.accept(redirect);
      }

      @Override
      public void fail(Throwable failure) {
        refused.accept(failure);
      }
    };
  }
}
