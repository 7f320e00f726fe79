package org.consulkv.http.security.audit;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Records a request in the audit log. Every response passes through its exchange, so no endpoint
/// can bypass the log.
///
/// With enforced delivery, a request runs only after its start was synced. Withholding the response
/// instead would be too late: the change has happened by then.
///
/// Threading: as [Exchange]; the fields are thread-safe because any thread may send.
public final class AuditedExchange extends RecordedTrail implements Exchange {
  private final Exchange delegate;
  private final ApiRequest request;
  private final AuditLog log;
  private final Instant arrived;
  private final AtomicBoolean completed = new AtomicBoolean();

  /// Completes when the start was queued; null for a read that is recorded only if it is denied.
  private volatile @Nullable CompletableFuture<AuditEvent> started;

  private @Nullable CompletableFuture<Void> admitted;

  public AuditedExchange(Exchange delegate, ApiRequest request, AuditLog log) {
    this.delegate = delegate;
    this.request = request;
    this.log = log;
    arrived = log.now();
  }

  @Override
  public CompletableFuture<Void> start() {
    if (admitted == null) {
      admitted = admit();
    }
    return admitted;
  }

  private CompletableFuture<Void> admit() {
    CompletableFuture<Void> recorded = recordStart();
    return (request.isWrite() || log.includesReads()) && !AuditEvent.hasRoomFor(request.query())
        ? CompletableFuture.failedFuture(
            new ApiException(
                ErrorKind.BAD_REQUEST, "request refused: the query is too long for the audit log"))
        : recorded;
  }

  private CompletableFuture<Void> recordStart() {
    if (!request.isWrite() && !log.includesReads()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<AuditEvent> queued = new CompletableFuture<>();
    started = queued;
    CompletableFuture<Boolean> stored =
        event()
            .thenCompose(event -> {
              CompletableFuture<Boolean> appended = log.append(event.start(List.of()), false);
              queued.complete(event);
              return appended;
            });
    return log.isEnforced()
        ? stored.thenAccept(AuditedExchange::requireStored)
        : CompletableFuture.completedFuture(null);
  }

  static void requireStored(boolean stored) {
    if (!stored) {
      throw new ApiException(ErrorKind.STORAGE, "request refused: the audit log cannot be written");
    }
  }

  private CompletableFuture<AuditEvent> event() {
    ObjectNode details = AuditEvent.requestOf(request);
    // A token that is revoked during a blocking query can no longer be looked up.
    CompletableFuture<String> known =
        request.passes().isAuthenticated()
            ? CompletableFuture.completedFuture(request.caller().accessor())
            : request.api().access().accessorOf(request.effectiveToken());
    return known.thenApply(
        accessor -> new AuditEvent(log.nextId(), AuditEvent.HTTP, arrived, accessor, details));
  }

  private void complete(Response reply) {
    if (reply.status() == 403) {
      denied();
    }
    complete(reply.status(), denied ? "denied" : reply.status() < 400 ? "success" : "error");
  }

  private void complete(int status, String outcome) {
    CompletableFuture<AuditEvent> known = started;
    if ((known != null || denied) && completed.compareAndSet(false, true)) {
      var _ =
          (known == null ? event() : known)
              .thenCompose(
                  event -> log.append(event.complete(log.now(), status, outcome, resources), true));
    }
  }

  @Override
  public void send(Response reply) {
    complete(reply);
    delegate.send(reply);
  }

  @Override
  public ResponseStream stream(Response reply) {
    complete(reply);
    return delegate.stream(reply);
  }

  @Override
  public PacedResponse streamPaced(Response reply) {
    complete(reply);
    return delegate.streamPaced(reply);
  }

  @Override
  public void setPending(PendingResponse answer) {
    delegate.setPending(
        new PendingResponse() {
          @Override
          public boolean isForChange() {
            return answer.isForChange();
          }

          @Override
          public boolean needsBody() {
            return answer.needsBody();
          }

          @Override
          public boolean waitsByDesign() {
            return answer.waitsByDesign();
          }

          @Override
          public void onClientDisconnected() {
            complete(0, "cancelled");
            answer.onClientDisconnected();
          }

          @Override
          public void onClosedByAgent() {
            complete(0, "cancelled");
            answer.onClosedByAgent();
          }

          @Override
          public void answerNow() {
            answer.answerNow();
          }
        });
  }

  @Override
  public Duration age() {
    return delegate.age();
  }

  @Override
  public Duration timeLeft() {
    return delegate.timeLeft();
  }

  @Override
  public @Nullable WriteAttempt attempt() {
    return delegate.attempt();
  }

  @Override
  public boolean isForwarded() {
    return delegate.isForwarded();
  }

  @Override
  public void returnToSender(Throwable failure) {
    complete(0, "retried");
    delegate.returnToSender(failure);
  }

  @Override
  public boolean needsShortResponse() {
    return delegate.needsShortResponse();
  }

  @Override
  public void returnForStreaming() {
    complete(0, "retried");
    delegate.returnForStreaming();
  }

  @Override
  public RequestTrace trace() {
    return delegate.trace();
  }

  @Override
  public @Nullable InetAddress balancer() {
    return delegate.balancer();
  }

  @Override
  public @Nullable SocketAddress accepted() {
    return delegate.accepted();
  }

  @Override
  public SocketAddress client() {
    return delegate.client();
  }

  @Override
  public RpcPeer peer() {
    return delegate.peer();
  }

  @Override
  public boolean hasClientLeft() {
    return delegate.hasClientLeft();
  }

  @Override
  public void onClientLeft(Runnable action) {
    delegate.onClientLeft(action);
  }

  @Override
  public boolean isFirstOfConnection() {
    return delegate.isFirstOfConnection();
  }

  @Override
  public Duration sinceArrival() {
    return delegate.sinceArrival();
  }

  @Override
  public boolean isShortOfConnections() {
    return delegate.isShortOfConnections();
  }

  @Override
  public EventLoop loop() {
    return delegate.loop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return delegate.allocator();
  }

  @Override
  public byte[] body() {
    return delegate.body();
  }

  @Override
  public long bodyLength() {
    return delegate.bodyLength();
  }

  @Override
  public InputStream bodyStream() {
    return delegate.bodyStream();
  }

  @Override
  public boolean reserve(CallerId caller, long bytes) {
    return delegate.reserve(caller, bytes);
  }
}
