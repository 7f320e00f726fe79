package org.consulkv.mesh.intention;

import static org.consulkv.state.configentry.ConfigEntry.SERVICE_INTENTIONS;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.WatchSet;

/// Queries on intentions. Lists have the highest precedence first. Names are compared by their
/// [FoldedName].
public final class IntentionQueries {
  private static final Comparator<Intention> ORDER =
      Comparator.comparingInt(Intention::precedence)
          .reversed()
          .thenComparing(Intention::source)
          .thenComparing(Intention::destination);

  /// The memory of a result is estimated from its rows. One row may hold thousands of intentions,
  /// and each becomes an object of its own.
  private static final int ROWS_PER_INTENTION = 5;

  private IntentionQueries() {}

  public static List<Intention> all(Snapshot snapshot, WatchSet watches) {
    return list(snapshot, stored(snapshot, watches));
  }

  public static Optional<Intention> byId(Snapshot snapshot, WatchSet watches, String id) {
    return stored(snapshot, watches)
        .filter(each -> !id.isEmpty() && each.id().equals(id))
        .findFirst();
  }

  public static Optional<Intention> exact(
      Snapshot snapshot, WatchSet watches, String source, String destination) {
    return stored(snapshot, watches, destination)
        .filter(each -> FoldedName.same(each.source(), source))
        .findFirst();
  }

  /// The intentions that apply to calls from a service.
  public static List<Intention> from(Snapshot snapshot, WatchSet watches, String source) {
    return list(snapshot, stored(snapshot, watches).filter(each -> appliesTo(each, source)));
  }

  /// The intentions that apply to calls to a service.
  public static List<Intention> to(Snapshot snapshot, WatchSet watches, String destination) {
    return list(snapshot, protecting(snapshot, watches, destination));
  }

  /// The intention that decides about a connection; empty if the default policy does.
  public static Optional<Intention> deciding(
      Snapshot snapshot, WatchSet watches, String source, String destination) {
    return protecting(snapshot, watches, destination)
        .filter(each -> appliesTo(each, source))
        .min(ORDER);
  }

  private static List<Intention> list(Snapshot snapshot, Stream<Intention> intentions) {
    List<Intention> sorted = intentions.sorted(ORDER).toList();
    snapshot.visit((long) ROWS_PER_INTENTION * sorted.size());
    return sorted;
  }

  private static Stream<Intention> protecting(
      Snapshot snapshot, WatchSet watches, String destination) {
    return Stream.of(destination, Intention.WILDCARD)
        .distinct()
        .flatMap(name -> stored(snapshot, watches, name));
  }

  private static boolean appliesTo(Intention intention, String source) {
    return FoldedName.same(intention.source(), source)
        || intention.source().equals(Intention.WILDCARD);
  }

  private static Stream<Intention> stored(Snapshot snapshot, WatchSet watches, String destination) {
    return ConfigQueries.get(snapshot, watches, SERVICE_INTENTIONS, destination).value().stream()
        .flatMap(IntentionQueries::sources);
  }

  private static Stream<Intention> stored(Snapshot snapshot, WatchSet watches) {
    return ConfigQueries.list(snapshot, watches, SERVICE_INTENTIONS).value().stream()
        .flatMap(IntentionQueries::sources);
  }

  private static Stream<Intention> sources(ConfigEntry entry) {
    Fields meta = entry.data().object("Meta");
    return entry.data().objects("Sources").stream()
        .map(source ->
            new Intention(entry.name(), source, meta, entry.createIndex(), entry.modifyIndex()));
  }
}
