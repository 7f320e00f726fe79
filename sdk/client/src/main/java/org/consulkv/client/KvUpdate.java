package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.retry.Retries;
import org.jspecify.annotations.Nullable;

/// One call of [Kv#update]: rounds of a read, the function and a check-and-set.
///
/// A new round begins only if every write so far is known to have had no effect. So at most one
/// round changes the key. The hard case is a write whose response is lost, because it may have been
/// applied, or may still be:
///
/// - Reading the key decides nothing. Another caller may have computed the same value, as two
///   increments do, or may have overwritten ours.
/// - The same request may be sent again if the key existed. A write that changes the key raises its
///   index for good, so at most one copy does. The answer `true` settles the round. The answer
///   `false` does not say whether the first copy or another caller came first, so the call fails.
/// - A request that creates the key is not sent again. Its condition holds again after a delete, so
///   both copies could apply.
///
/// Threading: confined to the thread of the call.
final class KvUpdate {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(4);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  private final Agents agents;
  private final String key;
  private final String message;
  private final long startNanos = System.nanoTime();

  /// The failure of the first write that may have been applied; null if there is none.
  private @Nullable ConsulException unsettled;

  KvUpdate(Agents agents, String key, String message) {
    this.agents = agents;
    this.key = key;
    this.message = message;
  }

  String run(Function<Optional<String>, String> function) {
    for (int round = 1; ; round++) {
      Optional<KvEntry> old = read();
      String value =
          Objects.requireNonNull(function.apply(old.map(KvUpdate::text)), "the function's result");
      long index = old.map(KvEntry::modifyIndex).orElse(0L);
      if (write(value, index, old.map(KvEntry::flags).orElse(0L))) {
        return value;
      }
      pauseAfterConflict(round);
    }
  }

  /// Asks the leader, because a stale entry would only cost a failing write.
  private Optional<KvEntry> read() {
    try {
      return Kv.entry(withRetries(KvCalls.get(agents, key)::send));
    } catch (ConsulException e) {
      throw e.withoutEffect();
    }
  }

  private static String text(KvEntry entry) {
    String text = entry.text();
    if (!Arrays.equals(text.getBytes(UTF_8), entry.bytes())) {
      throw new IllegalArgumentException(
          "the value of " + entry.key() + " is not UTF-8; change it with compareAndSet");
    }
    return text;
  }

  /// @return false if the key has changed, and this write has certainly had no effect
  private boolean write(String value, long index, long flags) {
    Request request =
        KvCalls.compareAndSet(agents, key, value.getBytes(UTF_8), flags, index)
            .paramIfGiven("message", message);
    boolean isWritten;
    try {
      isWritten = withRetries(() -> send(request, index != 0)).isTrue();
    } catch (ConsulException e) {
      if (e.mayHaveApplied()) {
        throw unknown(e);
      } else if (unsettled == null) {
        throw e;
      }
      // The last error alone would claim that nothing was changed.
      unsettled.addSuppressed(e);
      throw unknown(unsettled);
    }
    if (!isWritten && unsettled != null) {
      throw unknown(unsettled);
    }
    return isWritten;
  }

  private Response send(Request write, boolean isRepeatable) {
    try {
      return write.send();
    } catch (ClientError error) {
      ConsulException failure = ConsulException.of(error);
      if (failure.mayHaveApplied() && !isRepeatable) {
        throw failure;
      } else if (failure.mayHaveApplied() && unsettled == null) {
        unsettled = failure;
      }
      throw error;
    }
  }

  private ConsulException unknown(ConsulException failure) {
    return failure.explained("the update of " + key + " may or may not have been applied");
  }

  /// Repeats a request after a transient [ClientError], but not after a [ConsulException].
  private Answer withRetries(Supplier<Response> request) {
    try {
      return new Answer(Retries.during(agents, timeLeft(), request));
    } catch (ClientError e) {
      throw ConsulException.of(e);
    }
  }

  private void pauseAfterConflict(int conflicts) {
    Duration pause =
        Retries.jittered(agents.clock(), Retries.doubling(FIRST_PAUSE, conflicts, MAX_PAUSE));
    if (pause.compareTo(timeLeft()) > 0) {
      String problem =
          String.format(
              Locale.ROOT,
              "the update of %s timed out after %s, because others changed the key first; try"
                  + " again, or use a lock: attempts=%d",
              key,
              Durations.format(agents.timeout()),
              conflicts);
      throw new ConsulException(Kind.TIMEOUT, problem, null).withoutEffect();
    }
    try {
      agents.clock().pause(pause);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the update of " + key, e).withoutEffect();
    }
  }

  private Duration timeLeft() {
    return Durations.rest(agents.timeout(), startNanos);
  }
}
