package org.consulkv.protocol.presence;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// The open requests by which an agent notices that this process has died. Each [PresenceRequest]
/// has a thread, so one that hangs stops no heartbeats.
///
/// Consul takes the request for an ordinary heartbeat. It is not asked again until the agent may
/// have been replaced.
///
/// Threading: guarded by its own lock, which is never held during a wait.
public final class Presence {
  /// Limits the wait for a response. A request that ends sooner has failed.
  private static final Duration SETTLE = Duration.ofSeconds(1);

  private final ClientClock clock;
  private final Runnable wake;
  private final List<Call> calls = new CopyOnWriteArrayList<>();
  private volatile boolean unsupported;
  private boolean stopped;
  private @Nullable Call newest;
  private @Nullable ClientError failure;

  /// @param wake called when a request ends, and when one is accepted late
  public Presence(ClientClock clock, Runnable wake) {
    this.clock = clock;
    this.wake = wake;
  }

  /// Opens a request if necessary, and closes the superseded ones. It waits briefly for the answer,
  /// so that a later heartbeat does not overtake the status of this request.
  ///
  /// @param agentless whether the requests to all agents count together
  /// @param heartbeat the request of a heartbeat, without a timeout
  /// @return whether it has opened one
  public boolean maintain(String agent, boolean agentless, Request heartbeat) {
    Call opened = open(agent, agentless, heartbeat);
    if (opened != null) {
      opened.awaitAnswer();
    }
    List<Call> open = List.copyOf(calls);
    open.stream()
        .filter(it -> it.isSuperseded(open, agentless, clock.nanos()))
        .forEach(Call::cancel);
    return opened != null;
  }

  private synchronized @Nullable Call open(String agent, boolean agentless, Request heartbeat) {
    if (stopped
        || unsupported
        || !PresenceRequest.needsAnother(List.copyOf(calls), agent, agentless, clock.nanos())) {
      return null;
    }
    failure = null;
    newest = new Call(agent, heartbeat.param("presence", "").presence());
    calls.add(newest);
    return newest;
  }

  /// Throws once if the newest request was refused, or has ended right after its start.
  public synchronized void requireStable() {
    ClientError error = failure;
    failure = null;
    if (error != null) {
      throw error;
    }
  }

  /// Whether the newest request has ended without being accepted, even as an ordinary heartbeat.
  public synchronized boolean wasRejected() {
    return newest != null && newest.answered.isDone() && newest.response == null;
  }

  public void forgetLackOfSupport() {
    unsupported = false;
  }

  /// Opens no more requests. Waits briefly for one that is being opened, because that is a
  /// heartbeat too, and would undo a status that the caller reports next.
  void stop() {
    stopOpening();
    calls.forEach(Call::awaitAnswer);
  }

  private synchronized void stopOpening() {
    stopped = true;
  }

  /// Closes the requests to all agents but this one.
  public void closeExcept(String agent) {
    calls.stream().filter(call -> !call.agent.equals(agent)).forEach(Call::cancel);
  }

  /// Closes all requests for good, which makes the check critical if it still exists.
  public void close() {
    stopOpening();
    calls.forEach(Call::cancel);
  }

  /// Returns false if the request had ended before.
  private synchronized boolean ended(Call call, @Nullable ClientError error) {
    boolean wasOpen = calls.remove(call);
    if (wasOpen && call.equals(newest)) {
      failure = error;
    }
    return wasOpen;
  }

  private final class Call extends PresenceRequest {
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();
    private final Thread thread;
    private volatile @Nullable Response response;
    private volatile boolean cancelled;
    private volatile boolean late;

    Call(String agent, Request request) {
      super(agent, clock.nanos());
      thread = clock.start("presence", () -> run(request));
    }

    private void run(Request request) {
      ClientError error = null;
      try (Response head = request.sendOk()) {
        response = head;
        unsupported = !head.header("Content-Type").contains("ndjson");
        if (!unsupported && !cancelled) {
          error = follow(head);
        }
      } catch (ClientError e) {
        error = e;
      } catch (IllegalStateException e) {
        if (!cancelled) { // otherwise the transport was closed after this request
          throw e;
        }
      } finally {
        // If the transport has no connection for it, the next heartbeat tries again.
        boolean wasSent = error == null || error.status() >= ClientError.NO_RESPONSE;
        boolean wasOpen = ended(this, wasSent ? error : null);
        answered.complete(true);
        if (wasOpen && wasSent && !unsupported) {
          wake.run();
        }
      }
    }

    /// Returns an error if the stream ends right after its start.
    private @Nullable ClientError follow(Response stream) {
      heard(clock.nanos());
      answered.complete(true);
      if (late) {
        wake.run(); // the agent has just applied a status that may be old
      }
      String reason = "status 200";
      try {
        byte[] line = new byte[256];
        while (stream.body().read(line) >= 0) {
          heard(clock.nanos());
        }
      } catch (IOException e) {
        reason = Response.readError(e).text();
      }
      return clock.since(sentNanos).compareTo(SETTLE) < 0
          ? new ClientError(
              "the presence request ended at once: " + reason, ClientError.NO_RESPONSE)
          : null;
    }

    void awaitAnswer() {
      try {
        late = !clock.await(answered, SETTLE.minus(clock.since(sentNanos)));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    void cancel() {
      ended(this, null);
      cancelled = true;
      Response open = response;
      if (open == null) {
        thread.interrupt();
      } else {
        open.close();
      }
    }
  }
}
