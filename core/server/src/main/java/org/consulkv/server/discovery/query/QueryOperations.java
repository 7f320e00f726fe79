package org.consulkv.server.discovery.query;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.text.Redaction;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.catalog.InstanceSubject;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.session.SessionPermissions;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations on prepared queries. A query without a name may be used by anyone who knows its
/// id, but only callers with `acl:write` see it in lists. Only these callers see the tokens of
/// queries. Ids are as the client wrote them.
public final class QueryOperations {
  private static final ResultFilter<List<PreparedQuery>> LISTED =
      new ResultFilter<>(
          Permission.ACL_WRITE::isGrantedBy,
          (caller, all) ->
              hidingTokens(
                  ResultFilter.readable(
                      caller,
                      all,
                      (rules, query) ->
                          hasName(query) && to(Access.READ, query).isGrantedBy(rules))));

  private static final ResultFilter<List<PreparedQuery>> SINGLE =
      new ResultFilter<>(
          Permission.ACL_WRITE::isGrantedBy,
          (caller, found) -> {
            found.forEach(query -> to(Access.READ, query).concealingName().require(caller));
            return hidingTokens(found);
          });

  private QueryOperations() {}

  /// A write that stores a query.
  interface QueryWrite<R extends @Nullable Object> extends Action<R> {
    PreparedQuery query();

    @Override
    default Permission permission(Context context) {
      return to(Access.WRITE, query()).and(SessionPermissions.toUse(context, query().session()));
    }

    @Override
    default boolean needsCurrentState(Context context) {
      return SessionPermissions.needsCurrentState(context, query().session());
    }

    @Override
    default List<String> resources() {
      return resourcesOf(query());
    }
  }

  /// Creates a query with a new id.
  ///
  /// @param id must be empty
  public record Create(String id, PreparedQuery query) implements QueryWrite<QueryId> {
    @Override
    public void validate() {
      if (!id.isEmpty()) {
        throw refused("ID must be empty when creating a new prepared query");
      }
    }

    @Override
    public CompletableFuture<QueryId> run(Context context) {
      QueryId unused = context.capability(PreparedQueries.class).unusedId(context.snapshot());
      return context
          .propose(put(query.withId(unused)))
          .thenAccept(QueryOperations::requireApplied)
          .thenApply(_ -> unused);
    }
  }

  /// Replaces a query. The caller must also be permitted to write the stored one.
  public record Update(String id, PreparedQuery query) implements QueryWrite<Void> {
    @Override
    public void validate() {
      var _ = idForWrite(id);
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      return change(context, id, stored -> put(query.withId(stored.id())));
    }
  }

  /// Deletes a query, which the caller must be permitted to write.
  public record Delete(String id) implements Action<Void> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE; // that of the stored query is required for each attempt
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      return change(context, id, stored -> new QueryCommand.Delete(stored.id()));
    }
  }

  /// Authorizes the change of a stored query, and again if it is renamed before the command is
  /// applied.
  static CompletableFuture<Void> change(
      Context context, String text, Function<PreparedQuery, QueryCommand> command) {
    QueryId id = idForWrite(text);
    return CommandProposer.untilOwnersHold(
            () -> {
              Snapshot state = context.store().snapshot();
              PreparedQuery stored =
                  QueryQueries.get(state, WatchSet.NONE, id)
                      .value()
                      .orElseThrow(
                          () -> refused("Cannot modify non-existent prepared query: '" + id + "'"));
              context.caller().require(to(Access.WRITE, stored).concealingName());
              Ownership name = Ownership.of(state, Ownership.Kind.QUERY, "", id.text());
              return context
                  .proposer()
                  .propose(
                      command.apply(stored),
                      context.caller().id(),
                      CommandProposer.NO_AUTHOR,
                      List.of(name));
            })
        .thenAccept(QueryOperations::requireApplied);
  }

  /// Executes a query, in other datacenters if this one has no matching instances. The result is
  /// filtered with the query's token, or else with the caller's. It is empty if the query does not
  /// exist.
  public record Execute(String nameOrId, ExecuteOptions options)
      implements Action<Optional<QueryResult>>,
          ResultSubject.Whole<Optional<QueryResult>>,
          InstanceSubject<Optional<QueryResult>> {
    @Override
    public boolean mayFailOver() {
      return true;
    }

    @Override
    public boolean isEmpty(List<Optional<QueryResult>> rows) {
      return rows.getFirst().isEmpty();
    }

    @Override
    public List<Health> instances(View<Optional<QueryResult>> view) {
      return toResult(view).map(QueryResult::nodes).orElse(List.of());
    }

    @Override
    public View<Optional<QueryResult>> withInstances(
        View<Optional<QueryResult>> view, List<Health> corrected) {
      return toView(view.head(), toResult(view).map(result -> result.withHealthy(corrected)));
    }

    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Optional<QueryResult>> run(Context context) {
      return context
          .capability(PreparedQueries.class)
          .executeAnywhere(
              context.caller().id(),
              context.snapshot(),
              new PreparedQueries.Request(nameOrId, options, context.secret()))
          .thenApply(found -> found.map(QueryResult::forCaller));
    }
  }

  /// As [Execute], in this datacenter only. Cannot block, and so finds no template with a regular
  /// expression.
  ///
  /// @param token the secret for a query that has no token of its own
  public record ExecuteLocally(String nameOrId, ExecuteOptions options, String token)
      implements CatalogReader.Part<Optional<QueryResult>> {
    @Override
    public Optional<QueryResult> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return PreparedQueries.isCostly(state, nameOrId)
          ? Optional.empty()
          : context
              .capability(PreparedQueries.class)
              .execute(state, new PreparedQueries.Request(nameOrId, options, token));
    }
  }

  /// Executes a query of another datacenter in this one, with the caller's permissions.
  ///
  /// @param query with its placeholders replaced
  public record ExecuteRemote(PreparedQuery query, ExecuteOptions options)
      implements Read<InstanceSet> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<InstanceSet> filter() {
      return ResultFilter.whileReading(_ -> false);
    }

    @Override
    public Indexed<InstanceSet> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      QueryResult found =
          context
              .capability(PreparedQueries.class)
              .execute(state, query, options, context.authorizer());
      return new Indexed<>(state.index(), new InstanceSet(found.nodes(), found.belowThreshold()));
    }
  }

  /// A read of stored queries. By default it is refused unless the caller may read the result.
  public interface QueryList extends Read<List<PreparedQuery>> {
    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    default ResultFilter<List<PreparedQuery>> filter() {
      return SINGLE;
    }
  }

  /// The query with this id, or none.
  public record Get(String id) implements QueryList {
    @Override
    public void validate() {
      if (QueryId.parse(id).isEmpty()) {
        throw refused(QueryId.MALFORMED);
      }
    }

    @Override
    public Indexed<List<PreparedQuery>> evaluate(ReadContext context) {
      return QueryQueries.get(
              context.snapshot(), context.watches(), QueryId.parse(id).orElseThrow())
          .map(found -> found.stream().toList());
    }
  }

  /// The query that a name or id resolves to, or none.
  public record Explain(String nameOrId) implements Action<List<PreparedQuery>> {
    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<List<PreparedQuery>> run(Context context) {
      Authorizer caller = context.caller().authorizer();
      return context
          .capability(PreparedQueries.class)
          .resolveAsync(context.caller().id(), context.snapshot(), nameOrId)
          .thenApply(found -> found.stream().toList())
          .thenApply(found ->
              SINGLE.passesAll().test(caller) ? found : SINGLE.keep().apply(caller, found));
    }
  }

  /// All queries.
  public record All() implements QueryList {
    @Override
    public ResultFilter<List<PreparedQuery>> filter() {
      return LISTED;
    }

    @Override
    public Indexed<List<PreparedQuery>> evaluate(ReadContext context) {
      return QueryQueries.list(context.snapshot(), context.watches());
    }
  }

  private static Permission to(Access access, PreparedQuery query) {
    // A template answers for all names that start with its own.
    if (query.isTemplate() && access == Access.WRITE) {
      return Permission.under(Resource.QUERY, access, query.name());
    }
    return hasName(query) ? Permission.of(Resource.QUERY, access, query.name()) : Permission.NONE;
  }

  private static boolean hasName(PreparedQuery query) {
    return !query.name().isEmpty() || query.isTemplate();
  }

  private static List<PreparedQuery> hidingTokens(List<PreparedQuery> queries) {
    return queries.stream().allMatch(query -> query.token().isEmpty())
        ? queries
        : queries.stream()
            .map(query -> query.token().isEmpty() ? query : query.withToken(Redaction.HIDDEN))
            .toList();
  }

  /// Without the id, because it permits executing the query.
  private static List<String> resourcesOf(PreparedQuery query) {
    return List.of("query:" + query.name(), "service-name:" + query.service().service());
  }

  /// Validates after the authorization, because compiling a template is not cheap.
  private static QueryCommand put(PreparedQuery query) {
    QueryValidator.check(query);
    QueryTemplates.check(query);
    return new QueryCommand.Put(query);
  }

  private static QueryId idForWrite(String id) {
    return QueryId.parse(id)
        .orElseThrow(() -> refused("Prepared Query lookup failed: " + QueryId.MALFORMED));
  }

  private static void requireApplied(Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      throw refused("raft apply failed: " + failed.message());
    }
  }
}
