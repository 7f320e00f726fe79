package org.consulkv.interop.takeover;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.interop.takeover.TakeoverCalls.REPORT;
import static org.consulkv.interop.takeover.TakeoverCalls.RETIRE;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig;
import org.consulkv.interop.takeover.TakeoverCalls.ServerState;
import org.consulkv.interop.takeover.TakeoverCalls.Settings;
import org.consulkv.interop.takeover.TakeoverCalls.TakeoverRequest;
import org.consulkv.membership.Member;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.diagnostics.ForeignMembers;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.codec.CallMethod;
import org.jspecify.annotations.Nullable;

/// Reports and changes the relation of all servers to the agents of Consul, for `consul migrate`.
///
/// Threading: immutable.
///
/// @param servers the verified servers of this datacenter
public record Takeover(
    ModeController modeController,
    ConsulAgentMonitor monitor,
    Agent agent,
    ClusterMembership cluster,
    ServerDirectory servers,
    Server server,
    RpcClient rpc) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int ALIVE = 1;

  /// The state of the datacenter.
  ///
  /// @param mode of the server that answers; `off` without `consul_clients.enabled`
  /// @param conflicts as [ModeController#conflicts]
  /// @param arrived the number of Consul's client agents that are alive and have got an answer
  /// @param awaited the names of the others that are alive
  /// @param ownClients the number of this program's client agents that are alive
  /// @param releases of Consul's agents that are alive
  /// @param unsupported as [ConsulAgentMonitor.Findings#unsupported]
  public record Status(
      String mode,
      List<Answer> servers,
      List<ConsulServer> consulServers,
      List<String> conflicts,
      int arrived,
      List<String> awaited,
      int ownClients,
      List<ConsulAgentMonitor.ReleaseGroup> releases,
      List<ConsulAgentMonitor.Unsupported> unsupported) {
    public static final Status OFF =
        new Status("off", List.of(), List.of(), List.of(), 0, List.of(), 0, List.of(), List.of());
  }

  /// The answer of a member of the Raft group, or of a server that may become one.
  ///
  /// @param state null if there is an error
  public record Answer(String node, @Nullable ServerState state, String error) {}

  /// Lets the other servers call this one.
  void addTo(RpcMethods methods) {
    on(methods, REPORT, Permission.OPERATOR_READ, this::state);
    on(methods, RETIRE, Permission.OPERATOR_WRITE, this::retireSelf);
  }

  private void on(
      RpcMethods methods,
      CallMethod<TakeoverRequest, ServerState> method,
      Permission permission,
      Supplier<ServerState> action) {
    AgentCalls.serve(
        methods,
        method,
        request ->
            server
                .gateway()
                .authenticate(CallWorkers.PROCESS.envelope(request.token()))
                .thenApply(caller -> {
                  caller.require(permission);
                  return action.get();
                }));
  }

  /// Asks all servers, and contacts those of Consul. The future does not fail.
  ///
  /// @param token needs `operator:read`, which each server checks
  /// @param withTls whether to try this server's TLS settings on Consul's servers
  public CompletableFuture<Status> status(String token, boolean withTls) {
    return callOthers(REPORT, token)
        .thenCombine(
            modeController.probe(withTls ? agent.tls().calls() : Optional.empty()), this::status);
  }

  private Status status(List<Answer> others, List<ConsulServer> consulServers) {
    ServerState own = state();
    List<Answer> all =
        Stream.concat(Stream.of(new Answer(own.node(), own, "")), others.stream()).toList();
    Set<String> callers = new HashSet<>();
    for (Answer answer : all) {
      ServerState state = answer.state();
      callers.addAll(state == null ? List.of() : state.callers());
    }
    List<Member> clients =
        cluster.members(false).stream()
            .filter(member -> member.status() == ALIVE && MemberTags.isClient(member.tags()))
            .toList();
    List<Member> ofConsul = clients.stream().filter(Member::ofConsul).toList();
    List<String> awaited =
        ofConsul.stream()
            .filter(member ->
                !callers.contains(member.address())
                    && !callers.contains("[" + member.address() + "]"))
            .map(Member::name)
            .sorted()
            .toList();
    return new Status(
        own.mode(),
        all,
        consulServers,
        modeController.conflicts(),
        ofConsul.size() - awaited.size(),
        awaited,
        clients.size() - ofConsul.size(),
        monitor.releases(),
        monitor.findings().unsupported());
  }

  /// The findings for `consul doctor`.
  public ForeignMembers findings() {
    ConsulAgentMonitor.Findings found = monitor.findings();
    return new ForeignMembers(
        modeController.conflicts(),
        found.unsupported().stream().map(it -> it.node() + ": " + it.reason()).toList(),
        found.strandedAgents());
  }

  /// Stops the tasks.
  public void close() {
    monitor.close();
    modeController.close();
  }

  /// Chooses the mode. The other servers adopt it shortly after the future has completed. It fails
  /// with an [ApiException] if old and new servers would both be usable.
  public CompletableFuture<Void> choose(Mode mode) {
    return (mode == Mode.SERVING
            ? modeController.probe(Optional.empty())
            : completedFuture(List.<ConsulServer>of()))
        .thenAcceptAsync(found -> choose(mode, found), Thread::startVirtualThread);
  }

  private void choose(Mode mode, List<ConsulServer> found) {
    List<String> running =
        found.stream().filter(ConsulServer::running).map(ConsulServer::node).toList();
    if (!running.isEmpty()) {
      throw new ApiException(
          ErrorKind.CONFLICT,
          "Consul servers are alive in the pool: " + String.join(", ", running));
    }
    try {
      modeController.choose(mode);
    } catch (IOException e) {
      throw new ApiException(ErrorKind.STORAGE, "failed to store the mode: " + e.getMessage(), e);
    }
    modeController.announceStopped(found);
  }

  /// Makes all agents forget those of Consul's servers that have stopped.
  public CompletableFuture<Void> announceStopped() {
    return modeController.probe(Optional.empty()).thenAccept(modeController::announceStopped);
  }

  /// Makes all servers leave their gossip pools and stop, this one last. Fails with an
  /// [ApiException] unless they are paused.
  ///
  /// @param token needs `operator:write`, which each server checks
  public CompletableFuture<Void> retire(String token) {
    requirePaused();
    return callOthers(RETIRE, token)
        .thenAccept(answers -> {
          for (Answer answer : answers) {
            if (answer.state() == null) {
              throw new ApiException(
                  ErrorKind.UNREACHABLE,
                  "server " + answer.node() + " did not leave: " + answer.error());
            }
          }
          var _ = retireSelf();
        });
  }

  private void requirePaused() {
    if (modeController.mode() != Mode.PAUSED) {
      throw new ApiException(ErrorKind.CONFLICT, "only paused servers leave; set that mode first");
    }
  }

  private ServerState retireSelf() {
    requirePaused();
    AsyncErrors.whenDone(cluster.leave(), (_, _) -> agent.ended().complete(0));
    return state();
  }

  private ServerState state() {
    AgentConfig now = agent.config();
    return new ServerState(
        now.node().name(),
        modeController.mode().text(),
        modeController.isVisible(),
        new Settings(
            now.node().datacenter(),
            now.node().primaryDatacenter(),
            now.acl().enabled() ? now.acl().defaultPolicy() : "",
            now.acl().enabled() && now.acl().keyListPolicy(),
            Boolean.parseBoolean(cluster.stats(false).get("encrypted")),
            now.rpcTls().certificates().hasCertificate(),
            now.rpcTls().certificates().verifyIncoming(),
            now.rpcTls().autoEncrypt().allowTls(),
            now.connect().enabled()),
        modeController.callers());
  }

  private CompletableFuture<List<Answer>> callOthers(
      CallMethod<TakeoverRequest, ServerState> method, String token) {
    List<CompletableFuture<Answer>> answers =
        Stream.concat(
                server.status().peers().stream().map(peer -> peer.id()),
                servers.servers().stream().filter(ServerInfo::alive).map(ServerInfo::id))
            .distinct()
            .filter(id -> !id.equals(server.config().nodeId()))
            .map(id ->
                servers
                    .byId(id)
                    .map(other -> call(other, method, token))
                    .orElseGet(
                        () -> completedFuture(new Answer(id, null, "it is not in the pool"))))
            .toList();
    return AsyncErrors.all(answers);
  }

  private CompletableFuture<Answer> call(
      ServerInfo other, CallMethod<TakeoverRequest, ServerState> method, String token) {
    if (MemberTags.takeover(other.tags()).isEmpty()) {
      return completedFuture(new Answer(other.name(), null, "consul_clients.enabled is not set"));
    }
    return AgentCalls.call(rpc, other.address(), method, new TakeoverRequest(token), TIMEOUT)
        .thenApply(state -> new Answer(other.name(), state, ""))
        .exceptionally(failure ->
            new Answer(
                other.name(), null, String.valueOf(AsyncErrors.cause(failure).getMessage())));
  }
}
