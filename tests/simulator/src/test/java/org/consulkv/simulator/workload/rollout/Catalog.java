package org.consulkv.simulator.workload.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.folder.FolderWatch;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.VersionNames;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RolloutSecret;
import org.consulkv.state.radix.WatchSet;

/// The service and its folder in one committed state.
///
/// @param instances with digests in place of the published names of versions
record Catalog(
    long index,
    List<Instance> instances,
    List<Check> checks,
    List<KvEntry> keys,
    VersionNames names) {
  static final Catalog EMPTY = new Catalog(0, List.of(), List.of(), List.of(), VersionNames.PLAIN);

  static Catalog of(Snapshot state) {
    List<Health> all = CatalogQueries.health(state, WatchSet.NONE, Settings.SERVICE).value();
    var names = new VersionNames(RolloutSecret.of(state, Key.of(Settings.PREFIX)).orElse(""));
    return new Catalog(
        state.index(),
        all.stream().map(it -> instance(it).renamed(names::digest)).toList(),
        all.stream().flatMap(it -> it.checks().stream()).toList(),
        state.prefix(KvTable.ID, Bytes.utf8(Settings.PREFIX), WatchSet.NONE).toList(),
        names);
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

  /// Whether a check of the instance is critical, apart from its maintenance mode.
  boolean hasFailure(String id) {
    return checks.stream()
        .anyMatch(it ->
            it.serviceId().equals(id)
                && it.status().equals(Check.CRITICAL)
                && !Check.isMaintenance(it.id()));
  }

  /// The indexes of the keys that make files.
  List<Long> fileWrites() {
    return Stream.of(Settings.FILE, Settings.NOTES)
        .map(name -> key(name).map(KvEntry::modifyIndex).orElse(0L))
        .toList();
  }

  /// The digest of the files in the folder.
  String version() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (String name : List.of(Settings.FILE, Settings.NOTES)) {
      key(name).ifPresent(it -> files.put(name, it.valueBytes()));
    }
    return FolderWatch.version(files);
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
