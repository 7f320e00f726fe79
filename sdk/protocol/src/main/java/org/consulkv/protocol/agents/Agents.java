package org.consulkv.protocol.agents;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consulkv.protocol.agents.Connections.Lane;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.http.Transport;

/// Sends requests to one of several agents, on the caller's thread. [Failover] chooses the agent,
/// and [Connections] the connection. Its variants, such as [#firstAgent], share the connections and
/// are closed with it.
///
/// [#send] returns responses with a status below 500 that are no refusals, and throws for all
/// others. A request that is not [repeatable][Request#isRepeatable] reaches at most one agent.
///
/// Threading: thread-safe.
public final class Agents implements Transport, AutoCloseable {
  private final Shared shared;
  private final Failover failover;

  /// The extension of consul-kv that the requests need; empty for none.
  private final String extension;

  private final Duration timeout;
  private final Lane lane;

  /// @param agents by their URLs
  private record Shared(AgentSettings settings, Map<String, Agent> agents, ClosingClock clock) {}

  /// The client was closed before or during a call.
  public static final class ClosedException extends IllegalStateException {
    public ClosedException() {
      super("the client is closed");
    }
  }

  public static Agents of(AgentSettings settings) {
    var clock = new ClosingClock();
    Map<String, Agent> agents = new HashMap<>();
    settings.routes().keySet().forEach(url -> agents.put(url, new Agent(url, settings, clock)));
    var budget = new RetryBudget(clock::nanos, 10, 2);
    var failover = new Failover(List.copyOf(settings.routes().keySet()), clock, budget);
    return new Agents(
        new Shared(settings, agents, clock), failover, "", settings.timeout(), Lane.CALL);
  }

  private Agents(Shared shared, Failover failover, String extension, Duration timeout, Lane lane) {
    this.shared = shared;
    this.failover = failover;
    this.extension = extension;
    this.timeout = timeout;
    this.lane = lane;
  }

  public Duration timeout() {
    return timeout;
  }

  @Override
  public ClientClock clock() {
    return shared.clock();
  }

  @Override
  public RetryBudget retryBudget() {
    return failover.retryBudget();
  }

  @Override
  public String token() {
    return shared.settings().token().get();
  }

  /// The URL of the agent that gets the next request.
  public String address() {
    return failover.current();
  }

  /// Directs later calls to another agent than the one that sent this response.
  public void leaveAgentOf(Response response) {
    if (response.source() instanceof Agent agent) {
      failover.leave(agent.url);
    }
  }

  public boolean hasSeveralAgents() {
    return failover.addresses().size() > 1;
  }

  @Override
  public Agents withTimeout(Duration limit) {
    return new Agents(shared, failover, extension, limit, lane);
  }

  /// Returns a variant that sends requests only to agents of consul-kv.
  public Agents requiring(String feature) {
    return new Agents(shared, failover, feature, timeout, lane);
  }

  /// Returns a variant for renewals and releases, whose retries need no budget. They wait for no
  /// other requests.
  public Agents vital() {
    return new Agents(shared, failover.vital(), extension, timeout, Lane.VITAL);
  }

  /// Like [#vital], for the requests of registrations.
  public Agents heartbeats() {
    return new Agents(shared, failover.vital(), extension, timeout, Lane.HEARTBEAT);
  }

  /// Returns a variant for the background reads of watches, which delay no other requests.
  public Agents watching() {
    return new Agents(shared, failover, extension, timeout, Lane.WATCH);
  }

  /// Returns a variant without failover, for requests that would mean something else to another
  /// agent.
  public Agents firstAgent() {
    return at(failover.addresses().getFirst(), timeout);
  }

  /// Returns a variant for one agent, with another timeout.
  public Agents at(String address, Duration limit) {
    return new Agents(shared, failover.among(List.of(address)), extension, limit, lane);
  }

  /// Returns a variant that changes its agent only if its own requests fail.
  public Agents independent() {
    return new Agents(shared, failover.among(failover.addresses()), extension, timeout, lane);
  }

  /// Runs requests that must reach the same agent, and starts again with the next agent if it
  /// fails.
  public void onOneAgent(Duration limit, Consumer<Agents> requests) {
    failover.call(
        limit,
        limit,
        attempt -> {
          requests.accept(at(attempt.address(), attempt.share()));
          return true;
        });
  }

  @Override
  public Response send(Request request) {
    BlockingQuery query = request.blocking();
    if (request.isPresence()) {
      return agent(address()).openPresence(request, timeout);
    } else if (query == null) {
      return call(
          timeout,
          timeout,
          (agent, attempt) ->
              agent.send(
                  request, lane, request.isRepeatable() ? attempt.share() : attempt.beginWrite()));
    }
    // If the agent of a blocking query fails, the next one answers without waiting.
    return call(
        query.longest().plus(timeout),
        Objects.requireNonNullElse(request.refusalWait(), timeout),
        (agent, attempt) ->
            attempt.isFirst()
                ? agent.await(request, query, lane, attempt.shareAfter(query.longest()))
                : agent.send(request, lane, attempt.share()));
  }

  /// Opens a stream of changes. The timeout limits the wait for the head of the response.
  ///
  /// @param accept throws a [ClientError] if the agent lacks this stream
  public OpenStream openStream(Request request, Consumer<Response> accept) {
    return call(
        timeout,
        timeout,
        (agent, attempt) -> OpenStream.open(agent, attempt, lane, request, accept));
  }

  private <T> T call(
      Duration limit, Duration refusalLimit, BiFunction<Agent, Failover.Attempt, T> action) {
    return failover.call(
        limit,
        refusalLimit,
        attempt -> {
          Agent agent = agent(attempt.address());
          if (!extension.isEmpty()) {
            requireExtension(agent, attempt);
          }
          return action.apply(agent, attempt);
        });
  }

  /// Consul ignores parameters that it does not know, so this asks first. The answer is not cached,
  /// because a migration can put Consul at the same address.
  private void requireExtension(Agent agent, Failover.Attempt attempt) {
    Response probe = agent.send(get(Transport.PROBE), lane, attempt.share());
    if (probe.status() == 404 || probe.status() < 400) {
      throw ClientError.unsupported(extension);
    }
    probe.expect(405);
  }

  private Agent agent(String address) {
    return Objects.requireNonNull(shared.agents().get(address));
  }

  @Override
  public ClientError unexpected(Response response, ClientError error) {
    return error.ofCall(response.request().describe());
  }

  /// Ends all requests with a [ClosedException].
  @Override
  public void close() {
    shared.clock().close();
    shared.agents().values().forEach(agent -> agent.connections.close());
  }
}
