package org.consulkv.rollout;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.QueryCursor;

/// Shows a [Turn] the instances of its service whenever they change.
public final class TurnWatch {
  /// Bounds the time after which a lost cluster is noticed.
  private static final Duration WAIT = Duration.ofSeconds(10);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /// Each instance that loads a change wakes all that wait, and each of those reads the whole list.
  /// A pause that grows with the list bounds the load on the leader.
  private static final Duration PAUSE_PER_INSTANCE = Duration.ofMillis(2);

  private static final int MAX_PAUSES = 1000;

  /// Publishes the claim of an instance, at once or soon.
  public interface Claims {
    void publish(String claim) throws InterruptedException;
  }

  private TurnWatch() {}

  /// Blocks until the turn starts or is ruled out, and retries all errors. Only a virtual thread
  /// can be interrupted during a request.
  ///
  /// @param reasons gets the reason for waiting whenever it changes
  /// @param claims gets [Turn#claim] after each list
  /// @param names returns those with which the instances publish their versions at present
  public static Turn.Verdict await(
      Turn turn,
      Transport client,
      String service,
      Supplier<VersionNames> names,
      Consumer<String> reasons,
      Claims claims)
      throws InterruptedException {
    String said = "";
    ClientClock clock = client.clock();
    var cursor = new QueryCursor();
    Duration wait = WAIT;
    while (true) {
      String reason;
      Duration pause;
      try {
        InstanceList list =
            InstanceList.next(client, service, cursor, wait).withDigests(names.get());
        pause = PAUSE_PER_INSTANCE.multipliedBy(Math.min(list.instances().size(), MAX_PAUSES));
        Turn.Decision decision = decide(turn, list, clock.nanos());
        claims.publish(turn.claim());
        switch (decision) {
          case Turn.Claim _ -> reason = said;
          case Turn.Verdict verdict -> {
            return verdict;
          }
          case Turn.Wait waiting -> {
            reason = waiting.reason();
            wait = Durations.min(Objects.requireNonNullElse(waiting.remaining(), WAIT), WAIT);
          }
        }
      } catch (ClientError e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        turn.loseSight();
        cursor.reset();
        pause = Retries.pauseAfter(clock, RETRY, e);
        reason = "the instances of the service cannot be read: " + e.text();
      }
      if (!reason.equals(said)) {
        said = reason;
        reasons.accept(reason);
      }
      clock.pause(pause);
    }
  }

  /// With a part of the list, each instance could take itself for the canary.
  private static Turn.Decision decide(Turn turn, InstanceList list, long nowNanos) {
    if (list.isFiltered()) {
      turn.loseSight();
      return new Turn.Wait(
          "the token may not read all instances of the service. Give it node:read", null);
    }
    return turn.observe(list.instances(), nowNanos);
  }
}
