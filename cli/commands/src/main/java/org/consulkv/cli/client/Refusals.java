package org.consulkv.cli.client;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.RetryAfter;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.retry.Retries.Alternative;
import org.consulkv.protocol.retry.Retries.Next;

/// Waits out the refusals of a command's requests as [Retries.Call] decides, and prints a note.
///
/// Threading: thread-safe.
final class Refusals {
  /// The requests that keep something alive or give it up.
  private static final String VITAL =
      "/v1/(session/(renew|destroy)|kv-(renew|heartbeat)|agent/check/(pass|warn|fail|update)"
          + "|agent/service/deregister)/.*|/v1/kv/.*[?&]release=.*";

  private final RetryBudget budget;
  private final ClientClock clock;
  private final OutputStream notices;
  private volatile boolean noted;

  /// @param notices receives one line, before the first wait
  Refusals(OutputStream notices, ClientClock clock) {
    this.notices = notices;
    this.clock = clock;
    budget = new RetryBudget(clock::nanos, 5, 0.25);
  }

  /// Sends a request until it is not refused, and returns its last response.
  ///
  /// @param limit for how long to wait
  Response send(Request request, Supplier<Response> attempt, Duration limit)
      throws InterruptedException {
    var retries = Retries.Call.waitingAtMost(clock, budget, limit);
    while (true) {
      Response response = attempt.get();
      if (RetryAfter.of(request.path(), response.status(), response::header).isZero()) {
        retries.succeeded();
        return response;
      } else if (request.pathAndQuery().matches(VITAL)) {
        retries.markVital();
      }
      var refusal = ClientError.ofResponse(request.path(), response.status(), response::header, "");
      if (retries.await(refusal, true, () -> Alternative.NONE, () -> note(response))
          == Next.GIVE_UP) {
        return response;
      }
    }
  }

  private void note(Response refusal) {
    refusal.detach();
    if (!noted) {
      noted = true;
      boolean isLimit =
          refusal.status() == 429 || refusal.header(FailureKind.HEADER).equals("too-many-requests");
      new PrintStream(notices, true, StandardCharsets.UTF_8)
          .println(
              (isLimit ? "Note: a rate limit refuses requests" : "Note: the servers are overloaded")
                  + " (status "
                  + refusal.status()
                  + "); waiting and trying again");
    }
  }
}
