package org.consulkv.server.discovery.catalog;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.StatusHistory;
import org.jspecify.annotations.Nullable;

/// The reads of [HealthReads] with the changes of each check's status: `?details`.
public final class HealthDetails {
  private HealthDetails() {}

  public record DetailedCheck(Check check, StatusHistory history) {
    public static final JsonMapping<DetailedCheck> JSON =
        JsonMapping.of(DetailedCheck.class)
            .include("check", CatalogJson.CHECK)
            .include("history", StatusHistoryJson.HISTORY);

    public static final Selectors<DetailedCheck> SELECTORS = Selectors.of(JSON);
  }

  /// @param histories those of all instances of a result, which share the checks of their nodes
  public record DetailedHealth(Health health, Function<Check, StatusHistory> histories) {
    public static final JsonMapping<DetailedHealth> JSON =
        JsonMapping.of(DetailedHealth.class)
            .include("health", InstanceJson.HEALTH.without("Checks"))
            .computed("Checks", DetailedCheck.JSON.list(), DetailedHealth::checks);

    public static final Selectors<DetailedHealth> SELECTORS = Selectors.of(JSON);

    /// The result does not refer to the snapshot, which a slow client would keep in memory.
    public static List<DetailedHealth> of(Snapshot snapshot, List<Health> instances) {
      IdentityHashMap<Check, StatusHistory> all = new IdentityHashMap<>();
      for (Health instance : instances) {
        for (Check check : instance.checks()) {
          all.computeIfAbsent(check, _ -> CheckHistory.of(snapshot, check));
        }
      }
      Function<Check, StatusHistory> histories =
          check -> all.getOrDefault(check, StatusHistory.EMPTY);
      return instances.stream().map(instance -> new DetailedHealth(instance, histories)).toList();
    }

    private List<DetailedCheck> checks() {
      return health.checks().stream()
          .map(check -> new DetailedCheck(check, histories.apply(check)))
          .toList();
    }
  }

  /// @param selected replaces the filter of the plain read, and can also select the details
  public record Checks(HealthReads.Checks plain, Filter<DetailedCheck> selected)
      implements CatalogRead<List<DetailedCheck>> {
    @Override
    public Indexed<List<DetailedCheck>> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      return plain
          .evaluate(context)
          .map(found ->
              selected.of(
                  found.stream()
                      .map(check -> new DetailedCheck(check, CheckHistory.of(snapshot, check)))
                      .toList()));
    }

    @Override
    public ResultFilter<List<DetailedCheck>> filter() {
      return CheckSecrets.guarding(ReadableResults.DETAILED_CHECKS);
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return plain.version(snapshot);
    }
  }

  /// @param selected replaces the filter of the plain read, and can also select the details
  public record Instances(HealthReads.Instances plain, Filter<DetailedHealth> selected)
      implements CatalogRead<List<DetailedHealth>> {
    @Override
    public Indexed<List<DetailedHealth>> evaluate(ReadContext context) {
      return plain
          .evaluate(context)
          .map(found -> selected.of(DetailedHealth.of(context.snapshot(), found)));
    }

    @Override
    public ResultFilter<List<DetailedHealth>> filter() {
      return plain.target().guarding(ReadableResults.DETAILED_HEALTH, plain.service());
    }

    @Override
    public Permission permission(Context context) {
      return plain.permission(context);
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return plain.version(snapshot);
    }
  }
}
