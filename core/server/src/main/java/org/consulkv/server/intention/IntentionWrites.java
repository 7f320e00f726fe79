package org.consulkv.server.intention;

import static org.consulkv.state.configentry.ConfigEntry.SERVICE_INTENTIONS;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.ports.Clock;
import org.consulkv.server.Server;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.configentry.ConfigEntries;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;

/// Changes single sources of `service-intentions` entries. Each change is a compare-and-set of the
/// entry, repeated on a conflict, so that concurrent changes do not overwrite each other.
///
/// Threading: thread-safe.
public final class IntentionWrites {
  public static final String NOT_FOUND = "Intention not found";

  private static final int MAX_ATTEMPTS = 100;
  private static final List<String> LEGACY_FIELDS =
      List.of(Intention.ID, Intention.META, Intention.CREATED, Intention.UPDATED);

  /// Intentions have no conflicts with other entries, so no error has to name a service.
  private static final Authorizer NO_RIGHTS = Authorizer.of(List.of(), false);

  private final Server server;
  private final Clock clock;
  private final Executor executor;

  /// @param executor keeps validation off the thread that applies commands
  public IntentionWrites(Server server, Clock clock, Executor executor) {
    this.server = server;
    this.clock = clock;
    this.executor = executor;
  }

  /// Creates or replaces the intention with the source's name. A replaced one loses its id.
  public CompletableFuture<Void> put(String destination, Fields source) {
    return change(
        destination,
        sources -> {
          if (source.has("Permissions")) {
            requireHttp(server.reads().snapshot(), destination);
          }
          int index = indexOf(sources, "Name", source.text("Name"));
          if (index < 0) {
            sources.add(source);
          } else {
            sources.set(index, source);
          }
        });
  }

  /// Creates an intention with an id. Fails if there is one for the same two services.
  public CompletableFuture<Void> create(String destination, String id, Fields source) {
    String now = clock.now().toString();
    return change(destination, sources -> sources.add(withId(source, id, now, now)));
  }

  public CompletableFuture<Void> update(Intention before, Fields source) {
    Fields after =
        withId(
            source, before.id(), before.fields().text(Intention.CREATED), clock.now().toString());
    return change(
        before.destination(),
        sources -> {
          int index = indexOf(sources, Intention.ID, before.id());
          if (index < 0) {
            throw new ApiException(ErrorKind.NOT_FOUND, NOT_FOUND);
          }
          sources.set(index, after);
        });
  }

  /// An intention that does not exist counts as deleted.
  public CompletableFuture<Void> delete(String destination, String source) {
    return change(
        destination,
        sources -> sources.removeIf(each -> FoldedName.same(each.text("Name"), source)));
  }

  public CompletableFuture<Void> deleteById(String destination, String id) {
    return change(
        destination, sources -> sources.removeIf(each -> each.text(Intention.ID).equals(id)));
  }

  private static Fields withId(Fields source, String id, String created, String updated) {
    return source
        .with(Intention.ID, new Text(id))
        .with(Intention.CREATED, new Text(created))
        .with(Intention.UPDATED, new Text(updated));
  }

  private static int indexOf(List<Fields> sources, String field, String value) {
    return sources.stream()
        .map(source -> FoldedName.of(source.text(field)))
        .toList()
        .indexOf(FoldedName.of(value));
  }

  /// @throws ApiException if the entry has intentions with permissions for a service without HTTP
  public static void requireMatchingProtocol(Snapshot snapshot, ConfigEntry entry) {
    if (entry.kind().equals(SERVICE_INTENTIONS)
        && entry.data().objects("Sources").stream().anyMatch(source -> source.has("Permissions"))) {
      requireHttp(snapshot, entry.name());
    }
  }

  private static void requireHttp(Snapshot snapshot, String destination) {
    if (destination.equals(Intention.WILDCARD)) {
      throw new ApiException(
          ErrorKind.REFUSED, "Permissions cannot be specified for a wildcard destination");
    }
    String protocol = ConfigQueries.protocol(snapshot, WatchSet.NONE, destination);
    if (!List.of("http", "http2", "grpc").contains(protocol)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "service "
              + Quoting.go(destination)
              + " has protocol "
              + Quoting.go(protocol)
              + ", which is incompatible with L7 intentions permissions");
    }
  }

  private CompletableFuture<Void> change(String destination, Consumer<List<Fields>> edit) {
    return change(destination, edit, MAX_ATTEMPTS);
  }

  private CompletableFuture<Void> change(
      String destination, Consumer<List<Fields>> edit, int attempts) {
    if (attempts == 0) {
      throw new ApiException(
          ErrorKind.OVERLOADED, "too many concurrent changes of this destination; try again");
    }
    return server
        .reads()
        .barrier(Consistency.DEFAULT)
        .thenComposeAsync(_ -> attempt(destination, edit), executor)
        .thenCompose(written ->
            written
                ? CompletableFuture.completedFuture(null)
                : change(destination, edit, attempts - 1));
  }

  private CompletableFuture<Boolean> attempt(String destination, Consumer<List<Fields>> edit) {
    Fields empty =
        Fields.NONE.with("Kind", new Text(SERVICE_INTENTIONS)).with("Name", new Text(destination));
    ConfigEntry before =
        ConfigQueries.get(server.reads().snapshot(), WatchSet.NONE, SERVICE_INTENTIONS, destination)
            .value()
            .orElseGet(() -> ConfigEntry.of(SERVICE_INTENTIONS, destination, empty));

    List<Fields> stored = before.data().objects("Sources");
    List<Fields> sources = new ArrayList<>(stored);
    edit.accept(sources);
    if (sources.isEmpty()) {
      return server
          .configEntries()
          .delete(SERVICE_INTENTIONS, destination, before.modifyIndex(), NO_RIGHTS);
    }
    // A deletion must succeed even if another source was stored under less strict rules.
    ConfigEntry after =
        sources.size() < stored.size()
            ? ConfigEntry.of(
                SERVICE_INTENTIONS, before.name(), withSources(before.data(), sources.stream()))
            : validated(before, sources);
    return server.configEntries().put(after, OptionalLong.of(before.modifyIndex()), NO_RIGHTS);
  }

  /// The schema of entries excludes the legacy fields, so that nobody can forge an id through
  /// `/v1/config`. They are removed for the validation and added again.
  private static ConfigEntry validated(ConfigEntry before, List<Fields> sources) {
    Map<String, Fields> byName = new LinkedHashMap<>();
    sources.forEach(source -> byName.put(source.text("Name"), source));
    Fields parsed =
        ConfigEntries.parse(
                withSources(
                    before.data(),
                    sources.stream().map(source -> withLegacyOf(Fields.NONE, source))))
            .data();
    Stream<Fields> complete =
        parsed.objects("Sources").stream()
            .map(source ->
                withLegacyOf(byName.getOrDefault(source.text("Name"), Fields.NONE), source));
    return ConfigEntry.of(SERVICE_INTENTIONS, before.name(), withSources(parsed, complete));
  }

  private static Fields withLegacyOf(Fields original, Fields source) {
    Map<String, ConfigValue> fields = new LinkedHashMap<>(source.fields());
    for (String name : LEGACY_FIELDS) {
      ConfigValue value = original.get(name);
      if (value == null) {
        fields.remove(name);
      } else {
        fields.put(name, value);
      }
    }
    return new Fields(fields);
  }

  private static Fields withSources(Fields entry, Stream<Fields> sources) {
    return entry.with("Sources", new Items(List.copyOf(sources.toList())));
  }
}
