package org.consulkv.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.jspecify.annotations.Nullable;

/// Reads and watches with one consistency.
///
/// Threading: thread-safe.
///
/// @param state keeps the results of watches; null for none
/// @param wasLeaderless whether the last watch of this client started without a leader
record Reads(
    Agents transport,
    Background background,
    Consistency consistency,
    @Nullable StateDirectory state,
    AtomicBoolean wasLeaderless,
    Watches watches) {
  /// A server holds a read for about 7 s while it has no leader. An application must start sooner.
  static final Duration START_LIMIT = Duration.ofMillis(1500);

  /// The read of a key.
  ///
  /// @throws IllegalArgumentException if the key is invalid
  Request key(String key) {
    return KvCalls.get(transport, Kv.validKey(key));
  }

  /// The read of the entries below a prefix.
  ///
  /// @throws IllegalArgumentException if the prefix is invalid
  Request tree(String prefix) {
    return KvCalls.list(transport, Kv.validPrefix(prefix));
  }

  Reads with(Consistency other) {
    return new Reads(transport, background, other, state, wasLeaderless, watches);
  }

  Reads requiring(String feature) {
    return new Reads(
        transport.requiring(feature), background, consistency, state, wasLeaderless, watches);
  }

  Reads withoutState() {
    return new Reads(transport, background, consistency, null, wasLeaderless, watches);
  }

  Answer get(Request read) {
    return warnIfHidden(Answer.to(consistency.apply(read, transport)));
  }

  /// A read that callers wait for, and that is worth less than a long delay.
  Answer getSoon(Request read) {
    Duration limit = Durations.min(START_LIMIT, transport.timeout());
    return Answer.to(consistency.apply(read, transport.withTimeout(limit)));
  }

  <T> Watch watch(Request read, Function<@Nullable Object, T> parse, Consumer<? super T> listener) {
    return new QueryWatch<>(this, read, parse).start(listener);
  }

  /// Reports an empty list that may only look empty to this token.
  Answer warnIfHidden(Answer response) {
    String note = response.hiddenNote();
    if (!note.isEmpty() && response.isEmptyList()) {
      String call = response.response().request().describe();
      background.reportOnce(new ConsulException(Kind.DENIED, call + " found nothing" + note, null));
    }
    return response;
  }

  /// Gets the first state of a watch or a stream: the current one if that is quick, and otherwise
  /// that of a stale read.
  ///
  /// @param current gets the current state within a time
  /// @param stale converts the response to the stale form of the read
  <R> R first(Request read, Function<Duration, R> current, Function<Answer, R> stale) {
    if (consistency != Consistency.DEFAULT) {
      return current.apply(transport.timeout());
    }
    if (!wasLeaderless.get()) {
      try {
        return current.apply(Durations.min(START_LIMIT, transport.timeout()));
      } catch (ConsulException e) {
        e.requireTransient();
      }
    }
    Answer response = with(Consistency.STALE).get(read);
    boolean isLeaderless = !response.hasRecentLeader();
    wasLeaderless.set(isLeaderless);
    try {
      return isLeaderless ? stale.apply(response) : current.apply(transport.timeout());
    } catch (ConsulException e) {
      e.requireTransient();
      return stale.apply(response);
    }
  }

  /// Reports that a watch uses stale data for lack of a leader.
  void reportStale(String target) {
    String message = "no leader is reachable; using stale data for " + target;
    background.report(new ConsulException(Kind.SERVER_ERROR, message, null));
  }
}
