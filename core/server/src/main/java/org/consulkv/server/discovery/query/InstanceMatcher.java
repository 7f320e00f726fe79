package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.Map;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.jspecify.annotations.Nullable;

/// Decides which instances match a prepared query.
public final class InstanceMatcher {
  private static final int COMPARISONS_PER_ROW = 4;

  private InstanceMatcher() {}

  /// Whether the instance meets all conditions apart from [#isHealthy].
  static boolean selects(ServiceQuery target, Health instance) {
    return hasAll(instance.node().meta(), target.nodeMeta())
        && hasAll(instance.service().meta(), target.serviceMeta())
        && isTagged(instance, target.tags());
  }

  /// The comparisons that both tests may need, in units of the time to visit a row.
  static long cost(ServiceQuery target, Health instance) {
    long tags = size(target.tags()) * (1 + size(instance.service().tags()));
    long checks = size(target.ignoreCheckIds()) * instance.checks().size();
    return (tags + checks) / COMPARISONS_PER_ROW;
  }

  private static long size(@Nullable List<String> list) {
    return list == null ? 0 : list.size();
  }

  public static boolean isHealthy(ServiceQuery target, Health instance, boolean belowThreshold) {
    List<String> ignored = target.ignoreCheckIds() == null ? List.of() : target.ignoreCheckIds();
    for (Check check : instance.checks()) {
      boolean fails = HealthFilter.of(target.onlyPassing()).excludes(check, belowThreshold);
      if (fails && ignored.stream().noneMatch(id -> FoldedName.same(id, check.id()))) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasAll(
      @Nullable Map<String, String> meta, @Nullable Map<String, String> required) {
    return required == null
        || required.isEmpty()
        || (meta != null && meta.entrySet().containsAll(required.entrySet()));
  }

  /// An instance must have all tags, except those with a leading `!`, which it must not have. Case
  /// is ignored.
  private static boolean isTagged(Health instance, @Nullable List<String> required) {
    List<String> tags = instance.service().tags() == null ? List.of() : instance.service().tags();
    for (String tag : required == null ? List.<String>of() : required) {
      boolean unwanted = tag.startsWith("!");
      String name = unwanted ? tag.substring(1) : tag;
      if (tags.stream().anyMatch(it -> FoldedName.same(name, it)) == unwanted) {
        return false;
      }
    }
    return true;
  }
}
