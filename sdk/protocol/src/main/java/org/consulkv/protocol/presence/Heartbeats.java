package org.consulkv.protocol.presence;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.retry.Retries;
import org.jspecify.annotations.Nullable;

/// Keeps a TTL check alive with heartbeats and a [Presence], by a [HeartbeatSchedule].
///
/// The presence request comes before the heartbeat. In the other order, a process that dies between
/// the two would stay passing until its TTL. A [Chooser] must use that order, because its heartbeat
/// chooses the agent.
///
/// Threading: one thread calls [#open] and [#run]; any thread may wake, stop or close it.
public final class Heartbeats implements AutoCloseable {
  /// The first retries are quick, because a load balancer may send them to another agent.
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);

  private static final Duration LAST_RETRY = Duration.ofSeconds(1);

  private static final Duration CHOOSERS_FIRST_RETRY = Duration.ofMillis(100);

  private final ClientClock clock;
  private final BooleanSupplier heartbeat;
  private final Supplier<Optional<Request>> request;
  private final Consumer<String> messages;
  private final Presence presence;
  private final Retries.Backoff beatRetries;
  private final Retries.Backoff openRetries;
  private final @Nullable Chooser chooser;
  private final AtomicBoolean asked = new AtomicBoolean();
  private HeartbeatSchedule schedule;
  private boolean failing;
  private volatile CompletableFuture<Boolean> woken = new CompletableFuture<>();
  private volatile boolean stopped;

  /// A sender whose heartbeat [opens][#open(String, boolean, Request)] the presence. So the end of
  /// a presence request causes a heartbeat, and the pause after its failure delays that.
  ///
  /// @param sentNanos the start of the last heartbeat, from which the interval counts
  /// @param onError gets each failure of any type that differs from the previous one
  public record Chooser(LongSupplier sentNanos, Consumer<Throwable> onError) {}

  /// @param heartbeat sends one with a timeout, or throws a [ClientError]; false if it has
  ///   registered the check instead
  /// @param request creates that of a heartbeat, without a timeout; empty while there is no check
  /// @param messages gets the first of a row of failures, and the end of the row
  /// @param chooser null if the presence comes first; otherwise `request` must be empty
  public Heartbeats(
      ClientClock clock,
      BooleanSupplier heartbeat,
      Supplier<Optional<Request>> request,
      Duration interval,
      Consumer<String> messages,
      @Nullable Chooser chooser) {
    this.chooser = chooser;
    this.clock = clock;
    this.heartbeat = heartbeat;
    this.request = request;
    this.messages = messages;
    presence = new Presence(clock, chooser == null ? () -> woken.complete(true) : this::wake);
    Duration firstRetry = chooser == null ? FIRST_RETRY : CHOOSERS_FIRST_RETRY;
    beatRetries = new Retries.Backoff(clock, firstRetry, LAST_RETRY);
    openRetries = new Retries.Backoff(clock, firstRetry, LAST_RETRY);
    schedule = new HeartbeatSchedule(interval, clock.nanos(), clock.nanos());
  }

  /// Opens a presence request if one is needed, and returns whether it did. A caller that sends the
  /// first heartbeat itself calls this before.
  public boolean open() {
    return request.get().filter(it -> open("", true, it)).isPresent();
  }

  /// As [Presence#maintain]. A request that has lasted until this call ends the back-off.
  public boolean open(String agent, boolean agentless, Request beat) {
    boolean opened = presence.maintain(agent, agentless, beat);
    if (!opened) {
      openRetries.reset();
    }
    return opened;
  }

  public Presence presence() {
    return presence;
  }

  /// Makes the next heartbeat due now.
  public void wake() {
    asked.set(true);
    woken.complete(true);
  }

  /// Runs until it is stopped or the thread is interrupted.
  ///
  /// @param firstPause the time until the first heartbeat
  public void run(Duration firstPause) {
    run(firstPause, () -> !stopped);
  }

  /// Runs while a condition holds, which it checks before and after each step.
  public void run(Duration firstPause, BooleanSupplier isRunning) {
    schedule = schedule.beatAfter(firstPause, clock.nanos());
    try {
      while (isRunning.getAsBoolean()) {
        woken = new CompletableFuture<>();
        long stepNanos = clock.nanos();
        step(stepNanos);
        if (isRunning.getAsBoolean()) {
          clock.await(woken, schedule.pause(stepNanos, clock.nanos()));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void step(long nowNanos) {
    boolean isAsked = asked.getAndSet(false);
    Optional<ClientError> lost = presenceFailure();
    boolean opened = lost.isEmpty() && schedule.mayOpen(nowNanos) && open();
    if (opened) {
      lost = presenceFailure();
    }
    if (chooser != null && lost.isPresent()) {
      schedule = schedule.beatAfter(Duration.ofNanos(schedule.openNanos() - nowNanos), nowNanos);
      failed(lost.get(), openRetries);
    } else if (!stopped
        && (isAsked || opened || lost.isPresent() || schedule.isBeatDue(nowNanos))) {
      beat(lost);
    }
  }

  private void beat(Optional<ClientError> lost) {
    try {
      if (heartbeat.getAsBoolean()) {
        beatRetries.reset();
        long fromNanos = chooser == null ? clock.nanos() : chooser.sentNanos().getAsLong();
        schedule = schedule.beatAfter(schedule.interval(), fromNanos);
        lost.ifPresentOrElse(error -> failed(error, openRetries), this::succeeded);
      } else {
        // A new check is critical, and has no presence.
        retry(new ClientError("the check was unknown"));
        openRetries.reset();
        schedule = schedule.openAfter(Duration.ZERO, clock.nanos());
      }
    } catch (Throwable e) {
      if (chooser == null && !(e instanceof ClientError)) {
        throw e;
      }
      retry(e);
      failed(e, beatRetries);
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

  private void retry(Throwable error) {
    presence.forgetLackOfSupport();
    schedule = schedule.beatAfter(beatRetries.next(error), clock.nanos());
  }

  private void failed(Throwable error, Retries.Backoff row) {
    if (chooser != null && row.record(error)) {
      chooser.onError().accept(error);
    } else if (!failing && !stopped) {
      messages.accept("Heartbeat failed, will retry: " + error.getMessage());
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
