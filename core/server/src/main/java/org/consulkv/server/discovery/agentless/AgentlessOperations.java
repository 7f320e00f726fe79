package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.discovery.agentless.RecentRegistrations.Subject;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.discovery.checks.TtlMonitor;
import org.consulkv.server.discovery.conflict.InstanceHolders;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Command;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.agentless.ImplicitCheck;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// The operations on agentless instances that exist. Like an agent's own services, they need no
/// permission for their node. [AgentlessRegistration] adds one.
public final class AgentlessOperations {
  private AgentlessOperations() {}

  /// An agentless instance with its checks.
  ///
  /// @param registrant the process that holds it; 0 if that is unknown
  public record Instance(Service service, List<Check> checks, long registrant) {
    public Instance {
      checks = List.copyOf(checks);
    }

    /// Whether an instance has no health check of its own. Maintenance mode is none.
    public static boolean lacksCheck(List<Check> checks) {
      return checks.stream()
          .allMatch(check -> Check.isMaintenance(check.id()) || ImplicitCheck.hasId(check.id()));
    }
  }

  /// The instance with an id, those of a service, or all if both are empty.
  public record Instances(String id, String name) implements Read<List<Instance>> {
    /// As for [Existing], if it asks for one instance.
    @Override
    public boolean hasPriority(Context context) {
      return !id.isEmpty();
    }

    public static final Instances ALL = new Instances("", "");

    private static final ResultFilter<List<Instance>> READABLE =
        ResultFilter.byName(Resource.SERVICE, instance -> instance.service().name());

    /// An id is denied and not omitted, because its client would take that for a lost registration.
    @Override
    public Permission permission(Context context) {
      return service(context.snapshot(), id)
          .map(service -> AgentPermissions.toReadService(service.name()).concealingName())
          .orElse(Permission.NONE);
    }

    @Override
    public ResultFilter<List<Instance>> filter() {
      return READABLE;
    }

    @Override
    public Indexed<List<Instance>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state.indexed(
          state.lastIndex(CatalogTables.SERVICES),
          services(state, context.watches()).map(service -> withChecks(state, service)).toList());
    }

    private Stream<Service> services(Snapshot state, WatchSet watches) {
      if (!id.isEmpty()) {
        return state.first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(id), watches).stream();
      }
      return name.isEmpty()
          ? state
              .prefix(CatalogTables.SERVICE_ID, Index.nameKey(AgentlessNode.NAME), watches)
              .stream()
          : state
              .prefix(CatalogTables.SERVICE_NAME, Index.nameKey(name, AgentlessNode.NAME), watches)
              .stream();
    }

    private static Instance withChecks(Snapshot state, Service service) {
      return new Instance(
          service,
          state
              .all(
                  CatalogTables.CHECK_NODE_SERVICE,
                  AgentlessNode.scoped(service.id()),
                  WatchSet.NONE)
              .toList(),
          AgentlessCheck.holderOf(state, service.id()).registrant());
    }
  }

  /// The readable ones among the instances with these ids. An agent asks for those of which it has
  /// a local copy.
  public record Existing(List<String> ids) implements Read<List<Service>> {
    /// It decides where a heartbeat or a deregistration goes.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    public static final int MAX_IDS = 64;

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<List<Service>> filter() {
      return AgentPermissions.SERVICES;
    }

    @Override
    public Indexed<List<Service>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state.indexed(
          state.lastIndex(CatalogTables.SERVICES),
          ids.stream()
              .flatMap(id ->
                  state
                      .first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(id), context.watches())
                      .stream())
              .filter(HashTables.distinctBy(it -> it.id()))
              .toList());
    }
  }

  /// Removes an instance with its checks if `serviceId` is given, otherwise one check. Fails with
  /// the kind `NOT_FOUND` if it does not exist.
  ///
  /// @param registrant the process that must hold the instance; 0 for any
  /// @param age how long the request has waited in an agent. If a registration was sent in that
  ///   time, it succeeds without a change, as if it had come first
  /// @param source the IP address from which the request came; empty if that is unknown
  /// @param callerAddress as in [AgentlessRegistration]
  public record Deregister(
      String serviceId,
      String checkId,
      long registrant,
      Duration age,
      String source,
      String callerAddress)
      implements RetryableAction.WithoutResult {

    public Deregister(
        String serviceId, String checkId, long registrant, Duration age, String source) {
      this(serviceId, checkId, registrant, age, source, "");
    }

    public Deregister withCallerAddress(String address) {
      return new Deregister(serviceId, checkId, registrant, age, source, address);
    }

    @Override
    public List<WriteSubject> subjects() {
      WriteSubject removed = WriteSubject.removal(AgentlessNode.NAME, serviceId, checkId);
      return List.of(serviceId.isEmpty() ? removed : removed.heldBy(registrant));
    }

    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public void validate() {
      RecentRegistrations.validate(age);
    }

    @Override
    public void requireSuccess(Outcome outcome) {
      // The command also succeeds if the instance has gone meanwhile.
    }

    @Override
    public Permission permission(Context context) {
      return toWrite(owner(context));
    }

    private Optional<String> owner(Context context) {
      return serviceId.isEmpty()
          ? ownerOfCheck(context, checkId)
          : service(context.snapshot(), serviceId).map(Service::name);
    }

    @Override
    public List<String> resources() {
      return List.of(serviceId.isEmpty() ? "check:" + checkId : "service:" + serviceId);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    /// The owner in the command stands for the permission.
    @Override
    public CompletableFuture<Void> run(Context context) {
      String owner =
          owner(context)
              .orElseThrow(() ->
                  serviceId.isEmpty() ? unknown("check", checkId) : unknown("service", serviceId));
      Claim.Host sender = InstanceHolders.sender(context, source);
      if (serviceId.isEmpty()) {
        return removeCheck(owner, sender, context);
      }
      InstanceHolders.requireAgentless(context.snapshot(), serviceId, registrant, sender);
      var command = new AgentlessCommand.Deregister(serviceId, owner, registrant, sender);
      return remove(Subject.instance(serviceId), command, context);
    }

    private CompletableFuture<Void> removeCheck(String owner, Claim.Host sender, Context context) {
      if (ImplicitCheck.hasId(checkId)) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "an implicit check cannot be deregistered; it ends when the instance gets another"
                + " check");
      }

      Snapshot state = context.snapshot();
      String id =
          state
              .first(CatalogTables.CHECK_ID, AgentlessNode.scoped(checkId), WatchSet.NONE)
              .orElseThrow()
              .serviceId();
      InstanceHolders.requireAgentless(state, id, registrant, sender);

      Service instance = service(state, id).orElseThrow();
      boolean mayProbe = ImplicitChecks.mayProbe(context.caller(), callerAddress, instance);
      var command = new CatalogCommand.Deregister(AgentlessNode.NAME, "", checkId, owner);
      return remove(Subject.check(checkId), command, context)
          .thenCompose(_ -> context.capability(ImplicitChecks.class).settle(instance, mayProbe));
    }

    private CompletableFuture<Void> remove(Subject subject, Command command, Context context) {
      return context
          .capability(RecentRegistrations.class)
          .hasNewer(subject, age)
          .thenCompose(isSuperseded ->
              isSuperseded
                  ? CompletableFuture.completedFuture(null)
                  : context.propose(command).thenAccept(_ -> {}));
    }
  }

  /// What an agent reads for a presence request, with the permission and the priority of a
  /// heartbeat.
  interface PresenceRead extends Read<String> {
    String checkId();

    @Override
    default boolean isEssential(Context context) {
      return true;
    }

    @Override
    default Permission permission(Context context) {
      return toWrite(ownerOfCheck(context, checkId()));
    }

    @Override
    default ResultFilter<String> filter() {
      return ResultFilter.none();
    }
  }

  /// The [registration][AgentlessCheck#registration] of a TTL check; empty if there is none. Its
  /// index covers the last opening of a presence request.
  public record TtlRegistration(String checkId) implements PresenceRead {
    @Override
    public Indexed<String> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state
          .first(AgentlessCheck.TTL, checkId, context.watches())
          .map(row -> state.indexed(row.index(), row.registration()))
          .orElseGet(() -> state.indexed(state.lastIndex(AgentlessCheck.TABLE), ""));
    }
  }

  /// The address of a check's instance; empty if there is none.
  public record AddressOfCheck(String checkId) implements PresenceRead {
    @Override
    public Indexed<String> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state.indexed(
          state.lastIndex(CatalogTables.SERVICES),
          state
              .first(AgentlessCheck.TTL, checkId, WatchSet.NONE)
              .flatMap(row -> service(state, row.definition().serviceId()))
              .map(Service::address)
              .orElse(""));
    }
  }

  /// Sets the status of a TTL check, and restarts its TTL. It runs on the leader.
  ///
  /// @param registration the [TtlRegistration] that the check must have; empty for any
  /// @param registrant the process that must hold the instance; 0 for any
  /// @param source the IP address from which the request came; empty if that is unknown
  /// @param isProxied whether it came through a load balancer that has named its caller
  public record Heartbeat(
      String checkId,
      String registration,
      Beat beat,
      long registrant,
      String source,
      boolean isProxied)
      implements Action<Void> {

    public Heartbeat(
        String checkId, String registration, Beat beat, long registrant, String source) {
      this(checkId, registration, beat, registrant, source, false);
    }

    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false;
    }

    @Override
    public void validate() {
      beat.validate();
    }

    @Override
    public Permission permission(Context context) {
      return toWrite(ownerOfCheck(context, checkId));
    }

    @Override
    public List<String> resources() {
      return List.of("check:" + checkId);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      if (ownerOfCheck(context, checkId).isEmpty()) {
        throw unknown("check", checkId);
      }
      Optional<AgentlessCheck> found =
          context.snapshot().first(AgentlessCheck.TTL, checkId, WatchSet.NONE);
      found.ifPresent(row -> requireHolder(row, context));
      if (!registration.isEmpty()
          && found.filter(row -> row.registration().equals(registration)).isEmpty()) {
        throw new ApiException(ErrorKind.NOT_FOUND, "the check was deregistered or replaced");
      }
      AgentlessCheck row =
          found.orElseThrow(() ->
              ApiException.refused(
                  "CheckID " + Quoting.go(checkId) + " does not have associated TTL"));
      return context
          .capability(TtlMonitor.class)
          .heartbeat(AgentlessChecks.of(row), limitedBy(row), context);
    }

    private void requireHolder(AgentlessCheck row, Context context) {
      if (row.holder().is(registrant)) {
        return;
      }
      Snapshot state = context.snapshot();
      Claim.Host sender = InstanceHolders.sender(context, source);
      if (beat.status().equals(Check.CRITICAL)) {
        InstanceHolders.requireAgentless(state, row.definition().serviceId(), registrant, sender);
      } else {
        InstanceHolders.requireToKeepAlive(state, row, registrant, sender, isProxied);
      }
    }

    private Beat limitedBy(AgentlessCheck row) {
      int limit = row.definition().outputMaxSize();
      return limit <= 0 || beat.isLoss()
          ? beat
          : beat.withOutput(Quoting.head(beat.output(), limit));
    }
  }

  private static Optional<Service> service(StateView state, String id) {
    return state.first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(id), WatchSet.NONE);
  }

  /// The name of the check's service.
  private static Optional<String> ownerOfCheck(Context context, String id) {
    return Optional.ofNullable(
            Ownership.of(context.snapshot(), Ownership.Kind.CHECK, AgentlessNode.NAME, id).owner())
        .filter(name -> !name.isEmpty());
  }

  /// As on an agent, anybody may learn that an id does not exist.
  private static Permission toWrite(Optional<String> service) {
    return service
        .map(name -> Permission.of(Resource.SERVICE, Access.WRITE, name).concealingName())
        .orElse(Permission.NONE);
  }

  /// Clients register again when they get status 404.
  private static ApiException unknown(String kind, String id) {
    return new ApiException(
        ErrorKind.NOT_FOUND,
        "Unknown " + kind + " ID " + Quoting.go(id) + ": no agentless " + kind + " has that ID");
  }
}
