package org.consulkv.simulator.workload;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.ports.Invariant;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.machine.World;

/// A program that uses the HTTP API. Like real ones, it times out, and then tries another agent.
///
/// Threading: confined to the simulation's thread. The methods that wait block a coroutine.
public final class Caller {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  /// Longer than all faults and the convergence after them.
  private static final Duration MAX_INSISTENCE = Duration.ofMinutes(10);

  private final SimulatedCluster cluster;
  private final SimulatedProcess process;
  private final String token;
  private final Duration timeout;
  private Node agent;

  /// @param token empty for none
  public Caller(SimulatedCluster cluster, SimulatedProcess process, String token) {
    this.cluster = cluster;
    this.process = process;
    this.token = token;
    timeout = Duration.ofSeconds(random().pick(List.of(1, 3, 15, 15)));
    agent = random().pick(random().chance(0.5) ? cluster.clients() : cluster.nodes());
  }

  public String name() {
    return process.name();
  }

  /// Empty for none.
  public String token() {
    return token;
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  public SimulatedProcess process() {
    return process;
  }

  public World world() {
    return process.world();
  }

  public SimulationRandom random() {
    return process.random();
  }

  /// The agent that gets the next request.
  public Node agent() {
    return agent;
  }

  /// Blocks in virtual time.
  public void sleep(Duration time) {
    process.sleep(time);
  }

  /// Sends a request once, with this caller's timeout. After a failure of its agent, the caller may
  /// move to another one.
  public Reply send(Request request) {
    Reply reply = send(agent, request, timeout);
    if (isFailure(reply) && random().chance(0.5)) {
      agent = random().pick(cluster.nodes());
    }
    return reply;
  }

  /// Sends a request once, to this agent.
  public Reply send(Node to, Request request, Duration within) {
    try (HttpCall call = open(to, request)) {
      return call.await(within);
    }
  }

  /// Repeats a request until an agent answers it with a status below 500. It may have its effect
  /// several times, also later.
  public Reply retry(Request request) {
    long deadlineNanos = world().nowNanos() + MAX_INSISTENCE.toNanos();
    Reply reply = send(request);
    while (isFailure(reply)) {
      Invariant.check(world().nowNanos() < deadlineNanos, "%s still fails: %s", request, reply);
      sleep(RETRY_PAUSE);
      reply = send(request);
    }
    return reply;
  }

  /// As [#retry], and fails the simulation unless the status is 200.
  public Reply require(Request request) {
    Reply reply = retry(request);
    Invariant.check(reply.isOk(), "%s was refused: %s", request, reply);
    return reply;
  }

  /// Sends a request without waiting, for streams and presence. The caller must close it.
  public HttpCall open(Node to, Request request) {
    return new HttpCall(process, to.host(), request, token);
  }

  /// Waits until a condition holds, and fails the simulation after the timeout.
  ///
  /// @param obstacle returns why the wait continues, or empty; it may block
  public void await(String goal, Duration within, Supplier<Optional<String>> obstacle) {
    long deadlineNanos = world().nowNanos() + within.toNanos();
    for (Optional<String> why = obstacle.get(); why.isPresent(); why = obstacle.get()) {
      Invariant.check(
          world().nowNanos() < deadlineNanos,
          "timed out after %d s waiting for %s: %s",
          within.toSeconds(),
          goal,
          why.get());
      sleep(RETRY_PAUSE);
    }
  }

  private static boolean isFailure(Reply reply) {
    return reply.status() < 200 || reply.status() >= 500 || reply.status() == 429;
  }
}
