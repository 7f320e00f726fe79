package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.discovery.agentless.RecentRegistrations.Subject;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.catalog.CatalogResources;
import org.consulkv.server.discovery.catalog.CatalogWriteAccess;
import org.consulkv.server.discovery.catalog.RegistrationValidator;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.server.discovery.conflict.CatalogReplacements;
import org.consulkv.server.discovery.conflict.InstanceHolders;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.NameValidator;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCheck.Definition;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.agentless.ImplicitCheck;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.radix.WatchSet;

/// Registers an agentless instance with its checks, or one check of an existing instance.
///
/// It needs `service:write`, also for an instance that it replaces. The leader would connect to the
/// target of a probe, so that needs `node:write` on the virtual node too. No token is stored.
///
/// @param service empty to register only a check
/// @param replacesChecks whether to remove the other checks of the instance
/// @param age how long the request has waited in an agent; see [RecentRegistrations]
/// @param source the IP address from which the request came; empty if that is unknown
/// @param callerAddress the caller's IP address as an agent has seen it, and never as the caller
///   has declared it; empty if that is unknown. See [ImplicitChecks#mayProbe]
public record AgentlessRegistration(
    Optional<Service> service,
    List<Definition> checks,
    boolean replacesChecks,
    Registrant registrant,
    Duration age,
    String source,
    String callerAddress)
    implements RetryableAction.WithoutResult {
  /// The longest JSON of a definition.
  public static final int MAX_DEFINITION_BYTES = 8192;

  private static final int MAX_SOURCE_LENGTH = 255;

  /// The longest TTL, interval or grace period.
  public static final Duration MAX_DURATION = Duration.ofDays(3650);

  public AgentlessRegistration {
    checks = List.copyOf(checks);
  }

  public AgentlessRegistration(
      Optional<Service> service,
      List<Definition> checks,
      boolean replacesChecks,
      Registrant registrant,
      Duration age) {
    this(service, checks, replacesChecks, registrant, age, "", "");
  }

  /// Adds what only the agent that has received the request knows.
  public AgentlessRegistration asReceived(Duration waited, String from) {
    return new AgentlessRegistration(
        service, checks, replacesChecks, registrant, waited, from, callerAddress);
  }

  public AgentlessRegistration withCallerAddress(String address) {
    return new AgentlessRegistration(
        service, checks, replacesChecks, registrant, age, source, address);
  }

  /// The id of the instance that it concerns.
  private String serviceId() {
    return service.map(Service::id).orElseGet(() -> checks.getFirst().serviceId());
  }

  /// An agent has validated more, but any holder of a token can send this operation.
  @Override
  public void validate() {
    if (service.isEmpty()
        ? checks.size() != 1
        : checks.size() > AgentlessCommand.Register.MAX_CHECKS) {
      throw invalid(
          "an agentless instance may have at most "
              + AgentlessCommand.Register.MAX_CHECKS
              + " checks");
    }
    if (serviceId().isEmpty()
        || service.filter(it -> it.name().isEmpty() || it.address().isEmpty()).isPresent()) {
      throw invalid("an agentless instance needs an ID, a Name and an Address");
    }
    RecentRegistrations.validate(age);
    if (source.length() > MAX_SOURCE_LENGTH) {
      throw invalid("its source is no IP address");
    }
    NameValidator.require(command("", checks, 0, Claim.Host.UNKNOWN));
    service.ifPresent(RegistrationValidator::requireService);
    checks.forEach(this::validate);
  }

  private void validate(Definition check) {
    if (check.id().isEmpty()
        || Check.isMaintenance(check.id())
        || ImplicitCheck.hasId(check.id())
        || FoldedName.same(check.id(), Check.SERF_HEALTH)) {
      throw invalid("CheckID " + Quoting.go(check.id()) + " is reserved");
    }
    OwnCheck own = check.own();
    ResultValidator.requireStatus(own.initialStatus());
    boolean wellFormed =
        check.serviceId().equals(serviceId())
            && own.isOfServers()
            && own.definition().length() <= MAX_DEFINITION_BYTES
            && !check.deregisterAfter().isNegative()
            && Stream.of(own.ttl(), own.gracePeriod(), check.deregisterAfter())
                .allMatch(time -> !time.isNegative() && time.compareTo(MAX_DURATION) <= 0);
    if (!wellFormed) {
      throw invalid("the check " + Quoting.go(check.id()) + " is malformed");
    }
  }

  private static ApiException invalid(String reason) {
    return new ApiException(ErrorKind.BAD_REQUEST, "Invalid agentless registration: " + reason);
  }

  /// Each attempt also checks the permission for the stored instance.
  @Override
  public Permission permission(Context context) {
    return service
        .map(it -> AgentPermissions.toWriteService(it.name()))
        .orElseGet(() -> Permission.any(Resource.SERVICE, Access.WRITE))
        .and(hasProbes() ? ProbePermissions.FROM_SERVERS : Permission.NONE);
  }

  private boolean hasProbes() {
    return checks.stream().anyMatch(Definition::isProbed);
  }

  @Override
  public List<WriteSubject> subjects() {
    return Stream.concat(
            Stream.of(
                WriteSubject.instance(AgentlessNode.NAME, serviceId()).heldBy(registrant.id())),
            checks.stream().map(check -> WriteSubject.check(AgentlessNode.NAME, check.id())))
        .toList();
  }

  @Override
  public List<String> resources() {
    return Stream.concat(
            service
                .map(CatalogResources::of)
                .orElseGet(() -> List.of("service:" + serviceId()))
                .stream(),
            checks.stream().map(check -> "check:" + check.id()))
        .toList();
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return service.isEmpty();
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    return CommandProposer.untilOwnersHold(() -> propose(context))
        .thenAccept(AgentlessRegistration::requireDone)
        .thenCompose(_ -> settleImplicitCheck(context));
  }

  private CompletableFuture<Void> settleImplicitCheck(Context context) {
    return instance(context.store().snapshot())
        .map(it ->
            context
                .capability(ImplicitChecks.class)
                .settle(
                    it,
                    service.isPresent()
                        && ImplicitChecks.mayProbe(context.caller(), callerAddress, it)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /// The instance that it registers, or else the stored one.
  private Optional<Service> instance(Snapshot state) {
    return service.or(() ->
        state.first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(serviceId()), WatchSet.NONE));
  }

  @Override
  public void requireSuccess(Outcome outcome) {
    requireDone(outcome);
  }

  private CompletableFuture<Outcome> propose(Context context) {
    Snapshot state = context.store().snapshot();
    Service written =
        instance(state)
            .orElseThrow(() ->
                ApiException.refused("ServiceID " + Quoting.go(serviceId()) + " does not exist"));
    var access = new CatalogWriteAccess(context.caller().authorizer(), state);
    Permission needed = access.toWrite(AgentlessNode.NAME, written);
    context.caller().require(service.isPresent() ? needed : needed.concealingName());
    if (service.isEmpty()) { // apply decides about an instance, so that only one claim succeeds
      InstanceHolders.requireAgentless(
          state, serviceId(), registrant.id(), InstanceHolders.sender(context, source));
    }

    List<Definition> defined =
        checks.isEmpty()
            ? context
                .capability(ImplicitChecks.class)
                .forRegistration(
                    state,
                    written,
                    replacesChecks,
                    ImplicitChecks.mayProbe(context.caller(), callerAddress, written))
            : checks;
    // An implicit probe has been admitted already, and must not fail the registration.
    long probeLimit =
        hasProbes()
            ? context.capability(ServerProbes.class).bytesFor(AgentlessChecks.SOURCE)
            : Long.MAX_VALUE;
    var host =
        new Claim.Host(source, context.caller().accessor(), source.equals(written.address()));
    CompletableFuture<Outcome> proposal =
        context
            .proposer()
            .propose(
                command(
                    context.capability(VirtualNode.class).datacenter(), defined, probeLimit, host),
                context.caller().id(),
                CommandProposer.NO_AUTHOR,
                access.owners());
    RecentRegistrations recent = context.capability(RecentRegistrations.class);
    service.ifPresent(it -> recent.add(Subject.instance(it.id()), age, proposal));
    checks.forEach(it -> recent.add(Subject.check(it.id()), age, proposal));
    return context
        .capability(CatalogReplacements.class)
        .observe(state, AgentlessNode.NAME, service, proposal);
  }

  private AgentlessCommand command(
      String datacenter, List<Definition> defined, long probeLimitBytes, Claim.Host host) {
    return new AgentlessCommand.Register(
        datacenter,
        service.map(RegistrationValidator::withValidWeights),
        defined,
        replacesChecks,
        probeLimitBytes,
        service.isPresent() ? registrant : Registrant.UNKNOWN,
        host);
  }

  static void requireDone(Outcome outcome) {
    if (outcome instanceof Outcome.Failed(String reason)) {
      throw invalid(reason);
    }
    if (outcome instanceof AgentlessOutcome.Replaced(String id)) {
      throw InstanceHolders.replaced(id);
    }
    if (outcome instanceof AgentlessOutcome.Taken(String id, String address)) {
      throw InstanceHolders.taken(id, address);
    }
    if (outcome instanceof AgentlessOutcome.TooManyProbes) {
      throw new ApiException(
          ErrorKind.STORAGE,
          "the leader has no memory for more probes, nothing was changed: use a TTL check,"
              + " deregister instances, or give the servers a larger heap (-Xmx)");
    }
  }
}
