package org.consulkv.registry.local;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.check.DiscardedOutput;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.PendingChecks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the checks that alias checks mirror: this agent's own in its local state, those of other
/// nodes in the catalog. A target that the token of the alias check may not read counts as missing.
///
/// With `agentless.enabled`, a service ID means what it does in a request to this agent: the local
/// service if there is one, otherwise the agentless instance.
///
/// Threading: thread-safe.
public final class LocalAliasSource implements AliasSource {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// The pause after a token was found not to permit reading a local target.
  static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final LocalState state;
  private final CatalogCheckSource catalog;
  private final Optional<TokenSource> permissions;
  private final Supplier<String> agentToken;
  private final boolean agentless;
  private final Timers timers;
  private final AliasUpdates updates;

  /// The local watches by the id of their service. Guarded by itself.
  private final Map<FoldedName, Set<LocalWatch>> byTarget = new HashMap<>();

  /// @param permissions empty without access control
  /// @param agentToken reads other nodes for checks of the configuration that have no token
  /// @param agentless `agentless.enabled`
  public LocalAliasSource(
      LocalState state,
      CatalogCheckSource catalog,
      Optional<TokenSource> permissions,
      Supplier<String> agentToken,
      boolean agentless,
      Timers timers) {
    this.state = state;
    this.catalog = catalog;
    this.permissions = permissions;
    this.agentToken = agentToken;
    this.agentless = agentless;
    this.timers = timers;
    updates = new AliasUpdates(timers);
    var _ = state.changes().ofChecks(this::checksChanged); // lasts as long as the state
  }

  private void checksChanged(String serviceId) {
    List<LocalWatch> watches;
    synchronized (byTarget) {
      watches =
          serviceId.isEmpty() // the checks of the node count for every target
              ? byTarget.values().stream().flatMap(Set::stream).toList()
              : List.copyOf(byTarget.getOrDefault(FoldedName.of(serviceId), Set.of()));
    }
    if (!watches.isEmpty()) {
      updates.request(watches);
    }
  }

  @Override
  public AliasWatch watch(
      CheckDefinition check, Probe.Alias target, Consumer<Optional<List<Aliased>>> changed) {
    boolean isLocal =
        target.node().isEmpty() || FoldedName.same(target.node(), state.node().name());
    return isLocal
        ? new LocalWatch(check.id(), target.serviceId(), changed).start()
        : watchCatalog(check.id(), target, changed);
  }

  private AliasWatch watchCatalog(
      String aliasId, Probe.Alias target, Consumer<Optional<List<Aliased>>> changed) {
    return catalog.watch(target, () -> callerToken(aliasId).orElseGet(agentToken), changed);
  }

  /// As [LocalState#callerToken]; the anonymous token for a check that was just removed.
  private Optional<String> callerToken(String checkId) {
    return state.check(checkId).map(state::callerToken).orElseGet(() -> Optional.of(""));
  }

  /// Threading: [#run] is called by one thread at a time.
  private final class LocalWatch implements AliasUpdates.Update {
    private final String aliasId;
    private final String serviceId;
    private final Consumer<Optional<List<Aliased>>> changed;

    /// Set when the token's permissions were just fetched, so that a denial is final.
    private final AtomicBoolean refreshed = new AtomicBoolean();

    private volatile boolean closed;
    private @Nullable Scheduled retry;
    private @Nullable AgentlessWatch instance; // while the local state lacks the service
    private boolean wasLocal;

    LocalWatch(String aliasId, String serviceId, Consumer<Optional<List<Aliased>>> changed) {
      this.aliasId = aliasId;
      this.serviceId = serviceId;
      this.changed = changed;
    }

    AliasWatch start() {
      FoldedName target = FoldedName.of(serviceId);
      synchronized (byTarget) {
        byTarget.computeIfAbsent(target, _ -> new LinkedHashSet<>()).add(this);
      }
      update();
      return () -> {
        closed = true;
        synchronized (byTarget) {
          byTarget.computeIfPresent(
              target, (_, watches) -> watches.remove(this) && watches.isEmpty() ? null : watches);
        }
        update(); // closes the watch of an agentless instance
      };
    }

    private void update() {
      updates.request(List.of(this));
    }

    @Override
    public int run() {
      if (!closed && agentless && !serviceId.isEmpty() && state.service(serviceId).isEmpty()) {
        followAgentless();
        return 0;
      }
      if (instance != null) {
        instance.watch.close();
        instance = null;
      }
      if (closed) {
        return 0;
      }
      wasLocal = true;
      Optional<List<LocalCheck>> checks =
          serviceId.isEmpty() || state.service(serviceId).isPresent()
              ? Optional.of(state.checksOf(serviceId))
              : Optional.empty();
      List<LocalCheck> ofNode = serviceId.isEmpty() ? List.of() : state.checksOf("");
      report(checks, ofNode);
      return checks.map(List::size).orElse(0) + ofNode.size();
    }

    /// Before the first answer of the servers, a new alias check keeps its status. One whose local
    /// service was removed turns critical, because they may not answer for a long time.
    private void followAgentless() {
      if (instance == null) {
        instance = new AgentlessWatch();
        if (wasLocal && !instance.isAnswered) {
          changed.accept(Optional.empty());
        }
      }
      if (instance.isAnswered) {
        changed.accept(instance.checks);
      }
    }

    /// Keeps the latest answer of the servers for the next [#run], so that only one thread reports.
    private final class AgentlessWatch {
      volatile Optional<List<Aliased>> checks = Optional.empty();
      volatile boolean isAnswered;
      final AliasWatch watch =
          watchCatalog(
              aliasId,
              new Probe.Alias(AgentlessNode.NAME, serviceId),
              found -> {
                checks = found;
                isAnswered = true;
                update();
              });
    }

    private void report(Optional<List<LocalCheck>> checks, List<LocalCheck> ofNode) {
      Optional<String> token = permissions.flatMap(_ -> callerToken(aliasId));
      boolean isFinal = refreshed.getAndSet(false);
      boolean wasDenied = retry != null;
      if (retry != null) {
        retry.cancel();
        retry = null;
      }
      if (token.isEmpty() || checks.isEmpty() || mayRead(token.get(), checks.get())) {
        changed.accept(
            checks.map(own -> Stream.concat(withoutAlias(own), inherited(ofNode, token)).toList()));
        return;
      }
      var refresh =
          isFinal
              ? Optional.<CompletableFuture<Void>>empty()
              : permissions.orElseThrow().refresh(token.get());
      retry = wasDenied || refresh.isEmpty() ? timers.after(RETRY_PAUSE, this::update) : null;
      if (refresh.isPresent()) {
        var _ =
            refresh
                .get()
                .whenComplete((_, _) -> {
                  refreshed.set(true);
                  update();
                });
        return;
      }
      if (!wasDenied) {
        LOG.atWarn()
            .addKeyValue("check", aliasId)
            .log("the token of an alias check may not read its target");
      }
      changed.accept(Optional.empty());
    }

    /// The checks are tested too, because the service may have been replaced since they were read.
    private boolean mayRead(String token, List<LocalCheck> checks) {
      if (serviceId.isEmpty()) {
        return mayReadNode(token);
      }
      return authenticate(token)
          .filter(caller ->
              Stream.concat(
                      state.service(serviceId).map(it -> it.service().name()).stream(),
                      checks.stream().map(it -> it.check().serviceName()))
                  .allMatch(name -> caller.has(AgentPermissions.toReadService(name))))
          .isPresent();
    }

    private boolean mayReadNode(String token) {
      return authenticate(token)
          .filter(caller -> caller.has(AgentPermissions.toReadNode(state.node().name())))
          .isPresent();
    }

    private Optional<Caller> authenticate(String token) {
      try {
        return Optional.of(permissions.orElseThrow().authenticate(token));
      } catch (ApiException _) {
        return Optional.empty(); // The token does not exist, or is not known here yet.
      }
    }

    private Stream<Aliased> withoutAlias(List<LocalCheck> checks) {
      return checks.stream()
          .filter(check -> !FoldedName.same(check.id(), aliasId))
          .map(check -> ofLocal(check));
    }

    /// Returns the checks of the node that count for a service. Alias checks do not, because two of
    /// them would keep each other critical. Without `node:read`, a token learns only the status.
    private Stream<Aliased> inherited(List<LocalCheck> ofNode, Optional<String> token) {
      boolean isVisible = ofNode.isEmpty() || token.isEmpty() || mayReadNode(token.get());
      return ofNode.stream()
          .filter(it -> it.definition() == null || !it.definition().isAlias())
          .map(it -> ofLocal(it))
          .map(it -> isVisible ? it : concealed(it));
    }
  }

  /// A check that is critical only because it has no result yet gets an output that says so.
  private Aliased ofLocal(LocalCheck local) {
    Check check = local.check();
    boolean isStarting =
        (check.status().equals(Check.CRITICAL) && GraceOutput.matches(check.output()))
            || (PendingChecks.isAmbiguous(check)
                && local.definition() != null
                && !state.hasResult(check.id()));
    return aliased(isStarting ? check.withResult(check.status(), StartingOutput.TEXT) : check);
  }

  private static Aliased concealed(Aliased check) {
    String output = DiscardedOutput.of(check.output());
    return new Aliased("", "a check of the node", check.status(), output);
  }

  static Aliased aliased(Check check) {
    return new Aliased(
        check.id(),
        check.name(),
        CheckStatus.of(check.status()).orElse(CheckStatus.CRITICAL),
        check.output());
  }
}
