package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations that read checks, and instances with their checks.
public final class HealthReads {
  private HealthReads() {}

  /// Selects checks: those of a node, of a service, or with a status.
  public sealed interface CheckSelection {
    Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches);

    record OnNode(String node) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.nodeChecks(snapshot, watches, node);
      }
    }

    record OfService(String service) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.serviceChecks(snapshot, watches, service);
      }
    }

    /// @param state the status; empty for all checks
    record InState(Optional<String> state) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.checksInState(snapshot, watches, state);
      }
    }
  }

  public record Checks(CheckSelection selection, ListOptions<Check> options)
      implements CatalogRead<List<Check>> {
    @Override
    public Indexed<List<Check>> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      Indexed<List<Check>> found = selection.in(snapshot, context.watches());
      long nodes = ListOptions.watchNodeMeta(snapshot, context.watches(), options.nodeMeta());
      return new Indexed<>(
          Math.max(found.index(), nodes),
          options.of(
              snapshot,
              CheckSecrets.checks(context.authorizer(), found.value()),
              check -> CatalogQueries.nodeOf(snapshot, check).orElse(null)));
    }

    @Override
    public ResultFilter<List<Check>> filter() {
      return CheckSecrets.guarding(ReadableResults.CHECKS);
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return options.isInNaturalOrder() && options.nodeMeta().isEmpty()
          ? snapshot.version(CatalogTables.CHECKS)
          : null;
    }
  }

  /// Which instances a request for a service returns.
  public enum Target {
    /// The instances of the service.
    DIRECT,
    /// The instances that the service mesh uses to reach it: proxies, services with native support,
    /// and terminating gateways.
    CONNECT,
    /// The instances of the ingress gateways in front of it.
    INGRESS;

    Indexed<List<Health>> find(ReadContext context, String service) {
      Snapshot snapshot = context.snapshot();
      return switch (this) {
        case DIRECT -> CatalogQueries.health(snapshot, context.watches(), service);
        case CONNECT -> GatewayQueries.meshHealth(snapshot, context.watches(), service);
        case INGRESS -> {
          context.capability(Replication.class).requireComplete(Replication.Data.CONFIG, snapshot);
          yield GatewayQueries.ingressHealth(snapshot, context.watches(), service);
        }
      };
    }

    /// Proxies and gateways are other services than the one that was asked for.
    <T> ResultFilter<T> guarding(ResultFilter<T> filter, String service) {
      return this == DIRECT
          ? CheckSecrets.guarding(filter, service)
          : CheckSecrets.guarding(filter);
    }

    /// Without it, a missing permission would look to a proxy like a service without instances.
    Permission permission(String service) {
      return this == DIRECT
          ? Permission.NONE
          : Permission.of(Resource.SERVICE, Access.READ, service);
    }
  }

  /// The instances of a service that have all of the tags. As in Consul, tags have no effect on
  /// [Target#CONNECT].
  public record Instances(
      String service,
      Target target,
      HealthFilter health,
      List<String> tags,
      ListOptions<Health> options,
      WanAddresses addresses)
      implements ViewRead<Health, List<Health>> {
    public Instances {
      tags = target == Target.CONNECT ? List.of() : tags;
    }

    @Override
    public Indexed<List<Health>> evaluate(ReadContext context) {
      Indexed<List<Health>> found = target.find(context, service);
      List<Health> shown = CheckSecrets.instances(context.authorizer(), found.value());
      InstanceSet all = InstanceSet.of(context.thresholds(), service, shown);
      if (all.belowThreshold()
          && health != HealthFilter.ANY
          && context.authorizer().allows(Resource.SERVICE, Access.READ, service)) {
        context.reportBelowThreshold();
      }
      return new Indexed<>(
          found.index(), select(all, options, context.authorizer(), context.snapshot()));
    }

    @Override
    public Optional<Subject<Health>> subject() {
      return Optional.of(InstanceLookup.subject(service, target, options.near()));
    }

    @Override
    public List<Health> select(View<Health> view, Snapshot meter, ViewHistory history) {
      return select(InstanceSet.of(view), options.unsorted(), Authorizer.UNRESTRICTED, meter);
    }

    @Override
    public boolean isBelowThreshold(View<Health> view) {
      return health != HealthFilter.ANY && view.head().belowThreshold();
    }

    private List<Health> select(
        InstanceSet all, ListOptions<Health> selection, Authorizer caller, Snapshot snapshot) {
      List<Health> tagged = CatalogReads.tagged(snapshot, all.instances(), Health::service, tags);
      List<Health> selected = selection.of(snapshot, tagged, Health::node);
      return addresses.health(admitted(all.with(selected), caller));
    }

    /// Instances that the caller may not read do not count, but stay for the result's filter.
    private List<Health> admitted(InstanceSet selected, Authorizer caller) {
      List<Health> instances = selected.instances();
      if (health == HealthFilter.ANY) {
        return instances;
      }
      boolean below =
          selected.belowThreshold()
              && selected
                  .with(ResultFilter.readable(caller, instances, CatalogPermissions::mayRead))
                  .isBelowThresholdFor(health);
      return health == HealthFilter.PASSING && options.isInNaturalOrder()
          ? passingAsConsul(instances, below)
          : instances.stream().filter(one -> health.admits(one, below)).toList();
    }

    @Override
    public Permission permission(Context context) {
      return target.permission(service);
    }

    @Override
    public ResultFilter<List<Health>> filter() {
      return target.guarding(ReadableResults.HEALTH, service);
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return options.isInNaturalOrder() && target == Target.DIRECT
          ? CatalogQueries.serviceVersion(snapshot, service)
          : null;
    }

    /// Removes instances that do not pass. As in Consul, the last instance takes the place of a
    /// removed one, so that clients that use the first instance get the same one.
    private static List<Health> passingAsConsul(List<Health> instances, boolean belowThreshold) {
      List<Health> selected = new ArrayList<>(instances);
      for (int i = 0; i < selected.size(); ) {
        if (HealthFilter.PASSING.admits(selected.get(i), belowThreshold)) {
          i++;
          continue;
        }
        Health last = selected.removeLast();
        if (i < selected.size()) {
          selected.set(i, last);
        }
      }
      return selected;
    }
  }
}
