package org.consulkv.simulator.workload.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;

/// The service and its folder in one committed state.
record Catalog(long index, List<Instance> instances, List<Check> checks, List<KvEntry> keys) {
  static final Catalog EMPTY = new Catalog(0, List.of(), List.of(), List.of());

  static Catalog of(Snapshot state) {
    List<Health> all = CatalogQueries.health(state, WatchSet.NONE, Settings.SERVICE).value();
    return new Catalog(
        state.index(),
        all.stream().map(Catalog::instance).toList(),
        all.stream().flatMap(it -> it.checks().stream()).toList(),
        state.prefix(KvTable.ID, Bytes.utf8(Settings.PREFIX), WatchSet.NONE).toList());
  }

  private static Instance instance(Health health) {
    List<JsonObject> checks =
        health.checks().stream()
            .map(it ->
                new JsonObject()
                    .put("CheckID", it.id())
                    .put("ServiceID", it.serviceId())
                    .put("Status", it.status())
                    .put("Notes", it.notes())
                    .put("Output", it.output()))
            .toList();
    return Instance.of(
        new JsonObject()
            .put("Service", new JsonObject().put("ID", health.service().id()))
            .put("Checks", checks));
  }

  Optional<Instance> instance(String id) {
    return instances.stream().filter(it -> it.id().equals(id)).findFirst();
  }

  boolean isIn(String id, Instance.State state) {
    return instance(id).filter(it -> it.state() == state).isPresent();
  }

  long passing() {
    return instances.stream().filter(it -> it.state() == Instance.State.PASSING).count();
  }

  /// Whether the probe of an instance shows a failure.
  boolean probeFails(String id) {
    return checks.stream()
        .anyMatch(
            it -> it.id().equals("service:" + id + ":tcp") && it.status().equals(Check.CRITICAL));
  }

  Stream<Revision> refusals() {
    return instances.stream()
        .map(Instance::publication)
        .filter(Objects::nonNull)
        .flatMap(Publication::refused);
  }

  Optional<KvEntry> key(String name) {
    return keys.stream()
        .filter(it -> new String(it.keyBytes(), UTF_8).equals(Settings.PREFIX + name))
        .findFirst();
  }

  /// Empty if there is no such key.
  String value(String name) {
    return key(name).map(it -> new String(it.valueBytes(), UTF_8)).orElse("");
  }
}
