package org.consulkv.http.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.permission.ReadScope;
import org.consulkv.telemetry.log.LogStream;

/// `/v1/agent/monitor`: streams the agent's log until the client disconnects.
public record MonitorRoute(LogStream logs) {

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/monitor")
        .on("GET", RouteGuard.AGENT_READ, this::monitor)
        .describe("streamLog", "Stream the agent's log", ApiType.TEXT)
        .takes(Parameter.LOGLEVEL, Parameter.LOGJSON);
  }

  private void monitor(ApiRequest request) {
    String requested = request.query().first(Parameter.LOGLEVEL);
    LogLevel level =
        LogLevel.parse(requested.isEmpty() ? "INFO" : requested)
            .orElseThrow(
                () -> ApiRequest.badRequest("Bad request: Unknown log level: " + requested));
    boolean json = request.query().has(Parameter.LOGJSON);
    ResponseStream answer = request.exchange().stream(request.reply(200));
    var lines = new Lines(answer, new AtomicReference<>(ReadScope.of(request.caller())));
    LogStream.Subscription subscription = logs.subscribe(level, json, lines);
    EndlessResponse.start(
        request,
        answer,
        () -> lines.permissions.set(ReadScope.of(request.caller())),
        subscription::close);
  }

  private record Lines(ResponseStream answer, AtomicReference<ReadScope> permissions)
      implements LogStream.Sink {
    @Override
    public boolean offer(String line) {
      return answer.offer(line.getBytes(UTF_8));
    }

    @Override
    public ReadScope reader() {
      return Objects.requireNonNull(permissions.get());
    }
  }
}
