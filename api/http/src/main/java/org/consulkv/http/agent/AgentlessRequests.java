package org.consulkv.http.agent;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.check.DiscardedOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.AgentlessDefinitions;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.DeclaredConnection;
import org.consulkv.http.stream.LeaderPresences;
import org.consulkv.http.stream.Presences;
import org.consulkv.http.stream.ProxyRestarts;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.net.AddressFormat;
import org.consulkv.registry.local.LocalPermissions;
import org.consulkv.registry.local.LocalState;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.runtime.Agent;
import org.consulkv.server.discovery.agentless.AgentlessOperations;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.discovery.agentless.AgentlessRegistration;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Indexed;
import org.consulkv.state.agentless.AgentlessNode;

/// Answers the requests of the registration routes that concern agentless instances. Each becomes
/// an operation with the client's token, which the servers authorize.
///
/// Threading: thread-safe.
public final class AgentlessRequests {
  /// Leaves room for the note that an output was cut.
  private static final int MAX_OUTPUT_BYTES = ResultValidator.MAX_OUTPUT_LENGTH - 128;

  private static final String UNCHECKED =
      "the instance has no agent and no health check. Until it has a check, the servers probe its"
          + " port if they may; otherwise it turns critical";

  private final Agent agent;
  private final Cluster cluster;
  private final LocalChanges changes;
  private final LeaderPresences presences;

  public AgentlessRequests(Agent agent, LocalChanges changes, ProxyRestarts restarts) {
    this.agent = agent;
    this.changes = changes;
    cluster = agent.cluster();
    presences = new LeaderPresences(cluster, restarts);
  }

  /// A local service with the same id is replaced, as by any registration with this agent.
  void register(ApiRequest request, ServiceDefinition definition, boolean replacesChecks) {
    AgentlessRegistration registration =
        AgentlessDefinitions.of(
            definition, instanceAddress(request), replacesChecks, RegistrantHeader.of(request));
    String id = definition.service().id();
    requireNoLocalConflict(id, definition.checks());
    Supplier<Permission> toReplace =
        () -> new LocalPermissions(agent.local()).toDeregisterService(id);
    request.caller().require(toReplace.get());
    change(
        request,
        age ->
            registration
                .asReceived(age, instanceAddress(request))
                .withCallerAddress(verifiedAddress(request, definition.service().address())),
        () -> {
          request.responder().markChanged();
          warnIfUnchecked(
              request,
              registration,
              id,
              () -> {
                if (agent.local().service(id).isPresent()) {
                  changes.apply(
                      request,
                      toReplace,
                      () -> agent.registrations().deregisterService(id, request.head().token()));
                } else {
                  request.ok();
                }
              });
        });
  }

  /// A registration without checks keeps those that the instance has, unless it replaces them, so
  /// the servers are asked. If that fails, the registration still succeeds, with the warning.
  private void warnIfUnchecked(
      ApiRequest request, AgentlessRegistration registered, String id, Runnable then) {
    if (!registered.checks().isEmpty()) {
      then.run();
      return;
    }
    CompletableFuture<Boolean> isUnchecked =
        registered.replacesChecks()
            ? CompletableFuture.completedFuture(true)
            : read(request, new Instances(id, ""), QueryOptions.DEFAULT)
                .thenApply(found ->
                    found.value().stream().allMatch(it -> Instance.lacksCheck(it.checks())))
                .exceptionally(_ -> true);
    request.follow(
        isUnchecked,
        warns -> {
          if (warns) {
            request.responder().warn(UNCHECKED);
          }
          then.run();
        });
  }

  void register(ApiRequest request, CheckDefinition definition) {
    AgentlessRegistration registration =
        AgentlessDefinitions.of(definition, RegistrantHeader.of(request));
    requireNoLocalConflict("", List.of(definition));
    change(request, age -> registration.asReceived(age, instanceAddress(request)), request::ok);
  }

  /// Requests for an id that stays in the local state would not reach the agentless instance.
  ///
  /// @param replaced the id of the local service that the registration removes; empty for none
  private void requireNoLocalConflict(String replaced, List<CheckDefinition> checks) {
    LocalState local = agent.local();
    if (local.service(replaced).filter(it -> it.origin() == Origin.LOCAL).isPresent()) {
      throw conflict(
          "a configuration file of this agent defines the service ID " + Quoting.go(replaced));
    }
    for (CheckDefinition check : checks) {
      if (local
          .check(check.id())
          .filter(it -> replaced.isEmpty() || !FoldedName.same(it.serviceId(), replaced))
          .isPresent()) {
        throw conflict("this agent has a local check with the ID " + Quoting.go(check.id()));
      }
    }
  }

  private static ApiException conflict(String reason) {
    return ApiRequest.badRequest(
        "Invalid agentless registration: " + reason + "; choose another ID");
  }

  /// The address of an instance that names none. Through a plain load balancer, only the client
  /// knows it. If that has called a balancer on its own machine, the balancer's address is the
  /// right one.
  private String instanceAddress(ApiRequest request) {
    var declared = DeclaredConnection.of(request);
    InetSocketAddress from = declared.from();
    if (from == null
        || declared.endsAt(request.exchange().accepted())
        || (from.getAddress().isLoopbackAddress() && !isLoopback(request.clientIp()))) {
      return callerAddress(request);
    }
    return reachable(AddressFormat.ip(from.getAddress()));
  }

  /// The caller's address without what it, or an agent that has relayed its request, has declared.
  /// Empty if it may be that of a plain load balancer, whose open port would keep an instance
  /// passing.
  ///
  /// @param stated the address that the request gives its instance; empty for none
  private String verifiedAddress(ApiRequest request, String stated) {
    boolean isOwn = !stated.isEmpty() || isProxied(request) || isDirect(request);
    return isOwn && request.origin().isEmpty() ? callerAddress(request) : "";
  }

  /// Whether the caller is on this machine, or has called the IP address that accepted its request.
  /// A DNS name may be a load balancer's.
  private static boolean isDirect(ApiRequest request) {
    if (!(request.exchange().accepted() instanceof InetSocketAddress own)
        || own.getAddress().isLoopbackAddress()
        || DeclaredConnection.of(request).endsAt(own)) {
      return true;
    }
    String host = request.header("Host").replaceFirst(":\\d+$", "");
    return own.getAddress().equals(NetUtil.createInetAddressFromIpAddressString(host));
  }

  private static boolean isProxied(ApiRequest request) {
    return request.exchange().balancer() != null;
  }

  private String callerAddress(ApiRequest request) {
    return reachable(request.clientIp());
  }

  /// A client on this machine is reached at the agent's address.
  private String reachable(String clientIp) {
    String own = agent.local().node().address();
    String client = clientIp.replaceFirst("%.*", "");
    boolean isHere = client.isEmpty() || (isLoopback(client) && !isLoopback(own));
    return isHere ? own : client;
  }

  private static boolean isLoopback(String address) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address);
    return literal != null && literal.isLoopbackAddress();
  }

  /// Removes an instance if `serviceId` is given, otherwise a check. Programs send this as they
  /// exit, so it is executed even if its client has gone. The leader orders it by its age.
  void deregister(ApiRequest request, String serviceId, String checkId) {
    long registrant = RegistrantHeader.of(request).id();
    request.follow(
        request.passes().detectAbandonment(),
        arrival ->
            execute(
                request,
                new AgentlessOperations.Deregister(
                    serviceId,
                    checkId,
                    registrant,
                    arrival.delay(),
                    instanceAddress(request),
                    verifiedAddress(request, "")),
                request::ok));
  }

  void maintain(ApiRequest request, String id, boolean enable, String reason) {
    long registrant = RegistrantHeader.of(request).id();
    String source = instanceAddress(request);
    change(
        request,
        _ -> new Maintenance.Switch(AgentlessNode.NAME, id, enable, reason, registrant, source),
        request::ok);
  }

  void heartbeat(ApiRequest request, String id, CheckStatus status, String output) {
    Beat beat = Beat.of(status.text(), storable(output));
    long registrant = RegistrantHeader.of(request).id();
    if (Presences.isRequestedBy(request)) {
      request.responder().markAgentless();
      presences.open(
          request,
          new CheckTarget(id, registrant, instanceAddress(request), isProxied(request)),
          "",
          beat);
    } else if (request.passes().arrival().isAbandoned()
        && registrant != 0
        && status != CheckStatus.CRITICAL) {
      // Our clients never half-close. This one has timed out, and may since have reported a
      // failure.
      throw givenUp();
    } else {
      Beat sent = LeaderPresences.asReceived(request, beat);
      execute(
          request,
          new AgentlessOperations.Heartbeat(
              id, "", sent, registrant, instanceAddress(request), isProxied(request)),
          request::ok);
    }
  }

  /// Applies this agent's settings for outputs.
  private String storable(String output) {
    if (PresenceOutput.matches(output)) {
      return output;
    }
    CheckSettings settings = agent.config().checks().settings();
    return settings.discardOutput()
        ? DiscardedOutput.of(output)
        : Quoting.head(output, Math.min(settings.outputMaxSize(), MAX_OUTPUT_BYTES));
  }

  private record CheckTarget(String checkId, long registrant, String source, boolean isProxied)
      implements LeaderPresences.Target {
    @Override
    public Read<String> id() {
      return new AgentlessOperations.TtlRegistration(checkId);
    }

    @Override
    public Optional<Read<String>> address() {
      return Optional.of(new AgentlessOperations.AddressOfCheck(checkId));
    }

    @Override
    public Action<Void> heartbeat(String registration, Beat beat) {
      return new AgentlessOperations.Heartbeat(
          checkId, registration, beat, registrant, source, isProxied);
    }

    @Override
    public String toString() {
      return checkId;
    }
  }

  /// Passes the instances that the caller may read to `then`, on the event loop.
  void read(
      ApiRequest request, Instances read, QueryOptions options, Consumer<Listing<Instance>> then) {
    long stateMark = OutputBudget.PROCESS.stateMark();
    request.follow(
        read(request, read, options),
        found -> then.accept(Listing.ofReplicated(found.value(), stateMark)));
  }

  /// As [#read], for a list. Unless it asks for all agentless instances, it has only those of the
  /// process that the request names; see [RegistryChoice#chooseForList].
  void list(
      ApiRequest request, Instances read, QueryOptions options, Consumer<Listing<Instance>> then) {
    if (RegistryChoice.isExplicit(request)) {
      read(request, read, options, then);
      return;
    }

    long registrant = RegistrantHeader.of(request).id();
    read(
        request,
        read,
        options,
        found -> then.accept(found.map(all -> all.filter(it -> it.registrant() == registrant))));
  }

  /// Cancelling ends a blocking query.
  CompletableFuture<Indexed<List<Instance>>> read(
      ApiRequest request, Instances read, QueryOptions options) {
    request.responder().markAgentless();
    return cluster.read(read, CallOptions.of(request.effectiveToken(), options));
  }

  /// Executes a change of an instance, unless its client has given up. That may have continued
  /// through another agent, so the change could revive a dead instance or hide a living one. A
  /// closed connection alone does not prove it, because some clients never await a response.
  ///
  /// @param action takes the time that the request has waited in this agent
  private void change(ApiRequest request, Function<Duration, Action<Void>> action, Runnable then) {
    request.follow(
        request.passes().detectAbandonment(),
        arrival -> {
          if (arrival.isAbandoned() && arrival.delay().isPositive()) {
            throw givenUp();
          }
          execute(request, action.apply(arrival.delay()), then);
        });
  }

  private static ApiException givenUp() {
    return ApiRequest.badRequest("the client has closed its connection, so nothing was changed");
  }

  private void execute(ApiRequest request, Action<Void> action, Runnable then) {
    request.responder().markAgentless();
    action.validate();
    request.follow(cluster.execute(action, request.effectiveToken()), _ -> then.run());
  }
}
