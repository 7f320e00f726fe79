package org.consulkv.mesh.intention;

import static org.consulkv.server.engine.error.ApiException.refuseUnless;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_INTENTIONS;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.mesh.configentry.ConfigEntries;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.mesh.configentry.ConfigPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations that change single sources of `service-intentions` entries. Each change is a
/// compare-and-set of the entry, repeated on a conflict, so that concurrent changes do not
/// overwrite each other.
public final class IntentionWrites {
  public static final String NOT_FOUND = "Intention not found";

  private static final int MAX_ATTEMPTS = 100;
  private static final List<String> LEGACY_FIELDS =
      List.of(Intention.ID, Intention.META, Intention.CREATED, Intention.UPDATED);

  private IntentionWrites() {}

  /// A write that names its destination.
  public interface ToDestination<R extends @Nullable Object> extends Action<R> {
    @Override
    default boolean belongsToPrimary(Context context) {
      return true;
    }

    String destination();

    @Override
    default Permission permission(Context context) {
      return ConfigPermissions.toWrite(SERVICE_INTENTIONS, destination());
    }

    @Override
    default List<String> resources() {
      return List.of(SERVICE_INTENTIONS + ":" + destination());
    }
  }

  /// Creates or replaces an intention. A replaced one loses its id.
  ///
  /// @param body from [IntentionBody#exact]
  public record Put(String source, String destination, IntentionBody body)
      implements ToDestination<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      Fields after = withLegacyOf(Fields.NONE, body.source()).with("Name", new Text(source));
      return change(
          context,
          destination,
          (state, sources) -> {
            requireUnchangedMeta(state);
            if (after.has("Permissions")) {
              ConfigEntries.requireHttp(state, destination);
            }
            int index = indexOf(sources, "Name", source);
            if (index < 0) {
              sources.add(after);
            } else {
              sources.set(index, after);
            }
          });
    }

    /// The metadata belongs to the entry. A client may only send back what it has read.
    private void requireUnchangedMeta(Snapshot state) {
      Fields given = body.source().object(Intention.META);
      refuseUnless(
          given.fields().isEmpty()
              || ConfigQueries.get(state, WatchSet.NONE, SERVICE_INTENTIONS, destination)
                  .value()
                  .filter(entry -> entry.data().object("Meta").equals(given))
                  .isPresent(),
          "Meta must not be specified");
    }
  }

  /// Deletes an intention. One that does not exist counts as deleted.
  public record Delete(String source, String destination) implements ToDestination<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      return change(
          context,
          destination,
          (_, sources) -> sources.removeIf(each -> FoldedName.same(each.text("Name"), source)));
    }
  }

  /// Creates an intention with a new id. Fails if there is one for the same two services.
  ///
  /// @param body from [IntentionBody#toCreate]
  public record Create(IntentionBody body) implements ToDestination<String> {
    @Override
    public String destination() {
      return body.destination();
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      refuseUnless(body.id().isEmpty(), "ID must be empty when creating a new intention");
      String id = context.random().uuid().toString();
      String now = now(context);
      return change(
              context,
              destination(),
              (_, sources) -> sources.add(withId(body.source(), id, now, now)))
          .thenApply(_ -> id);
    }
  }

  /// A write that needs the permission for the destination of the intention with an id. That
  /// destination never changes.
  public sealed interface ById extends Action<Void> {
    @Override
    default boolean belongsToPrimary(Context context) {
      return true;
    }

    String id();

    @Override
    default boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    default Permission permission(Context context) {
      String destination = stored(context, this).destination();
      context.caller().audit().concerns(() -> List.of(SERVICE_INTENTIONS + ":" + destination));
      return ConfigPermissions.toWrite(SERVICE_INTENTIONS, destination).concealingName();
    }
  }

  /// Replaces the intention with an id.
  ///
  /// @param body from [IntentionBody#toUpdate]
  public record Update(String id, IntentionBody body) implements ById {
    @Override
    public CompletableFuture<Void> run(Context context) {
      Intention before = stored(context, this);
      refuseUnless(
          FoldedName.same(body.destination(), before.destination()),
          "DestinationName of an existing intention cannot be changed");
      Fields after =
          withId(body.source(), id, before.fields().text(Intention.CREATED), now(context));
      return change(
          context,
          before.destination(),
          (_, sources) -> {
            int index = indexOf(sources, Intention.ID, id);
            if (index < 0) {
              throw new ApiException(ErrorKind.NOT_FOUND, NOT_FOUND);
            }
            sources.set(index, after);
          });
    }
  }

  /// Deletes the intention with an id.
  public record DeleteById(String id) implements ById {
    @Override
    public CompletableFuture<Void> run(Context context) {
      return change(
          context,
          stored(context, this).destination(),
          (_, sources) -> sources.removeIf(each -> each.text(Intention.ID).equals(id)));
    }
  }

  private static Intention stored(Context context, ById write) {
    String verb = write instanceof Update ? "modify" : "delete";
    return IntentionQueries.byId(context.snapshot(), WatchSet.NONE, write.id())
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.REFUSED,
                "Cannot " + verb + " non-existent intention: '" + write.id() + "'"));
  }

  private static String now(Context context) {
    return context.clock().now().toString();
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

  private static CompletableFuture<Void> change(
      Context context, String destination, BiConsumer<Snapshot, List<Fields>> edit) {
    return change(context, destination, edit, MAX_ATTEMPTS);
  }

  private static CompletableFuture<Void> change(
      Context context, String destination, BiConsumer<Snapshot, List<Fields>> edit, int attempts) {
    if (attempts == 0) {
      throw new ApiException(
          ErrorKind.OVERLOADED, "too many concurrent changes of this destination; try again");
    }
    ReadBarrier reads = context.reads();
    return reads
        .barrier(Consistency.DEFAULT)
        // Keeps the validation off the thread that applies commands.
        .thenComposeAsync(
            _ -> ConfigOperations.propose(context, command(reads.snapshot(), destination, edit)),
            Thread::startVirtualThread)
        .thenCompose(written ->
            written
                ? CompletableFuture.completedFuture(null)
                : change(context, destination, edit, attempts - 1));
  }

  private static ConfigCommand command(
      Snapshot state, String destination, BiConsumer<Snapshot, List<Fields>> edit) {
    Fields empty =
        Fields.NONE.with("Kind", new Text(SERVICE_INTENTIONS)).with("Name", new Text(destination));
    ConfigEntry before =
        ConfigQueries.get(state, WatchSet.NONE, SERVICE_INTENTIONS, destination)
            .value()
            .orElseGet(() -> ConfigEntry.of(SERVICE_INTENTIONS, destination, empty));

    List<Fields> stored = before.data().objects("Sources");
    List<Fields> sources = new ArrayList<>(stored);
    edit.accept(state, sources);
    if (sources.isEmpty()) {
      return new ConfigCommand.CompareAndDelete(
          SERVICE_INTENTIONS, destination, before.modifyIndex());
    }
    // A deletion must succeed even if another source was stored under less strict rules.
    ConfigEntry after =
        sources.size() < stored.size()
            ? ConfigEntry.of(
                SERVICE_INTENTIONS, before.name(), withSources(before.data(), sources.stream()))
            : validated(before, sources);
    return new ConfigCommand.CompareAndSet(after, before.modifyIndex());
  }

  /// The schema of entries excludes the legacy fields, so that no client can forge an id through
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
