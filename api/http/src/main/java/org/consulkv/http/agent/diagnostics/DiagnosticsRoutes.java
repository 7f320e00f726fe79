package org.consulkv.http.agent.diagnostics;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// `GET /v1/agent/debug/threads` and `/v1/agent/debug/recording`. They take the place of Consul's
/// `/debug/pprof`, and have its rule: `operator:read`, or `enable_debug` without access control.
///
/// Threading: thread-safe. One dump and one recording are taken at a time.
public final class DiagnosticsRoutes {
  private static final int MAX_SECONDS = 300;

  private final BooleanSupplier enableDebug;
  private final Executor mayBlock;
  private final Semaphore dumping = new Semaphore(1);
  private final Semaphore recording = new Semaphore(1);

  public DiagnosticsRoutes(BooleanSupplier enableDebug, Executor mayBlock) {
    this.enableDebug = enableDebug;
    this.mayBlock = mayBlock;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/debug/threads")
        .with(Route.Trait.LONG_RUNNING)
        .on("GET", RouteGuard.OPERATOR_READ, this::threads)
        .describe("dumpThreads", "Take a thread dump of the agent", ApiType.TEXT);
    routes
        .at("/v1/agent/debug/recording")
        .on("GET", RouteGuard.OPERATOR_READ, this::record)
        .describe("recordFlight", "Take a flight recording of the agent's JVM", ApiType.BYTES)
        .takes(Parameter.SECONDS);
  }

  private void threads(ApiRequest request) {
    requireEnabled(request);
    respond(request, dumping, Response.PLAIN_TEXT, JvmDiagnostics::threads);
  }

  private void record(ApiRequest request) {
    requireEnabled(request);
    String text =
        request
            .query()
            .value(Parameter.SECONDS)
            .orElseThrow(() -> ApiRequest.badRequest("Missing seconds"));
    int seconds = text.matches("[0-9]{1,3}") ? Integer.parseInt(text) : 0;
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw ApiRequest.badRequest("seconds must be a number from 1 to " + MAX_SECONDS);
    }
    var end = new CompletableFuture<Boolean>();
    request.exchange().setPending(new EarlyEnd(end));
    Runnable started =
        () -> {
          var _ = end.completeOnTimeout(true, seconds, TimeUnit.SECONDS);
        };
    respond(
        request,
        recording,
        "application/octet-stream",
        () -> JvmDiagnostics.recording(started, end));
  }

  private void requireEnabled(ApiRequest request) {
    if (!enableDebug.getAsBoolean() && !request.api().access().isEnabled()) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          ErrorKind.DISABLED,
          "Without ACLs, diagnostics need enable_debug = true");
    }
  }

  private interface Source {
    byte[] take() throws IOException;
  }

  private void respond(ApiRequest request, Semaphore turn, String contentType, Source source) {
    if (!turn.tryAcquire()) {
      throw new ApiException(ErrorKind.CONFLICT, "Another request of this kind is in progress");
    }
    request.follow(
        CompletableFuture.supplyAsync(() -> take(source), mayBlock)
            .whenComplete((_, _) -> turn.release()),
        body ->
            request.send(request.reply(200).header(Response.CONTENT_TYPE, contentType).body(body)));
  }

  private static byte[] take(Source source) {
    try {
      return source.take();
    } catch (IOException | IllegalStateException e) { // the latter without a Flight Recorder
      throw new ApiException(ErrorKind.REFUSED, "Cannot collect diagnostics: " + e);
    }
  }

  /// Ends a recording when its client disconnects or the agent stops.
  private record EarlyEnd(CompletableFuture<Boolean> end) implements PendingResponse {
    @Override
    public void onClientDisconnected() {
      end.complete(true);
    }

    @Override
    public void answerNow() {
      end.complete(true);
    }
  }
}
