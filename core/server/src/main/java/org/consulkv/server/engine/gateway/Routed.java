package org.consulkv.server.engine.gateway;

import java.util.function.Function;
import org.consulkv.server.engine.log.Freshness;
import org.jspecify.annotations.Nullable;

/// What has become of an operation that has not failed.
public sealed interface Routed<R extends @Nullable Object> {
  /// It has run on this server.
  ///
  /// @param freshness the guarantee with which a query was answered; `CURRENT` for a write
  record Answered<R extends @Nullable Object>(R value, Freshness freshness) implements Routed<R> {}

  /// Another agent must answer its request.
  record Redirected<R extends @Nullable Object>(Redirect redirect) implements Routed<R> {}

  default <T> Routed<T> map(Function<R, T> change) {
    return switch (this) {
      case Answered<R> it -> new Answered<>(change.apply(it.value()), it.freshness());
      case Redirected<R>(Redirect redirect) -> new Redirected<>(redirect);
    };
  }

  /// The value, for a request whose [Envelope.Target] rules out a redirect.
  default R valueHere() {
    return switch (this) {
      case Answered<R> answered -> answered.value();
      case Redirected<R>(Redirect redirect) -> throw redirect.unexpected();
    };
  }
}
