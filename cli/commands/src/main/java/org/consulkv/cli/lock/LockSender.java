package org.consulkv.cli.lock;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.retry.Retries;

/// Repeats each request briefly if its agent fails, because a load balancer may have chosen one
/// that is restarting.
///
/// Threading: thread-safe.
final class LockSender implements LockRequests.Sender {
  private static final Duration RETRIES = Duration.ofSeconds(1);

  private volatile Supplier<Duration> refusalWait = () -> Duration.ZERO;

  /// Sets how long each further request waits while a rate limit refuses it.
  void waitOutRefusals(Supplier<Duration> limit) {
    refusalWait = limit;
  }

  @Override
  public Response send(Request request, int... statuses) {
    request.repeatable(); // as all requests of a lock are, so they may share a connection
    if (request.refusalWait() == null && !request.path().startsWith("/v1/session/destroy/")) {
      request.waitingAtMost(refusalWait.get());
    }
    if (request.blocking() != null) {
      try {
        return request.sendExpecting(statuses);
      } catch (ClientError e) {
        if (!e.isTransient()) {
          throw e;
        }
        request.blocking(null); // the time may be used up
      }
    }
    return Retries.during(request.transport(), RETRIES, () -> request.sendExpecting(statuses));
  }
}
