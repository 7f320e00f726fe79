package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.registry.local.CatalogItem.OfCheck;
import org.consulkv.registry.local.CatalogItem.OfNode;
import org.consulkv.registry.local.CatalogItem.OfService;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.PendingChecks;

/// Combines unsynced items to changes of the catalog: a service with its checks, the checks of the
/// node together, and any other check alone. Each change includes the node if that is unsynced,
/// because any of them may arrive first.
///
/// Each change has one ACL token: that of the caller who registered the item. Only checks with the
/// same token are combined. Deregistrations use the agent's token, because the caller's may have
/// expired, but remove only an entry of the service for which the caller was authorized.
///
/// Threading: confined to one call under the lock of the local state.
public final class SyncPlan {
  private static final int MAX_CHECKS_PER_STEP = 256;

  private final Node node;
  private final Map<String, LocalService> services;
  private final Map<String, LocalCheck> checks;
  private final Set<String> withResult;
  private final UnsyncedItems unsynced;
  private final UnlistedFailures unlisted;
  private final AgentTokens tokens;
  private final OfNode self;
  private final boolean withNode;
  private final Set<CatalogItem> planned = new HashSet<>();
  private final List<SyncStep> steps = new ArrayList<>();

  SyncPlan(
      Node node,
      Map<String, LocalService> services,
      Map<String, LocalCheck> checks,
      Set<String> withResult,
      UnsyncedItems unsynced,
      UnlistedFailures unlisted,
      AgentTokens tokens) {
    this.unlisted = unlisted;
    this.node = node;
    this.services = services;
    this.checks = checks;
    this.withResult = withResult;
    this.unsynced = unsynced;
    this.tokens = tokens;
    self = new OfNode(node.name());
    withNode = unsynced.isDue(self);
  }

  /// Leaves out checks that have to wait for the change of their service.
  ///
  /// @param checksOf returns the ids of a service's checks, or those of the node for an empty id
  List<SyncStep> steps(java.util.function.Function<String, Set<String>> checksOf) {
    List<CatalogItem> items = unsynced.items();
    for (CatalogItem item : items) {
      if (item instanceof OfService(String id)) {
        service(id, checksOf.apply(id));
      }
    }
    for (CatalogItem item : items) {
      if (item instanceof OfCheck(String id) && !planned.contains(item)) {
        LocalCheck check = checks.get(id);
        if (check == null) {
          step(
              new Deregister(node.name(), "", id, unsynced.owner(item)),
              List.of(item),
              tokens.agent());
        } else if (!planned.contains(new OfService(check.serviceId()))) {
          Set<String> together = new LinkedHashSet<>(Set.of(id));
          if (check.serviceId().isEmpty()) {
            together.addAll(checksOf.apply(""));
          }
          register(Optional.empty(), together, token(check));
        }
      }
    }
    if (withNode && !planned.contains(self)) {
      register(Optional.empty(), Set.of(), tokens.agent());
    }
    return steps;
  }

  /// Returns a change of only the node if other changes have other tokens, which need not permit
  /// writing the node, or if it was refused, which another item of its change may have caused.
  List<SyncStep> nodeFirst() {
    String own = tokens.agent();
    if (withNode
        && (unsynced.isRefused(self)
            || unsynced.items().stream()
                .anyMatch(item -> !item.equals(self) && !own.equals(token(item))))) {
      register(Optional.empty(), Set.of(), own);
    }
    return steps;
  }

  private String token(CatalogItem item) {
    return switch (item) {
      case OfNode _ -> tokens.agent();
      case OfService(String id) -> {
        LocalService service = services.get(id);
        yield service == null ? tokens.agent() : token(service);
      }
      case OfCheck(String id) -> {
        LocalCheck check = checks.get(id);
        yield check == null ? tokens.agent() : token(check);
      }
    };
  }

  String token(LocalService service) {
    return tokens.registration(service.token(), service.origin() == Origin.LOCAL);
  }

  /// A check of the configuration without a token has that of its service. So has maintenance mode
  /// that the leader has authorized; that of the node has the agent's token.
  String token(LocalCheck check) {
    boolean fromFile = check.origin() == Origin.LOCAL;
    LocalService service = services.get(check.serviceId());
    if (check.definition() == null && check.token().equals(LocalCheck.FROM_LEADER)) {
      return service == null ? tokens.agent() : token(service);
    }
    return fromFile && service != null && check.token().isEmpty()
        ? token(service)
        : tokens.registration(check.token(), fromFile);
  }

  private void service(String id, Set<String> itsChecks) {
    LocalService service = services.get(id);
    if (service == null) {
      CatalogItem item = new OfService(id);
      step(
          new Deregister(node.name(), id, "", unsynced.owner(item)), List.of(item), tokens.agent());
    } else {
      register(Optional.of(service), itsChecks, token(service));
    }
  }

  /// Registers the unsynced ones of the checks that use the given token, with the given service.
  private void register(Optional<LocalService> service, Set<String> ids, String token) {
    List<CatalogItem> items = new ArrayList<>();
    List<Check> changed = new ArrayList<>();
    if (withNode) {
      items.add(self);
    }
    service.ifPresent(it -> items.add(new OfService(it.id())));
    for (String id : ids) {
      CatalogItem item = new OfCheck(id);
      LocalCheck check = checks.get(id);
      if (check != null
          && changed.size() < MAX_CHECKS_PER_STEP
          && !planned.contains(item)
          && unsynced.version(item) != null
          && token.equals(token(check))) {
        items.add(item);
        changed.add(unlisted.published(check));
      }
    }
    step(
        new Register(
            node, !withNode, service.map(LocalService::service), changed, pending(changed)),
        items,
        token);
  }

  private Optional<PendingChecks> pending(List<Check> changed) {
    List<String> ambiguous =
        changed.stream().filter(PendingChecks::isAmbiguous).map(Check::id).toList();
    return ambiguous.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PendingChecks(ambiguous.stream().filter(id -> !withResult.contains(id)).toList()));
  }

  private void step(CatalogCommand command, List<CatalogItem> items, String token) {
    Map<CatalogItem, Long> covers = new HashMap<>();
    for (CatalogItem item : items) {
      planned.add(item);
      covers.put(item, unsynced.required(item));
    }
    steps.add(new SyncStep(command, covers, token));
  }

  /// A change of the catalog.
  ///
  /// @param covers the items that are synced after the change, with their versions
  /// @param token the secret of the ACL token for the change; empty for none
  public record SyncStep(CatalogCommand command, Map<CatalogItem, Long> covers, String token) {
    public SyncStep {
      covers = Collections.unmodifiableMap(new LinkedHashMap<>(covers));
    }

    /// The version of an item that the step covers.
    public long version(CatalogItem item) {
      return Objects.requireNonNull(covers.get(item));
    }

    /// Without the token, because the text may be logged.
    @Override
    public String toString() {
      return "SyncStep[" + command + "]";
    }
  }
}
