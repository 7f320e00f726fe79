package org.consulkv.server.discovery.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.server.engine.view.ChangeRead;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Reads how the selected instances of a service differ from those that a stream has. They are a
/// view of their own, whose history knows which instances the stream has had.
///
/// Streams with the same position and selection share the result.
///
/// @param selection without `near`
/// @param index that of the stream's position
/// @param scope that of this position: a hash of everything besides the index that determines the
///   instances, which is the timeline, the permissions, the selection and the threshold's verdict
public record InstanceChanges(HealthReads.Instances selection, long index, String scope)
    implements ChangeRead<Health> {
  /// Each change visits all instances of the service. From this number on, its streams pause.
  private static final int LARGE_SERVICE = 1000;

  @Override
  public ServiceSubject rows() {
    return new ServiceSubject(selection.service());
  }

  /// Another scope ends every wait, because its index means nothing.
  @Override
  public long blockingIndex(View<Health> all) {
    return scope.equals(HexFormat.of().toHexDigits(scopeOf(all))) ? all.index() : Long.MAX_VALUE;
  }

  /// The ids of removed instances are those of [InstanceName#decode].
  @Override
  public Difference<Health> select(View<Health> all, Snapshot meter, ViewHistory history) {
    long hash = scopeOf(all);
    String current = HexFormat.of().toHexDigits(hash);
    View<Health> selected =
        history.selection(all, hash, InstanceName::encode, () -> selected(all, meter));
    Optional<Changes<Health>> known = Optional.empty();
    long end = selected.index();
    if (current.equals(scope)) {
      end = Math.max(end, index); // a stale agent may be behind the stream
      known =
          selected.changesSince(
              new Position(all.position().timeline(), hash, Math.min(index, selected.index())));
    }
    Changes<Health> changes = known.orElseGet(() -> new Changes<>(selected.rows(), List.of()));
    return new Difference<>(
        end,
        current,
        known.isEmpty(),
        known.isEmpty() && selection.isBelowThreshold(all) ? Optional.of(true) : Optional.empty(),
        new Changes<>(selection.addresses().health(changes.changed()), changes.removed()),
        Map.of(),
        all.rows().size() >= LARGE_SERVICE);
  }

  private List<Health> selected(View<Health> all, Snapshot meter) {
    List<Health> tagged = CatalogReads.tagged(meter, all.rows(), Health::service, selection.tags());
    List<Health> matching = selection.options().of(meter, tagged, Health::node);
    return InstanceSet.of(all).with(matching).admittedBy(selection.health()).instances();
  }

  /// The hash is cryptographic, because it selects a history: callers must not be able to choose
  /// it.
  private long scopeOf(View<Health> all) {
    MessageDigest hash = Sha256.newDigest();
    Position position = all.position();
    Stream<Object> parts =
        Stream.of(
            position.timeline(),
            position.permissions(),
            selection.isBelowThreshold(all) ? position.thresholdPercent() : 0,
            rows().name(),
            selection.health(),
            selection.options().filter(),
            selection.addresses().reader(),
            selection.tags().size());
    Stream<String> meta =
        new TreeMap<>(selection.options().nodeMeta())
            .entrySet().stream().flatMap(pair -> Stream.of(pair.getKey(), pair.getValue()));
    Stream.concat(parts.map(String::valueOf), Stream.concat(selection.tags().stream(), meta))
        .forEach(part -> hash.update((part.length() + ":" + part).getBytes(UTF_8)));
    return ByteBuffer.wrap(hash.digest()).getLong();
  }
}
