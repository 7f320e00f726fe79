package org.consulkv.server.discovery.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Reads how the selected instances of a service differ from those that a stream has. They are a
/// view of their own, whose history knows which instances the stream has had.
///
/// Streams with the same position and selection share the result.
///
/// @param selection without `near`
/// @param index that of the stream's position
/// @param scope the [Difference#scope] of that position
public record InstanceChanges(
    HealthReads.Instances selection, long index, String scope, ViewHistory history)
    implements ViewRead<Health, InstanceChanges.Difference> {

  /// The result.
  ///
  /// @param scope a hash of everything besides the index that determines the instances: the
  ///   timeline, the permissions, the selection and the verdict of the threshold
  /// @param isReset whether the stream must forget its instances, and `changed` has all
  /// @param examined the number of instances of the service, on which the cost of a change depends
  public record Difference(
      long index,
      String scope,
      boolean isReset,
      boolean belowThreshold,
      List<InstanceName> removed,
      List<Health> changed,
      int examined) {
    public int size() {
      return removed.size() + changed.size();
    }
  }

  @Override
  public Optional<Subject<Health>> subject() {
    return Optional.of(service());
  }

  private ServiceSubject service() {
    return new ServiceSubject(selection.service());
  }

  @Override
  public Permission permission(Context context) {
    return service().permission(context);
  }

  @Override
  public ResultFilter<Difference> filter() {
    return ResultFilter.whileReading(service()::mayReadAll);
  }

  /// A reset ends every wait, because the index of another scope means nothing.
  @Override
  public Indexed<Difference> evaluate(ReadContext context) {
    View<Health> all = new CurrentView<>(service()).evaluate(context).value();
    Difference difference = select(all, context.snapshot());
    return new Indexed<>(difference.isReset ? Long.MAX_VALUE : difference.index, difference);
  }

  @Override
  public boolean acceptsLastKnown() {
    return false;
  }

  @Override
  public boolean isOutdatedBy(View<Health> all) {
    return !scope.equals(HexFormat.of().toHexDigits(scopeOf(all)));
  }

  @Override
  public Difference select(View<Health> all, Snapshot meter) {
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
    return new Difference(
        end,
        current,
        known.isEmpty(),
        isBelowThreshold(all),
        changes.removed().stream().map(InstanceName::decode).toList(),
        selection.addresses().health(changes.changed()),
        all.rows().size());
  }

  private List<Health> selected(View<Health> all, Snapshot meter) {
    List<Health> tagged = CatalogReads.tagged(meter, all.rows(), Health::service, selection.tags());
    List<Health> matching = selection.options().of(meter, tagged, Health::node);
    return InstanceSet.of(all).with(matching).admittedBy(selection.health()).instances();
  }

  @Override
  public boolean isBelowThreshold(View<Health> all) {
    return selection.isBelowThreshold(all);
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
            isBelowThreshold(all) ? position.thresholdPercent() : 0,
            service().name(),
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
