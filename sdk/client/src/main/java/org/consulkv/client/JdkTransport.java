package org.consulkv.client;

import java.io.ByteArrayInputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.http.Transport;

/// The transport of the Java client, on `java.net.http`. Its errors have a [ConsulException] as
/// their cause, which [ConsulException#of] returns at the edge of the public API.
record JdkTransport(Agents agents, Duration timeout) implements Transport {
  JdkTransport(Agents agents) {
    this(agents, agents.timeout());
  }

  private record Origin(String address) implements Response.Source {}

  JdkTransport requiring(String feature) {
    return new JdkTransport(agents.requiring(feature), timeout);
  }

  JdkTransport vital() {
    return new JdkTransport(agents.vital(), timeout);
  }

  JdkTransport heartbeats() {
    return new JdkTransport(agents.vital(Connections.Lane.HEARTBEAT), timeout);
  }

  JdkTransport watching() {
    return new JdkTransport(agents.watching(), timeout);
  }

  JdkTransport firstAgent() {
    return new JdkTransport(agents.firstAgent(), timeout);
  }

  JdkTransport independent() {
    return new JdkTransport(agents.independent(), timeout);
  }

  JdkTransport at(String address, Duration limit) {
    return new JdkTransport(agents.at(address, limit));
  }

  String address() {
    return agents.address();
  }

  boolean hasSeveralAgents() {
    return agents.hasSeveralAgents();
  }

  void leaveAgentOf(Response response) {
    agents.leave(((Origin) response.source()).address());
  }

  void onOneAgent(Duration limit, Consumer<JdkTransport> requests) {
    try {
      agents.onOneAgent(
          limit,
          agent -> {
            try {
              requests.accept(new JdkTransport(agent));
            } catch (ClientError e) {
              throw e.getCause() == null && e.kind() == FailureKind.EXCLUDED
                  ? new ConsulException(ConsulException.Kind.UNSUPPORTED, e.text(), null)
                  : ConsulException.of(e);
            }
          });
    } catch (ConsulException e) {
      throw e.toClientError();
    }
  }

  @Override
  public Response send(Request request) {
    try {
      if (request.isPresence()) {
        return sendPresence(request);
      }
      Agents.Response response = exchange(request);
      if (response.status() / 100 == 2) {
        response.requireOk(); // it may be the login page of a proxy
      }
      return new Response(
          request,
          new Origin(response.address()),
          response.status(),
          lines(response.raw().headers()),
          new ByteArrayInputStream(response.raw().body()));
    } catch (ConsulException e) {
      throw e.toClientError();
    }
  }

  private Agents.Response exchange(Request request) {
    Map<String, String> headers = new HashMap<>();
    request.headers().forEach((name, values) -> headers.put(name, values.get(0)));
    Agents through = headers.isEmpty() ? agents : agents.withHeaders(headers);
    String target = request.pathAndQuery(null);
    BlockingQuery query = request.blocking();
    if (query != null) {
      return through.await(
          target,
          query,
          query.longest().plus(timeout),
          Objects.requireNonNullElse(request.refusalWait(), timeout));
    }
    byte[] body = Objects.requireNonNullElse(request.body(), Agents.NO_BODY);
    return request.isRepeatable()
        ? through.sendRepeatable(request.method(), target, body, timeout)
        : through.send(request.method(), target, body, timeout);
  }

  /// Goes to the current agent only. The timeout limits the wait for the head of the response.
  private Response sendPresence(Request request) {
    Connections.Lease lease =
        agents
            .holdForPresence()
            .orElseThrow(() -> new ClientError("no connection is free for presence"));
    return stream(request, agents.address(), lease, timeout);
  }

  /// Returns a response with a [ResponseBody]. It closes the lease, as does a failure.
  Response stream(Request request, String address, Connections.Lease lease, Duration limit) {
    ResponseBody body = new ResponseBody(lease);
    try {
      byte[] sent = Objects.requireNonNullElse(request.body(), Agents.NO_BODY);
      HttpRequest.Builder builder =
          agents
              .request(address, request.pathAndQuery())
              .method(request.method(), BodyPublishers.ofByteArray(sent));
      request.headers().forEach((name, values) -> builder.header(name, values.get(0)));
      var head = agents.exchange(lease, builder.build(), BodyHandlers.ofPublisher(), limit);
      head.body().subscribe(body);
      if (head.statusCode() != 200) {
        body.setReadTimeout(Collections.min(List.of(limit, agents.timeout())));
      }
      Response response =
          new Response(request, body, head.statusCode(), lines(head.headers()), body);
      if (head.statusCode() != 200 && head.statusCode() != 404) {
        throw new ConsulException(
            head.statusCode(),
            Agents.describe(head.request()),
            errorText(response),
            head.headers());
      }
      return response;
    } catch (RuntimeException e) {
      if (e instanceof ConsulException failure) {
        lease.failed(failure);
      }
      body.close();
      throw e;
    }
  }

  private static String errorText(Response response) {
    response.detach();
    return response.text();
  }

  static List<String> lines(HttpHeaders headers) {
    List<String> lines = new ArrayList<>();
    headers.map().forEach((name, values) -> values.forEach(it -> lines.add(name + ": " + it)));
    return lines;
  }

  @Override
  public ClientError unexpected(Response response, ClientError error) {
    String call = response.request().method() + " " + response.request().path().split("\\?", -1)[0];
    return error.causedBy(new ConsulException(call, error));
  }

  @Override
  public ClientClock clock() {
    return agents.clock();
  }

  @Override
  public RetryBudget retryBudget() {
    return agents.retryBudget();
  }

  @Override
  public String token() {
    return agents.credentials().token();
  }

  @Override
  public JdkTransport withTimeout(Duration limit) {
    return new JdkTransport(agents, limit);
  }
}
