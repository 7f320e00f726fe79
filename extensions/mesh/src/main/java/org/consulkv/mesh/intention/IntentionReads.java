package org.consulkv.mesh.intention;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.ResultSubject.CachedRead;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.radix.WatchSet;

/// The operations that read intentions.
public final class IntentionReads {
  /// The most names that a request may give for [Matching].
  public static final int MAX_MATCH_NAMES = 128;

  public static final ResultFilter<List<Intention>> READABLE =
      ResultFilter.each((caller, each) -> each.toRead().isGrantedBy(caller), Resource.INTENTION);

  private static final ResultFilter<Optional<Intention>> REQUIRE_READABLE =
      ResultFilter.of(
          (caller, found) -> {
            found.ifPresent(intention -> intention.toRead().require(caller));
            return found;
          },
          Resource.INTENTION);

  private IntentionReads() {}

  /// A read whose index is that of the configuration entries.
  public interface IntentionRead<T> extends ConfigRead<T> {
    T find(Snapshot state, WatchSet watches);

    @Override
    default Indexed<T> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state.indexed(state.lastIndex(ConfigTable.TABLE), find(state, context.watches()));
    }

    @Override
    default ResultFilter<T> filter() {
      return ResultFilter.none();
    }
  }

  /// One intention, or none. Refused if the caller may read neither of its ends.
  public interface Single extends IntentionRead<Optional<Intention>> {
    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    default ResultFilter<Optional<Intention>> filter() {
      return REQUIRE_READABLE;
    }
  }

  /// The intention with exactly these ends.
  public record Exact(String source, String destination) implements Single {
    @Override
    public Optional<Intention> find(Snapshot state, WatchSet watches) {
      return IntentionQueries.exact(state, watches, source, destination);
    }
  }

  /// The intention with an id.
  public record ById(String id) implements Single {
    private static final int UUID_CHARS = 36;

    @Override
    public void validate() {
      if (id.length() != UUID_CHARS) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "failed intention lookup: index error: UUID must be 36 characters");
      }
    }

    @Override
    public Optional<Intention> find(Snapshot state, WatchSet watches) {
      return IntentionQueries.byId(state, watches, id);
    }
  }

  /// All intentions that a filter selects.
  public record All(Filter<Intention> selection) implements IntentionRead<List<Intention>> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<List<Intention>> filter() {
      return READABLE;
    }

    @Override
    public List<Intention> find(Snapshot state, WatchSet watches) {
      return selection.of(IntentionQueries.all(state, watches));
    }
  }

  /// The intentions that apply to calls from or to each of several services.
  ///
  /// @param services the name of the service for each key of the result
  public record Matching(boolean bySource, Map<String, String> services)
      implements IntentionRead<Map<String, List<Intention>>>,
          CachedRead<Map<String, List<Intention>>> {
    public static Permission permission(Map<String, String> services) {
      return Permission.all(
          services.values().stream().map(name -> Intention.toRead(name)).toList());
    }

    @Override
    public Permission permission(Context context) {
      return permission(services);
    }

    @Override
    public Map<String, List<Intention>> find(Snapshot state, WatchSet watches) {
      Map<String, List<Intention>> found = new LinkedHashMap<>();
      services.forEach((key, service) ->
          found.put(
              key,
              bySource
                  ? IntentionQueries.from(state, watches, service)
                  : IntentionQueries.to(state, watches, service)));
      return found;
    }
  }

  /// Whether a connection is allowed, without the intention that decides.
  public record Check(String source, String destination, ConnectionDecision byDefault)
      implements IntentionRead<Boolean> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, destination);
    }

    @Override
    public Boolean find(Snapshot state, WatchSet watches) {
      return new Authorize(source, destination, byDefault).find(state, watches).allowed();
    }
  }

  /// Decides about a connection for the service that accepts it.
  public record Authorize(String source, String destination, ConnectionDecision byDefault)
      implements IntentionRead<ConnectionDecision> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.WRITE, destination)
          .and(Permission.of(Resource.INTENTION, Access.READ, destination));
    }

    @Override
    public ConnectionDecision find(Snapshot state, WatchSet watches) {
      return IntentionQueries.deciding(state, watches, source, destination)
          .map(ConnectionDecision::of)
          .orElse(byDefault);
    }
  }

  /// The names of the ordinary services that intentions let a service call, at least with some
  /// requests.
  ///
  /// @param defaultAllow whether a connection without an intention is allowed
  public record Callable(String source, boolean defaultAllow) implements ConfigRead<List<String>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, source);
    }

    @Override
    public Indexed<List<String>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      Set<String> names = new TreeSet<>(FoldedName.ORDER);
      state.everything(CatalogTables.SERVICE_ID, context.watches()).toList().stream()
          .filter(service -> service.kind().isEmpty())
          .forEach(service -> names.add(service.name()));
      List.of(source, "consul").forEach(names::remove);
      List<String> callable = names.stream().filter(name -> allows(context, name)).toList();
      return state.indexed(
          Math.max(state.lastIndex(CatalogTables.SERVICES), state.lastIndex(ConfigTable.TABLE)),
          callable);
    }

    private boolean allows(ReadContext context, String destination) {
      return IntentionQueries.deciding(context.snapshot(), context.watches(), source, destination)
          .map(it -> it.allowsConnection() || it.fields().has("Permissions"))
          .orElse(defaultAllow);
    }

    @Override
    public ResultFilter<List<String>> filter() {
      return READABLE_NAMES;
    }
  }

  private static final ResultFilter<List<String>> READABLE_NAMES =
      ResultFilter.byName(Resource.SERVICE, name -> name);
}
