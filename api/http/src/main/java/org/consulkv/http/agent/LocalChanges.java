package org.consulkv.http.agent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.operation.GivenUpSubjects;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;

/// Answers requests that change this agent's services and checks. The response waits for the
/// catalog, so that the client finds its change there. It reports success even if the servers
/// cannot be reached, because the agent keeps the change and writes it later.
///
/// Threading: thread-safe.
public final class LocalChanges {
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  /// Remembers about a thousand removals.
  private final GivenUpSubjects givenUp = new GivenUpSubjects(320 << 10);

  private final Agent agent;
  private final Executor mayBlock;

  /// @param mayBlock runs blocking work
  public LocalChanges(Agent agent, Executor mayBlock) {
    this.agent = agent;
    this.mayBlock = mayBlock;
  }

  /// Checks the permissions at once, and again together with the change, because they depend on the
  /// services and checks that the change replaces.
  ///
  /// @param change may block
  void apply(ApiRequest request, Supplier<Permission> needed, Runnable change) {
    Caller caller = request.caller();
    Runnable authorization = () -> caller.require(needed.get());
    authorization.run();
    refuseIfOvertaken(request);
    apply(request, () -> agent.registrations().authorized(authorization, change));
  }

  /// @param change may block
  void apply(ApiRequest request, Runnable change) {
    request.follow(
        CompletableFuture.runAsync(change, mayBlock),
        _ -> request.follow(synced(), _ -> request.ok()));
  }

  /// Refuses a write that would undo a later one through this agent, and remembers what it gives
  /// up. Each process counts as a writer of its own, because it cannot give up another's instance.
  void refuseIfOvertaken(ApiRequest request) {
    String writer = request.caller().accessor() + "/" + RegistrantHeader.idOf(request) + "/";
    long ageNanos = request.passes().age().toNanos();
    long nowNanos = agent.clock().nanos();
    givenUp.admit(writer, request.passes().subjects(), nowNanos - ageNanos, nowNanos);
  }

  /// Completes when the changes so far are in the catalog, or after two seconds.
  CompletableFuture<Void> synced() {
    return agent.router().timers().completeOnTimeout(agent.synced(), null, MAX_WAIT);
  }
}
