package org.consulkv.protocol.presence;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.retry.Retries;

/// Keeps a TTL check alive with heartbeats and a [Presence], by a [HeartbeatSchedule].
///
/// The presence request comes before the heartbeat. In the other order, a process that dies between
/// the two would stay passing until its TTL.
///
/// Threading: one thread calls [#open] and [#run]; any thread may stop or close it.
public final class Heartbeats implements AutoCloseable {
  /// The first retries are quick, because a load balancer may send them to another agent.
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);

  private static final Duration LAST_RETRY = Duration.ofSeconds(1);

  private final ClientClock clock;
  private final BooleanSupplier heartbeat;
  private final Supplier<Optional<Request>> request;
  private final Consumer<String> messages;
  private final Presence presence;
  private final Retries.Backoff beatRetries;
  private final Retries.Backoff openRetries;
  private HeartbeatSchedule schedule;
  private boolean failing;
  private volatile CompletableFuture<Boolean> woken = new CompletableFuture<>();
  private volatile boolean stopped;

  /// @param heartbeat sends one with a timeout, or throws a [ClientError]; false if it has
  ///   registered the check instead
  /// @param request creates that of a heartbeat, without a timeout; empty while there is no check
  /// @param messages gets the first of a row of failures, and the end of the row
  public Heartbeats(
      ClientClock clock,
      BooleanSupplier heartbeat,
      Supplier<Optional<Request>> request,
      Duration interval,
      Consumer<String> messages) {
    this.clock = clock;
    this.heartbeat = heartbeat;
    this.request = request;
    this.messages = messages;
    presence = new Presence(clock, () -> woken.complete(true));
    beatRetries = new Retries.Backoff(clock, FIRST_RETRY, LAST_RETRY);
    openRetries = new Retries.Backoff(clock, FIRST_RETRY, LAST_RETRY);
    schedule = new HeartbeatSchedule(interval, clock.nanos(), clock.nanos());
  }

  /// Opens a presence request if one is needed, and returns whether it did. A caller that sends the
  /// first heartbeat itself calls this before.
  public boolean open() {
    return request.get().filter(it -> presence.maintain("", true, it)).isPresent();
  }

  /// Runs until it is stopped or the thread is interrupted.
  ///
  /// @param firstPause the time until the first heartbeat
  public void run(Duration firstPause) {
    schedule = schedule.beatAfter(firstPause, clock.nanos());
    try {
      while (!stopped) {
        woken = new CompletableFuture<>();
        long stepNanos = clock.nanos();
        step(stepNanos);
        clock.await(woken, schedule.pause(stepNanos, clock.nanos()));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void step(long nowNanos) {
    Optional<ClientError> lost = presenceFailure();
    boolean opens = lost.isEmpty() && schedule.mayOpen(nowNanos);
    boolean opened = opens && open();
    if (opened) {
      lost = presenceFailure();
    }
    if (opens && lost.isEmpty() && !opened) {
      openRetries.reset();
    }
    if (stopped || !(opened || lost.isPresent() || schedule.isBeatDue(nowNanos))) {
      return;
    }
    try {
      if (heartbeat.getAsBoolean()) {
        beatRetries.reset();
        schedule = schedule.beatAfter(schedule.interval(), clock.nanos());
        lost.ifPresentOrElse(this::failed, this::succeeded);
      } else {
        // A new check is critical, and has no presence.
        retry(new ClientError("the check was unknown"));
        openRetries.reset();
        schedule = schedule.openAfter(Duration.ZERO, clock.nanos());
      }
    } catch (ClientError e) {
      retry(e);
      failed(e);
    }
  }

  /// Also delays the next presence request.
  private Optional<ClientError> presenceFailure() {
    try {
      presence.requireStable();
      return Optional.empty();
    } catch (ClientError e) {
      schedule = schedule.openAfter(openRetries.next(e), clock.nanos());
      return Optional.of(e);
    }
  }

  private void retry(ClientError error) {
    presence.forgetLackOfSupport();
    schedule = schedule.beatAfter(beatRetries.next(error), clock.nanos());
  }

  private void failed(ClientError error) {
    if (!failing && !stopped) {
      messages.accept("Heartbeat failed, will retry: " + error.text());
    }
    failing = true;
  }

  private void succeeded() {
    if (failing && schedule.mayOpen(clock.nanos())) {
      messages.accept("Heartbeats reach the agent again");
      failing = false;
    }
  }

  /// Ends the heartbeats, and leaves the presence open. No presence request undoes a status that
  /// the caller reports next, unless its agent hangs.
  public void stop() {
    stopped = true;
    presence.stop();
  }

  /// Also closes the presence, which makes the check critical if it still exists.
  @Override
  public void close() {
    stopped = true;
    presence.close();
  }
}
