package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ties TTL checks to open requests. A heartbeat with `?presence` stays open, and when its client
/// closes it, this agent reports the check as critical. The kernel closes the sockets of a process
/// that dies, so that takes about 50 ms instead of a TTL.
///
/// Each request has two steps: its heartbeat, and its end. The steps of all requests for one check
/// run one after another. For a key or an agentless instance they are calls to the leader, which
/// can take seconds during an election. Without that order, the report of a closed request could
/// overtake the heartbeat with which the client has reconnected, and leave a living instance
/// critical.
///
/// A request that its client has closed before its heartbeat has no effect. It may have waited in
/// this agent for a long time.
///
/// The end of a request is reported only if all of this holds:
///
/// - its heartbeat succeeded, so its caller had the permission;
/// - the client ended it. If this agent stops, sheds load or enforces a timeout, it has learned
///   nothing about the client;
/// - no other request for the check is present. So a client can replace its connection, and a new
///   process can take over from an old one;
/// - none is opened before [ProxyRestarts] releases the report, which is then a third step. If that
///   has waited for the client to return, an ordinary heartbeat in that time cancels it too.
///
/// A request belongs to one [Registration] of its check. When that is removed or replaced, the
/// request ends with status 404. Until then it neither fails its successor nor keeps it passing.
///
/// Threading: thread-safe; guarded by its own lock, which is not held during steps.
public final class Presences {
  private static final Logger LOG = LoggerFactory.getLogger("agent.http");
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

  private final ProxyRestarts restarts;
  private final Map<OrderedKey, Subject> subjects = new HashMap<>();

  public Presences(ProxyRestarts restarts) {
    this.restarts = restarts;
  }

  /// The requests for one check.
  private static final class Subject {
    /// Those whose last step has not finished. Guarded by the lock.
    private final Set<Presence> requests = new LinkedHashSet<>();

    /// Completes with the latest step, and never fails. Guarded by the lock.
    private CompletableFuture<?> lastStep = DONE;

    /// The requests between their two steps, by [Registration#id]. Only steps use it.
    private final Map<String, Present> present = new HashMap<>();

    /// The requests whose loss is not reported yet, likewise.
    private final Map<String, Presence> lost = new HashMap<>();

    /// The time of the last call of [#renewed]; null before the first.
    private volatile @Nullable Long renewedNanos;
  }

  /// @param latest the [Registration#request] of the last one that was opened
  private record Present(int count, String latest) {}

  /// The check that a heartbeat has reached, as opposed to a later one with the same name.
  public interface Registration {
    /// Distinguishes it from its successors, unless [#checkRemoved] is called before they get
    /// requests.
    default String id() {
      return "";
    }

    /// Identifies the request at the leader, if that keeps the check.
    default String request() {
      return "";
    }

    /// The address of its instance; empty if there is none, or if it is unknown.
    String address();

    /// Reports it as critical with [PresenceOutput#LOST], if it still exists and the request's
    /// token still permits that. Runs on the event loop of the request.
    ///
    /// @param latestRequest the last [#request] for it that this agent has opened. All have ended
    /// @param age a heartbeat within this time cancels the loss, unless [#renewed] reports those
    CompletableFuture<?> reportLoss(String latestRequest, Duration age);

    /// Watches for its removal, unless [#checkRemoved] reports that. Returns the action that stops
    /// watching.
    ///
    /// @param removed may be called on any thread
    default Runnable watch(Runnable removed) {
      return () -> {};
    }
  }

  /// Whether a heartbeat asks for presence.
  ///
  /// @throws ApiException if the parameter is malformed
  public static boolean isRequestedBy(ApiRequest request) {
    return request.query().isOn(Parameter.PRESENCE);
  }

  /// Runs a heartbeat, and keeps its request open. The caller must have been authorized, because
  /// its step delays those of other requests.
  ///
  /// @param check identifies the check; its text is logged
  /// @param heartbeat runs on the event loop of the request, and is not kept afterwards
  /// @throws ApiException if another agent has forwarded the request, its `wait` is malformed, or
  ///   its client is short of connections
  public void open(
      ApiRequest request, Object check, Supplier<CompletableFuture<Registration>> heartbeat) {
    if (request.origin().isPresent()) {
      throw ApiRequest.badRequest("?presence cannot be forwarded to another agent");
    }
    if (request.exchange().isShortOfConnections()) {
      // Otherwise these requests could take the connections that their own heartbeats need.
      throw new ApiException(
          ErrorKind.TOO_MANY_REQUESTS,
          "?presence is refused, because this address uses most of its connections: send ordinary"
              + " heartbeats, or raise limits.http_max_conns_per_client");
    }
    Duration wait = EventStream.heartbeatInterval(request, DEFAULT_WAIT);
    Presence presence;
    synchronized (this) {
      Subject subject = subjects.computeIfAbsent(new OrderedKey(check), _ -> new Subject());
      presence = new Presence(request, wait, check, subject);
      subject.requests.add(presence);
    }
    request.responder().markChanged(); // it can end with an error after its heartbeat
    request.exchange().setPending(presence);
    presence.begin(heartbeat);
  }

  /// Completes on the event loop, and fails if the client has closed the request by then.
  static CompletableFuture<Void> requireClient(ApiRequest request) {
    return request
        .passes()
        .detectAbandonment()
        .thenAccept(arrival -> {
          if (arrival.isAbandoned()) {
            throw ApiRequest.badRequest("?presence needs a connection that stays open");
          }
        });
  }

  /// Ends the requests for a check that was removed or replaced. Their clients can then register it
  /// again, or open a request for its successor.
  public void checkRemoved(Object check) {
    List<Presence> open;
    synchronized (this) {
      Subject subject = subjects.get(new OrderedKey(check));
      open = subject == null ? List.of() : List.copyOf(subject.requests);
    }
    open.forEach(Presence::removed);
  }

  /// Records an ordinary heartbeat for a check that this agent runs.
  public synchronized void renewed(Object check) {
    Subject subject = subjects.get(new OrderedKey(check));
    if (subject != null) {
      subject.renewedNanos = restarts.nanos();
    }
  }

  /// Warns that the loss of a presence will not be reported.
  public static void warnOfUnreportedLoss(Object check, Throwable cause) {
    LOG.atWarn()
        .addKeyValue("check", check)
        .addKeyValue("error", cause.getMessage())
        .log("failed to report the loss of presence; the TTL of the check applies");
  }

  /// One open request.
  ///
  /// Threading: confined to its event loop.
  private final class Presence implements PendingResponse {
    private final ApiRequest request;
    private final EventLoop loop;
    private final EventFormat format;
    private final Duration wait;
    private final Object check;
    private final Subject subject;
    private @Nullable PacedResponse output;
    private @Nullable Future<?> lines;
    private Runnable stopWatching = () -> {};

    /// Null until the heartbeat has succeeded.
    private @Nullable Registration registration;

    private boolean ended;
    private final String peer;
    private final long openedNanos = restarts.nanos();

    /// Null unless it was lost. Only steps use it.
    private Timers.@Nullable Scheduled report;

    private volatile boolean isRemoved;

    Presence(ApiRequest request, Duration wait, Object check, Subject subject) {
      this.request = request;
      this.wait = wait;
      this.check = check;
      this.subject = subject;
      InetAddress balancer = request.exchange().balancer();
      peer = balancer == null ? request.clientIp() : AddressFormat.ip(balancer);
      loop = request.exchange().loop();
      format = EventStream.format(request).orElse(EventFormat.NDJSON);
    }

    /// A request that has ended while it waited for its turn is skipped, so that a client that
    /// keeps retrying during an outage builds no queue.
    void begin(Supplier<CompletableFuture<Registration>> heartbeat) {
      step(
          () ->
              ended
                  ? DONE
                  : requireClient(request)
                      .thenCompose(_ -> heartbeat.get())
                      .thenAcceptAsync(this::established, loop),
          this::end);
    }

    private void established(Registration reached) {
      registration = reached;
      Presence earlier = subject.lost.remove(reached.id());
      if (earlier != null) {
        Objects.requireNonNull(earlier.report).cancel();
        earlier.forget();
      }
      subject.present.merge(
          reached.id(),
          new Present(1, reached.request()),
          (old, one) -> new Present(old.count() + 1, one.latest()));
      if (!ended) {
        stopWatching = reached.watch(this::removed);
        output = EventStream.begin(request, format);
        sendLine();
        long nanos = wait.toNanos();
        lines =
            loop.scheduleWithFixedDelay(
                () -> request.passes().authorizeAgain(this::sendLine, this::end),
                nanos,
                nanos,
                TimeUnit.NANOSECONDS);
      }
    }

    /// The lines keep proxies from closing an idle connection, and let the client notice an agent
    /// that has vanished. A client that does not read them gets no more, and stays present.
    private void sendLine() {
      if (!ended && output != null && output.isWritable()) {
        output.write(format.heartbeat(""));
      }
    }

    /// May be called on any thread.
    void removed() {
      isRemoved = true;
      loop.execute(() ->
          end(new ApiException(ErrorKind.NOT_FOUND, "the check was deregistered or replaced")));
    }

    /// Ends the request from this side, which leaves the status as it is.
    void end(Throwable reason) {
      if (!finish(false)) {
        return;
      }
      if (output == null) {
        request.sendError(reason);
      } else {
        ApiException error = ApiErrors.asApi(reason);
        output.write(
            format.error(
                ApiErrors.status(error.kind()),
                error.reportedKind(),
                String.valueOf(error.getMessage())));
        output.end();
      }
    }

    @Override
    public void answerNow() {
      end(new ApiException(ErrorKind.OVERLOADED, "this agent is stopping"));
    }

    @Override
    public void onClientDisconnected() {
      finish(true);
    }

    @Override
    public void onClosedByAgent() {
      finish(false);
    }

    /// @return false if the request has ended before
    private boolean finish(boolean byClient) {
      if (ended) {
        return false;
      }
      ended = true;
      stopWatching.run();
      if (lines != null) {
        lines.cancel(false);
      }
      step(() -> leave(byClient), this::abandon);
      return true;
    }

    private CompletableFuture<?> leave(boolean byClient) {
      Registration left = registration;
      if (left == null) {
        forget();
        return DONE;
      }
      Present all = Objects.requireNonNull(subject.present.remove(left.id()));
      if (all.count() > 1) {
        subject.present.put(left.id(), new Present(all.count() - 1, all.latest()));
      }
      if (all.count() > 1 || !byClient) {
        forget();
        return DONE;
      }
      Consumer<Duration> due = age -> step(() -> report(left, all.latest(), age), this::abandon);
      report = restarts.add(new ProxyRestarts.Loss(peer, left.address(), openedNanos, due));
      subject.lost.put(left.id(), this);
      return DONE;
    }

    private CompletableFuture<?> report(Registration left, String latest, Duration age) {
      boolean isStillLost = subject.lost.remove(left.id(), this);
      Long renewedNanos = subject.renewedNanos;
      boolean isRenewed = renewedNanos != null && restarts.nanos() - renewedNanos < age.toNanos();
      return (isStillLost && !isRenewed && !isRemoved ? left.reportLoss(latest, age) : DONE)
          .thenRun(this::forget);
    }

    private void abandon(Throwable failure) {
      warnOfUnreportedLoss(check, failure);
      forget();
    }

    private void forget() {
      synchronized (Presences.this) {
        subject.requests.remove(this);
        if (subject.requests.isEmpty()) {
          subjects.remove(new OrderedKey(check), subject);
        }
      }
    }

    /// Runs work on the event loop after all earlier steps for the check.
    private void step(Supplier<CompletableFuture<?>> work, Consumer<Throwable> failed) {
      synchronized (Presences.this) {
        subject.lastStep =
            subject
                .lastStep
                .thenComposeAsync(_ -> work.get().thenAccept(_ -> {}), loop)
                .exceptionallyAsync(
                    failure -> {
                      AsyncErrors.reporting(() -> failed.accept(AsyncErrors.cause(failure))).run();
                      return null;
                    },
                    loop);
      }
    }
  }
}
