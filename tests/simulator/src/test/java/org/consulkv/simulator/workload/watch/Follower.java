package org.consulkv.simulator.workload.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.watch.WatchLoop;
import org.consulkv.simulator.client.SimulatedClock;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A client that repeats one request in a [WatchLoop]: a read, a blocking query or a stream. After
/// a failure, it may move to another agent. Its subclass interprets and judges the responses.
///
/// No waiter may sleep through a change. So while a request is open, the client must not stay
/// [behind][#isBehind] a state that [LeaderContact] says its agent knows. At the end of the
/// simulation it must reach the latest state, whichever errors it has got before.
///
/// Threading: confined to the simulation's thread. [#follow] blocks a coroutine.
abstract class Follower {
  private static final Duration INSPECTION = Duration.ofMillis(500);
  private static final Duration MAX_CATCH_UP = Duration.ofMinutes(1);

  /// Longer than an agent holds a request or retries a poll.
  private static final Duration GRACE = Duration.ofSeconds(25);

  final Caller caller;
  final CommittedStates states;
  final Duration wait;

  private final LeaderContact contact;
  private final BooleanSupplier isStopping;
  private Node agent;
  private @Nullable HttpCall call;
  private Optional<AgentProcess> askedProcess = Optional.empty();
  private long openedNanos;
  private long lastBusyNanos;
  private boolean hasEnded;

  /// The parts that the followers of one workload share.
  ///
  /// @param isStopping as [Callers#isStopping]
  record Context(CommittedStates states, LeaderContact contact, BooleanSupplier isStopping) {
    Context(Callers callers, Caller operator) {
      this(
          new CommittedStates(operator.cluster()),
          new LeaderContact(operator),
          callers::isStopping);
    }
  }

  Follower(Caller caller, Context context) {
    this.caller = caller;
    states = context.states();
    contact = context.contact();
    isStopping = context.isStopping();
    SimulatedCluster cluster = caller.cluster();
    agent = random().pick(random().chance(0.5) ? cluster.clients() : cluster.nodes());
    wait = Duration.ofSeconds(random().pick(List.of(1, 4, 20, 300, 300)));
  }

  /// Sends one request and handles its response. Returns false if that has failed.
  abstract boolean exchange();

  /// Whether the client lacks a change up to this state.
  abstract boolean isBehind(long state);

  /// Repeats the request for this time, or until the end of the simulation.
  final void follow(Duration time) {
    lastBusyNanos = now();
    long endNanos = now() + time.toNanos();
    inspect(endNanos);
    try {
      new WatchLoop(new SimulatedClock(caller.process()), (_, _, _) -> anyPause())
          .run(() -> !hasEnded && attempt());
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts a follower", e);
    }
  }

  private boolean attempt() {
    boolean hasSucceeded = exchange();
    if (random().chance(hasSucceeded ? 0.02 : 0.4)) {
      agent = random().pick(caller.cluster().nodes());
    }
    if (!hasSucceeded) {
      throw new ClientError("the exchange has failed");
    }
    if (random().chance(0.1)) {
      caller.sleep(anyPause());
    }
    return true;
  }

  private Duration anyPause() {
    return random().between(Duration.ofMillis(50), Duration.ofSeconds(2));
  }

  /// Whether the open request must have brought this state.
  ///
  /// @param openedState the latest one when that request was sent
  boolean isOverdue(long state, long openedState) {
    return isBehind(state);
  }

  private void inspect(long endNanos) {
    OptionalLong horizon = contact.horizonNanos(agent);
    if (call != null && agent.process().isPresent() && answeringProcess().isEmpty()) {
      call.close(); // as the keep-alive of TCP does when a host is back after a power failure
    } else if (call != null && horizon.isPresent() && openedNanos <= horizon.getAsLong()) {
      long due = states.latestAt(horizon.getAsLong());
      check(
          !isOverdue(due, states.latestAt(openedNanos)),
          "still waits, although state " + due + " is overdue");
      if (contact.isImpaired()) {
        caller.world().reached(WatchSituation.WAIT_JUDGED_DURING_A_FAULT);
      }
    }
    if (isStopping.getAsBoolean()) {
      hasEnded = !isBehind(states.latest());
      check(now() - lastBusyNanos < MAX_CATCH_UP.toNanos(), "does not reach the latest state");
    } else {
      hasEnded = now() >= endNanos;
      lastBusyNanos = now();
    }
    if (!hasEnded) {
      caller.process().after(INSPECTION, () -> inspect(endNanos));
    } else if (call != null) {
      call.close();
    }
  }

  /// The earliest state from which the agent may answer now.
  final long dueState() {
    return states.latestAt(contact.horizonNanos(agent).orElse(0));
  }

  final Node agent() {
    return agent;
  }

  /// The run of the agent that has got the last request; empty if that is not certain.
  final Optional<AgentProcess> answeringProcess() {
    return askedProcess.equals(agent.process()) ? askedProcess : Optional.empty();
  }

  /// Sends a request with a `wait`, and returns its response.
  ///
  /// @param target ends with `?` or `&`
  final Reply poll(String target, UnaryOperator<Request> headers) {
    try (HttpCall open = open(target, headers)) {
      return open.await(wait.plus(wait.dividedBy(16)).plus(GRACE));
    } finally {
      call = null;
    }
  }

  /// Opens a stream, and passes its events to the handler until it ends. Sometimes the client
  /// disconnects, also within a group of events. Returns the head of the response.
  ///
  /// @param lastId empty unless it resumes
  final Reply stream(
      String target, UnaryOperator<Request> headers, String lastId, Consumer<JsonNode> handler) {
    UnaryOperator<Request> accept =
        request -> headers.apply(request).withHeader("Accept", "application/x-ndjson");
    try (HttpCall open =
        open(
            target,
            request ->
                accept.apply(
                    lastId.isEmpty() ? request : request.withHeader("Last-Event-ID", lastId)))) {
      Reply head = open.await(GRACE);
      if (head.isOk()) {
        readEvents(open, handler);
      }
      return head;
    } finally {
      call = null;
    }
  }

  /// Lets a protocol of our own clients send one request, and returns what that returns.
  final Reply through(UnaryOperator<Request> headers, Protocol protocol) {
    try {
      return protocol.run(
          new SimulatedTransport(caller, request -> open(headers.apply(request)), GRACE));
    } catch (ClientError e) {
      return Reply.none(e.status() > 0 ? e.status() : Reply.LOST, e.text());
    } catch (IOException | InterruptedException e) {
      return Reply.none(Reply.LOST, e.toString());
    } finally {
      call = null;
    }
  }

  interface Protocol {
    Reply run(Transport transport) throws IOException, InterruptedException;
  }

  private void readEvents(HttpCall open, Consumer<JsonNode> handler) {
    Duration silence = wait.multipliedBy(3);
    var unread = new StringBuilder();
    for (Optional<String> part = open.read(silence); part.isPresent(); part = open.read(silence)) {
      unread.append(part.get());
      for (int end = unread.indexOf("\n"); end >= 0; end = unread.indexOf("\n")) {
        handler.accept(Reply.json(unread.substring(0, end)));
        unread.delete(0, end + 1);
        if (random().chance(0.02)) {
          return;
        }
      }
    }
  }

  private HttpCall open(String target, UnaryOperator<Request> headers) {
    return open(headers.apply(Request.get(target + "wait=" + wait.toSeconds() + "s")));
  }

  private HttpCall open(Request request) {
    openedNanos = now();
    askedProcess = agent.process();
    call = caller.open(agent, request);
    if (hasEnded) {
      call.close();
    }
    return call;
  }

  /// Whether the client should try again later, perhaps at another agent.
  static boolean isTemporary(int status) {
    return status < 200 || status >= 500 || status == 429;
  }

  final void check(boolean holds, String violation) {
    if (!holds) {
      caller.world().check(false, "%s at %s %s: %s", caller.name(), agent, violation, this);
    }
  }

  final SimulationRandom random() {
    return caller.random();
  }

  private long now() {
    return caller.world().nowNanos();
  }
}
