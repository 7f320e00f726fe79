package org.consulkv.protocol.agents;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.protocol.agents.Connections.Lane;
import org.consulkv.protocol.agents.Connections.Lease;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// A stream of changes. If [Connections] has none that it may keep, it is open only for a turn: its
/// reader takes what it has missed, closes it, and opens another after [#scheduleTurn].
///
/// Threading: one reader; any thread may close it.
public final class OpenStream implements AutoCloseable {
  private final Response response;
  private final Lease lease;
  private final Failover.Attempt attempt;
  private final boolean isTurn;

  private OpenStream(Response response, Lease lease, Failover.Attempt attempt, boolean isTurn) {
    this.response = response;
    this.lease = lease;
    this.attempt = attempt;
    this.isTurn = isTurn;
  }

  static OpenStream open(
      Agent agent,
      Failover.Attempt attempt,
      Lane lane,
      Request request,
      Consumer<Response> accept) {
    Duration wait = Durations.min(Connections.TURN, attempt.share().dividedBy(2));
    Optional<Lease> held = agent.connections.hold(agent.probe(request), wait, false);
    Lease lease = held.orElseGet(() -> agent.connections.borrow(lane, attempt.share()));
    Response response = agent.stream(lease, request, attempt.share());
    try {
      accept.accept(response);
    } catch (RuntimeException e) {
      response.close();
      throw e;
    }
    held.ifPresent(Lease::allowRevocation);
    return new OpenStream(response, lease, attempt, held.isEmpty());
  }

  public Response response() {
    return response;
  }

  public boolean isTurn() {
    return isTurn;
  }

  /// Schedules the next turn, and returns the time until then.
  public Duration scheduleTurn() {
    return lease.scheduleStreamTurn();
  }

  /// Whether a presence request has taken the connection, which is no failure of the agent.
  public boolean isRevoked() {
    return lease.isRevoked();
  }

  /// Directs later calls to the next agent if this one has caused the error.
  public void failed(ClientError error) {
    lease.failed(error);
    attempt.failed(error);
  }

  @Override
  public void close() {
    response.close();
  }
}
