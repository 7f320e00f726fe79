package org.consulkv.supervisor;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.retry.RetryDelay;
import org.jspecify.annotations.Nullable;

/// Keeps a TTL check alive with heartbeats and a presence request, so that it becomes critical as
/// soon as this process dies.
///
/// Heartbeats have a thread of their own, so a presence request that hangs cannot stop them. After
/// a failure, the old request stays open until a new one is established: the agent may only be
/// paused, and would take its end for the death of this process. HashiCorp Consul ends the request
/// at once, which leaves the heartbeats.
///
/// Threading: one thread calls [#run]; any thread may close it.
public final class Presence implements AutoCloseable {
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);
  private static final Duration LAST_RETRY = Duration.ofSeconds(1);

  /// Three of the agent's intervals between lines.
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private final Runnable heartbeat;
  private final Supplier<Request> request;
  private final Duration interval;
  private final Output output;
  private final AtomicReference<@Nullable Response> open = new AtomicReference<>();
  private final Lock opening = new ReentrantLock();
  private volatile boolean stopped;
  private boolean failing; // guarded by this object's lock

  /// The pause after the last attempt to open the request; zero if it has succeeded.
  private volatile Duration retry = Duration.ZERO;

  /// The same for heartbeats; confined to their thread.
  private Duration beatRetry = Duration.ZERO;

  /// @param heartbeat sends one heartbeat with a timeout, or throws a [ClientError]
  /// @param request creates the request of a heartbeat, without a timeout
  public Presence(Runnable heartbeat, Supplier<Request> request, Duration interval, Output output) {
    this.heartbeat = heartbeat;
    this.request = request;
    this.interval = interval;
    this.output = output;
  }

  /// Runs until it is closed or the thread is interrupted. Reports the first of a row of failures.
  public void run() {
    Thread.ofPlatform().name("heartbeats").daemon().start(() -> repeat(interval, this::beat));
    repeat(Duration.ZERO, this::attempt);
  }

  /// @param step returns the pause before the next one
  private void repeat(Duration firstPause, Supplier<Duration> step) {
    try {
      RetryDelay.REAL.pause(firstPause);
      while (!stopped) {
        RetryDelay.REAL.pause(step.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration beat() {
    try {
      heartbeat.run();
      beatRetry = Duration.ZERO;
      if (retry.isZero()) {
        succeeded();
      }
      return interval;
    } catch (ClientError e) {
      failed(e);
      beatRetry = longer(beatRetry);
      return pauseAfter(e, beatRetry);
    }
  }

  /// No `Retry-After` delays a heartbeat beyond its usual interval.
  private Duration pauseAfter(ClientError error, Duration planned) {
    return Collections.min(List.of(RetryDelay.jittered(planned, error.retryAfter()), interval));
  }

  /// The first retries are quick, because a load balancer may send them to another agent.
  private static Duration longer(Duration pause) {
    return Collections.min(List.of(pause.multipliedBy(2).plus(FIRST_RETRY), LAST_RETRY));
  }

  private synchronized void failed(ClientError error) {
    if (!failing && !stopped) {
      output.error("Heartbeat failed, will retry: " + error.text());
    }
    failing = true;
  }

  private synchronized void succeeded() {
    if (failing) {
      output.error("Heartbeats reach the agent again");
    }
    failing = false;
  }

  /// Returns the pause before the next attempt.
  private Duration attempt() {
    try {
      heartbeat.run();
      Response response = open();
      retry = Duration.ZERO;
      succeeded();
      if (!response.header("Content-Type").contains("ndjson")) {
        return interval;
      }
      follow(response);
      return FIRST_RETRY;
    } catch (ClientError e) {
      failed(e);
      retry = longer(retry);
      return RetryDelay.jittered(retry, e.retryAfter());
    }
  }

  private Response open() {
    opening.lock();
    try {
      if (stopped) {
        throw new ClientError("the heartbeats have ended");
      }
      Response response = request.get().param("presence", "").sendOk();
      replace(response);
      return response;
    } finally {
      opening.unlock();
    }
  }

  private void follow(Response response) {
    try {
      response.setReadTimeout(SILENCE);
      response.body().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw Response.readError(e);
    }
  }

  private void replace(@Nullable Response newer) {
    Response older = open.getAndSet(newer);
    if (older != null) {
      older.close();
    }
    if (stopped && newer != null) {
      replace(null);
    }
  }

  /// Ends the heartbeats, and leaves the request open. Waits briefly for a request that is being
  /// opened, because that is a heartbeat too, and would undo a status that the caller reports next.
  public void stop() throws InterruptedException {
    stopped = true;
    if (opening.tryLock(LAST_RETRY.toMillis(), TimeUnit.MILLISECONDS)) {
      opening.unlock();
    }
  }

  /// Closes the request, which makes the check critical if it still exists.
  @Override
  public void close() {
    stopped = true;
    replace(null);
  }
}
