package org.consulkv.protocol.presence;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.RequestFailure;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// The open requests by which an agent notices that this process has died. It drives
/// [PresenceRequests], with a thread for each request, so one that hangs stops no heartbeats.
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
  private final PresenceRequests<Call> requests = new PresenceRequests<>();
  private volatile boolean unsupported;
  private volatile boolean stopped;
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
  /// @param heartbeat creates the request of a heartbeat, without a timeout
  /// @return whether it has opened one
  public boolean maintain(String agent, boolean agentless, Supplier<Request> heartbeat) {
    Call opened = open(agent, agentless, heartbeat.get());
    if (opened != null) {
      opened.awaitAnswer();
    }
    superseded(agentless).forEach(Call::cancel);
    return opened != null;
  }

  private synchronized @Nullable Call open(String agent, boolean agentless, Request heartbeat) {
    if (stopped || unsupported || !requests.needsAnother(agent, agentless, clock.nanos())) {
      return null;
    }
    failure = null;
    newest = new Call(agent, heartbeat.param("presence", "").presence());
    requests.sent(newest, agent, clock.nanos());
    return newest;
  }

  private synchronized List<Call> superseded(boolean agentless) {
    return requests.superseded(agentless, clock.nanos());
  }

  /// Throws once if the newest request was refused, or has ended right after its start.
  public synchronized void requireStable() {
    ClientError error = failure;
    failure = null;
    if (error != null) {
      throw error;
    }
  }

  public void forgetLackOfSupport() {
    unsupported = false;
  }

  /// Opens no more requests. Waits briefly for one that is being opened, because that is a
  /// heartbeat too, and would undo a status that the caller reports next.
  void stop() {
    Call last;
    synchronized (this) {
      stopped = true;
      last = newest;
    }
    if (last != null) {
      last.awaitAnswer();
    }
  }

  /// Closes the requests to all agents but this one.
  public void closeExcept(String agent) {
    all().stream().filter(call -> !call.agent.equals(agent)).forEach(Call::cancel);
  }

  /// Closes all requests for good, which makes the check critical if it still exists.
  public void close() {
    stopped = true;
    all().forEach(Call::cancel);
  }

  private synchronized List<Call> all() {
    return requests.all();
  }

  private synchronized void heard(Call call) {
    requests.heard(call, clock.nanos());
  }

  /// Returns false if the request had ended before.
  private synchronized boolean ended(Call call, @Nullable ClientError error) {
    boolean wasOpen = requests.ended(call);
    if (wasOpen && call.equals(newest)) {
      failure = error;
    }
    return wasOpen;
  }

  private final class Call {
    private final String agent;
    private final long sentNanos = clock.nanos();
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();
    private final Thread thread;
    private volatile @Nullable Response response;
    private volatile boolean cancelled;
    private volatile boolean late;

    Call(String agent, Request request) {
      this.agent = agent;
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
        boolean wasSent = error == null || error.status() >= RequestFailure.NO_RESPONSE;
        boolean wasOpen = ended(this, wasSent ? error : null);
        answered.complete(true);
        if (wasOpen && wasSent && !unsupported) {
          wake.run();
        }
      }
    }

    /// Returns an error if the stream ends right after its start.
    private @Nullable ClientError follow(Response stream) {
      heard(this);
      answered.complete(true);
      if (late) {
        wake.run(); // the agent has just applied a status that may be old
      }
      String reason = "status 200";
      try {
        byte[] line = new byte[256];
        while (stream.body().read(line) >= 0) {
          heard(this);
        }
      } catch (IOException e) {
        reason = Response.readError(e).text();
      }
      return clock.since(sentNanos).compareTo(SETTLE) < 0
          ? new ClientError(
              "the presence request ended at once: " + reason, RequestFailure.NO_RESPONSE)
          : null;
    }

    void awaitAnswer() {
      try {
        late = !clock.await(answered, SETTLE.minus(clock.since(sentNanos)));
      } catch (InterruptedException e) {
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
