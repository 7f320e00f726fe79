package org.consulkv.http.agent;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.schema.Parameter;
import org.consulkv.registry.local.LocalState;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.cluster.upgrade.CurrentVersion;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.discovery.agentless.AgentlessOperations.TtlRegistration;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;

/// Decides for each request of the registration routes whether it concerns this agent's local state
/// or the agentless instances in the replicated state.
///
/// | `?agentless` | the setting | the request concerns |
/// | --- | --- | --- |
/// | given | any | what the parameter says |
/// | missing | off | the local state |
/// | missing | on | the local state if that has the ID, otherwise agentless instances |
///
/// An outage never makes a request local: behind a load balancer, that would be a random agent.
/// Only [lists][#chooseForList] fall back to their local part.
///
/// Threading: thread-safe.
public final class RegistryChoice {
  /// Follows the error for an ID that the local state does not have.
  static final String HINT =
      ". Behind a load balancer, set agentless { enabled = true } on all its agents; for an"
          + " instance that was registered with ?agentless, add that parameter";

  /// Two such waits are shorter than the 2 s after which HAProxy's checks time out by default.
  private static final Duration SERVER_WAIT = Duration.ofMillis(800);

  private final Cluster cluster;
  private final LocalState state;
  private final boolean enabled;

  /// @param enabled `agentless.enabled`
  public RegistryChoice(Cluster cluster, LocalState state, boolean enabled) {
    this.state = state;
    this.cluster = cluster;
    this.enabled = enabled;
  }

  /// Adds the parameter and the header to the description of a route.
  static void declare(Route route) {
    route
        .takes(Parameter.AGENTLESS)
        .documentsHeader("X-Consul-Agentless")
        .with(Route.Trait.ORDERED, Route.Trait.MAY_BE_AGENTLESS);
  }

  /// The entries of a list. Local ones hide agentless ones with the same id, as for other requests,
  /// unless the parameter has excluded them.
  static <T> Listing<T> merged(
      ApiRequest request, List<T> local, Listing<T> agentless, Function<T, String> id) {
    if (isExplicit(request)) {
      return agentless;
    }
    Set<FoldedName> hidden = local.stream().map(id).map(FoldedName::of).collect(Collectors.toSet());
    return agentless
        .map(all -> all.filter(it -> !hidden.contains(FoldedName.of(id.apply(it)))))
        .after(local);
  }

  /// Whether the parameter asks for agentless instances only.
  static boolean isExplicit(ApiRequest request) {
    return request.query().isOn(Parameter.AGENTLESS);
  }

  /// Runs one of the steps.
  ///
  /// @param isLocal whether the local state has the ID that the request names
  void choose(ApiRequest request, BooleanSupplier isLocal, Runnable here, Runnable agentless) {
    Runnable local =
        () -> {
          request.api().intendedAgent().requireAddress(request);
          here.run();
        };
    if (request.query().has(Parameter.AGENTLESS)) {
      (isExplicit(request) ? agentless : local).run();
    } else if (!enabled || isLocal.getAsBoolean()) {
      local.run();
    } else {
      agentless.run();
    }
  }

  /// As [#choose], for a list of local and agentless entries. Local ones must not depend on the
  /// servers. So if there are any, the agentless part is read stale without a leader, and left out
  /// without a server. A short call finds that out first, because a long list may take any time.
  ///
  /// Programs deregister the entries that they do not know. So without the parameter, a list has
  /// agentless entries only for a caller that names its process. Nothing else proves who has
  /// registered an instance: hosts share tokens, and any address may be that of a proxy.
  ///
  /// @param merged reads the agentless entries with these options, and adds the local ones
  void chooseForList(
      ApiRequest request, boolean hasLocal, Runnable local, Consumer<QueryOptions> merged) {
    if (!isExplicit(request) && (!enabled || RegistrantHeader.of(request).id() == 0)) {
      local.run();
      return;
    }

    if (!hasLocal || request.query().has(Parameter.AGENTLESS)) {
      choose(request, () -> false, local, () -> merged.accept(QueryOptions.DEFAULT));
      return;
    }
    request.follow(
        isAnswered(QueryOptions.DEFAULT),
        byLeader -> {
          if (byLeader) {
            merged.accept(QueryOptions.DEFAULT);
          } else {
            listWithoutLeader(request, local, () -> merged.accept(QueryOptions.STALE));
          }
        });
  }

  private void listWithoutLeader(ApiRequest request, Runnable local, Runnable stale) {
    request.follow(
        isAnswered(QueryOptions.STALE),
        byServer -> {
          request
              .responder()
              .warn(
                  byServer
                      ? "Agentless instances may be stale, because no leader has answered"
                      : "Agentless instances are missing, because no server has answered");
          (byServer ? stale : local).run();
        });
  }

  /// Whether the servers answer a read with these options at once.
  private CompletableFuture<Boolean> isAnswered(QueryOptions options) {
    CompletableFuture<Boolean> answered =
        cluster
            .read(new CurrentVersion(), CallOptions.of("", options).withoutHolding())
            .handle((_, failure) -> failure == null);
    return cluster.router().timers().completeOnTimeout(answered, false, SERVER_WAIT);
  }

  /// Runs a local registration if the caller may write the agentless instances that have its IDs.
  /// With the setting, it takes their heartbeats. Any server answers, also without a leader. An ID
  /// that is local already takes nothing more, and needs no server.
  ///
  /// @param needed the permission for the local state, which is checked first
  void registerLocally(
      ApiRequest request,
      Permission needed,
      List<String> serviceIds,
      List<CheckDefinition> checks,
      Runnable register) {
    Caller caller = request.caller();
    if (!enabled || caller.has(Permission.of(Resource.SERVICE, Access.WRITE))) {
      register.run();
      return;
    }
    caller.require(needed);
    CallOptions options =
        CallOptions.of(request.effectiveToken(), QueryOptions.STALE).withoutHolding();
    CompletableFuture<?> permitted = CompletableFuture.completedFuture(null);
    for (String id : serviceIds.stream().filter(it -> state.service(it).isEmpty()).toList()) {
      permitted =
          permitted
              .thenCompose(_ -> cluster.read(new Instances(id, ""), options))
              .thenAccept(found -> found.value().forEach(it -> caller.require(toWrite(it))));
    }
    for (CheckDefinition check :
        checks.stream().filter(it -> state.check(it.id()).isEmpty()).toList()) {
      // This read needs the permission to write a check of any type.
      permitted =
          permitted.thenCompose(_ -> cluster.read(new TtlRegistration(check.id()), options));
    }
    request.follow(permitted.thenApply(_ -> true), _ -> register.run());
  }

  private static Permission toWrite(Instance instance) {
    return AgentPermissions.toWriteService(instance.service().name());
  }
}
