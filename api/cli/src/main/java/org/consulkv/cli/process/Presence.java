package org.consulkv.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.base.text.GoDuration;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.watch.RetryDelay;
import org.jspecify.annotations.Nullable;

/// Keeps a TTL check alive with heartbeats and a presence request, so that it becomes critical as
/// soon as this process dies.
///
/// The agent sends a line at each interval, and each line is answered with a heartbeat. After a
/// failure, the old request stays open until a new one is established: the agent may only be
/// paused, and would take its end for the death of this process. HashiCorp Consul ends the request
/// at once, which leaves the heartbeats.
///
/// Threading: one thread calls [#run]; any thread may close it.
public final class Presence implements AutoCloseable {
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);
  private static final Duration LAST_RETRY = Duration.ofSeconds(1);

  private final Runnable heartbeat;
  private final Supplier<Request> request;
  private final Duration interval;
  private final Terminal terminal;
  private final AtomicReference<@Nullable Response> open = new AtomicReference<>();
  private volatile boolean stopped;
  private Duration retry = Duration.ZERO;

  /// @param heartbeat sends one heartbeat with a timeout, or throws a [ClientError]
  /// @param request creates the request of a heartbeat, without a timeout
  public Presence(
      Runnable heartbeat, Supplier<Request> request, Duration interval, Terminal terminal) {
    this.heartbeat = heartbeat;
    this.request = request;
    this.interval = interval;
    this.terminal = terminal;
  }

  /// Runs until it is closed or the thread is interrupted. Reports the first of a row of failures.
  public void run() {
    try {
      while (!stopped) {
        RetryDelay.REAL.pause(attempt());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the pause before the next attempt.
  private Duration attempt() {
    try {
      heartbeat.run();
      Response response =
          request.get().param("presence", "").param("wait", GoDuration.format(interval)).sendOk();
      replace(response);
      if (retry.isPositive()) {
        terminal.error("Heartbeats reach the agent again");
        retry = Duration.ZERO;
      }
      if (!response.header("Content-Type").contains("ndjson")) {
        return interval;
      }
      follow(response);
      return FIRST_RETRY;
    } catch (ClientError e) {
      if (retry.isZero() && !stopped) {
        terminal.error("Heartbeat failed, will retry: " + e.text());
      }
      retry = Collections.min(List.of(retry.multipliedBy(2).plus(FIRST_RETRY), LAST_RETRY));
      return retry;
    }
  }

  private void follow(Response response) {
    var lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    try {
      response.setReadTimeout(interval.multipliedBy(2).plusSeconds(1));
      boolean first = true;
      for (String line = lines.readLine();
          line != null && line.contains("\"heartbeat\"") && !stopped;
          line = lines.readLine()) {
        if (!first) {
          heartbeat.run();
        }
        first = false;
      }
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

  /// Ends the heartbeats, and leaves the request open.
  public void stop() {
    stopped = true;
  }

  /// Closes the request, which makes the check critical if it still exists.
  @Override
  public void close() {
    stop();
    replace(null);
  }
}
