package org.consulkv.routing.router;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.router.Router.Destination;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Forward;

/// Relays one request of a client whole, to the agent that the gateway has chosen, and the answer
/// back. A front end supplies the encoding of both.
///
/// - If no agent can answer, the request is held and retried where this is safe: always if it had
///   no effect, and only for reads if the answer was lost.
/// - A read is cancelled if its client disconnects. A write is not, because it may have been
///   executed.
/// - The leader's answer to a write is delayed by [ReadYourWrites].
///
/// Threading: as [Forward]. Answers and failures arrive on threads of the network and of timers.
public abstract class Relay implements Forward {
  protected final Router router;
  private final ReadYourWrites readYourWrites;
  private final Executor loop;
  private final long sinceNanos;

  /// One attempt to let another agent answer.
  ///
  /// @param sinceNanos the start of its `rpc_hold_timeout`
  /// @param isRead whether a healthy follower would answer the request itself
  /// @param holds false to try each possible receiver only once
  public record Hop(Destination to, long sinceNanos, boolean isRead, boolean holds) {
    public boolean isToLeader() {
      return to instanceof Destination.Leader;
    }
  }

  /// The answer of another agent.
  ///
  /// @param applied the index of the last log entry that the answering server had applied
  /// @param deliver sends the answer to the client
  public record DecodedAnswer(long applied, Runnable deliver) {}

  /// @param loop the executor of the request
  /// @param sinceNanos when the request arrived
  protected Relay(Router router, ReadYourWrites readYourWrites, Executor loop, long sinceNanos) {
    this.router = router;
    this.readYourWrites = readYourWrites;
    this.loop = loop;
    this.sinceNanos = sinceNanos;
  }

  /// Returns the call for the next agent, which must be repeatable exactly if it is a read.
  protected abstract RoutedCall encode(Hop hop);

  protected abstract DecodedAnswer decode(Hop hop, Bytes answer);

  /// Sends an error to the client.
  protected abstract void fail(Hop hop, Throwable failure);

  protected abstract void cancelOnDisconnect(CompletableFuture<?> answer);

  /// Returns the request to its sender if this server must not look for the leader: the sender does
  /// that itself, or this server is stopping.
  ///
  /// @return false if it has done nothing
  protected abstract boolean returnForRetry();

  /// The caller whose share the request uses while it is held.
  protected abstract CallerId caller();

  @Override
  public boolean knows(String datacenter) {
    return router.knows(datacenter);
  }

  @Override
  public void toServer() {
    relay(new Hop(router.anyServer(), sinceNanos, false, true), () -> {});
  }

  @Override
  public void toDatacenter(String datacenter) {
    relay(new Hop(new Destination.Datacenter(datacenter), sinceNanos, false, true), () -> {});
  }

  @Override
  public void toLeader(Runnable here) {
    if (!returnForRetry()) {
      relay(new Hop(new Destination.Leader(), sinceNanos, false, true), here);
    }
  }

  /// The time starts again, because the read may have been blocking on the previous leader for
  /// minutes.
  @Override
  public void readFromLeader(boolean waits, Runnable here) {
    if (!returnForRetry()) {
      relay(new Hop(new Destination.Leader(), router.nanos(), true, waits), here);
    }
  }

  @Override
  public boolean retry(Runnable here) {
    return returnForRetry() || hold(() -> toLeader(here));
  }

  /// As [Router#hold]; the step runs on the executor of the request.
  protected final boolean hold(Runnable step) {
    return router.hold(caller(), sinceNanos, () -> loop.execute(step));
  }

  /// @param here runs instead if this server has become the leader, or if a hop that does not hold
  ///   has found no receiver
  protected void relay(Hop hop, Runnable here) {
    attempt(
        hop,
        () -> {
          RoutedCall call = encode(hop);
          var answer = send(hop.to(), hop.holds() ? call : call.withoutWaiting());
          if (call.repeatable()) {
            cancelOnDisconnect(answer);
          }
          AsyncErrors.whenDone(
              answer,
              (found, failure) -> {
                if (failure == null && found.isPresent()) {
                  attempt(hop, () -> deliver(hop, call, decode(hop, found.get())));
                } else if (failure == null || (!hop.holds() && foundNoReceiver(failure))) {
                  loop.execute(here);
                } else if (!answer.isCancelled()) {
                  fail(hop, failure);
                }
              });
        });
  }

  /// As [Router#send]. A front end can delay the call.
  protected CompletableFuture<Optional<Bytes>> send(Destination to, RoutedCall call) {
    return router.send(to, call);
  }

  private void deliver(Hop hop, RoutedCall call, DecodedAnswer answer) {
    if (hop.isToLeader() && !hop.isRead() && !call.repeatable()) {
      AsyncErrors.whenDone(
          readYourWrites.reached(answer.applied()), (_, _) -> attempt(hop, answer.deliver()));
    } else {
      answer.deliver().run();
    }
  }

  /// Other outages are a lost answer to a write, and too many held requests.
  private static boolean foundNoReceiver(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof OutageException outage
        && (outage.kind() == ErrorKind.NO_LEADER || outage.kind() == ErrorKind.REFUSED);
  }

  private void attempt(Hop hop, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      fail(hop, e);
    }
  }
}
