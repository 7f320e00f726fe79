package org.consulkv.http.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.http.audit.AuditResources;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Headers;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.catalog.CatalogParameters;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.node.metrics.SampleMetric;
import org.consulkv.ports.OutputBudget;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.catalog.WanAddresses;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.Json;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.query.ExecuteOptions;
import org.consulkv.server.query.PreparedQueries;
import org.consulkv.server.query.QueryResult;
import org.consulkv.server.text.GoNumberParser;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.radix.WatchSet;

/// `/v1/query`: prepared queries.
public final class QueryRoutes {
  private static final String NOT_FOUND = "Query not found";

  /// The memory of an instance in a result, without its rows.
  private static final int INSTANCE_BYTES = 128;

  /// The index of responses that clients cannot block on.
  static final int NO_INDEX = 1;

  private static final String EXECUTE = "/execute";
  private static final String EXPLAIN = "/explain";

  private final ReadHandler reading;
  private final PreparedQueries queries;
  private final RequestRouting routing;

  /// Executions with equal keys count as the same cached request.
  private record ExecutionKey(String name, ExecuteOptions options) {}

  public QueryRoutes(ReadHandler reading, PreparedQueries queries, RequestRouting routing) {
    this.reading = reading;
    this.queries = queries;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    Route.Trait[] traits = {Route.Trait.ERRORS_CARRY_META, Route.Trait.REPORTS_CONSISTENCY};
    routes
        .at("/v1/query")
        .onBlockingGet(Guard.FILTERED, this::list)
        .on("POST", Guard.DECIDED_BY_ENDPOINT, this::create)
        .with(traits);
    routes
        .at("/v1/query/")
        .onBlockingGet(Guard.FILTERED, this::get)
        .on("PUT", Guard.DECIDED_BY_ENDPOINT, this::update)
        .on("DELETE", Guard.DECIDED_BY_ENDPOINT, this::delete)
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON);
    routes
        .between("/v1/query/", EXECUTE)
        .timedAs(SampleMetric.PREPARED_QUERY_EXECUTE)
        .on("GET", Guard.FILTERED, this::execute)
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON, Route.Trait.CACHED);
    routes
        .between("/v1/query/", EXPLAIN)
        .timedAs(SampleMetric.PREPARED_QUERY_EXPLAIN)
        .on("GET", Guard.FILTERED, this::explain)
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON);
  }

  private void list(ApiCall call) {
    ReadOptions options = reading.options(call);
    reading.answer(call, options, new QueryReads.All(call.pretty()), QueryPermissions.LISTED);
  }

  private void create(ApiCall call) {
    QueryBody body = body(call);
    routing.require(call);
    if (!body.id().isEmpty()) {
      throw refused("ID must be empty when creating a new prepared query");
    }
    PreparedQuery query = body.query(queries.unusedId());
    call.auditResources(() -> AuditResources.of(query));
    QueryPermissions.require(call.authorizer(), Access.WRITE, query);
    call.follow(
        queries.create(query),
        id ->
            call.json(json -> {
              json.writeStartObject();
              json.writeStringField("ID", id.text());
              json.writeEndObject();
            }));
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    routing.require(call);
    QueryId id = QueryId.parse(call.restText()).orElseThrow(() -> refused(QueryId.MALFORMED));
    reading.afterBarrier(
        call,
        options,
        () -> {
          if (QueryQueries.get(reading.snapshot(), WatchSet.NONE, id).value().isEmpty()) {
            plain(call, 404, "Query not found");
          } else {
            reading.answer(
                call, options, new QueryReads.One(id, call.pretty()), QueryPermissions.ONE);
          }
        });
  }

  private void update(ApiCall call) {
    QueryBody body = body(call);
    routing.require(call);
    QueryId id = PreparedQueries.idForWrite(call.restText());
    PreparedQuery query = body.query(id);
    call.auditResources(() -> AuditResources.of(query));
    QueryPermissions.require(call.authorizer(), Access.WRITE, query);
    call.follow(queries.update(query, requireWrite(call.authorizer())), done -> call.ok());
  }

  private void delete(ApiCall call) {
    routing.require(call);

    call.follow(
        queries.delete(call.restText(), requireWrite(call.authorizer())), done -> call.ok());
  }

  private static Consumer<PreparedQuery> requireWrite(Authorizer caller) {
    return stored -> QueryPermissions.require(caller, Access.WRITE, stored);
  }

  private void execute(ApiCall call) {
    ReadOptions options = reading.options(call);
    ExecuteOptions executeOptions;
    try {
      executeOptions =
          new ExecuteOptions(
              parameter(call, "limit", 0, GoNumberParser::integer, "Bad limit: "),
              parameter(
                  call, "connect", false, GoNumberParser::bool, "Error parsing 'connect' value: "),
              call.nodeName(),
              call.query().first("near"),
              source(call),
              call.effectiveToken());
    } catch (ApiException e) {
      plain(call, 500, String.valueOf(e.getMessage()));
      return;
    }
    String name = name(call, EXECUTE);
    routing.require(call);
    ReadOptions cached = reading.cached(call, options, new ExecutionKey(name, executeOptions));
    reading.afterBarrier(
        call,
        cached,
        effective ->
            call.follow(
                queries.executeAnywhere(reading.snapshot(), name, executeOptions),
                found -> answerExecuted(call, effective, found)));
  }

  private void answerExecuted(ApiCall call, ReadOptions options, Optional<QueryResult> found) {
    if (found.isEmpty()) {
      plain(call, 404, NOT_FOUND);
      return;
    }
    QueryResult result = found.get();
    WanAddresses addresses = CatalogParameters.addresses(call);
    boolean pretty = call.pretty();
    Json.Content content =
        json -> QueryJson.execution(json, result, addresses, options.effective());
    long instances = result.nodes().size();
    call.send(
        head(call, options)
            .headerLines(Headers.JSON)
            .body(
                call.exchange().allocator(),
                ResponseFormat.JSON_BYTES + instances * ResponseFormat.ELEMENT_BYTES,
                out -> Json.write(out, pretty, content),
                new OutputBudget.Shared(result, instances * INSTANCE_BYTES)));
  }

  private Response head(ApiCall call, ReadOptions options) {
    return reading
        .queryHeaders(call.reply(200), options, NO_INDEX)
        .header(Headers.CONSISTENCY, options.effective());
  }

  private void explain(ApiCall call) {
    ReadOptions options = reading.options(call);
    String name = name(call, EXPLAIN);
    routing.require(call);
    reading.afterBarrier(
        call,
        options,
        () -> {
          Optional<PreparedQuery> found =
              PreparedQueries.resolve(reading.snapshot(), name)
                  .map(query -> QueryPermissions.readable(call.authorizer(), query));
          answer(
              call,
              options,
              found.map(query -> json -> QueryJson.explanation(json, query, options.effective())));
        });
  }

  private void answer(ApiCall call, ReadOptions options, Optional<Json.Content> content) {
    if (content.isEmpty()) {
      plain(call, 404, NOT_FOUND);
      return;
    }
    call.json(head(call, options), content.get());
  }

  /// The address of the client. If a proxy forwarded the request, the first one in
  /// `X-Forwarded-For`.
  private static String source(ApiCall call) {
    String forwarded = call.header("X-Forwarded-For");
    if (!forwarded.isEmpty()) {
      int comma = forwarded.indexOf(',');
      return (comma < 0 ? forwarded : forwarded.substring(0, comma)).strip();
    }
    return call.exchange().client() instanceof InetSocketAddress client
        ? AddressFormat.ip(client.getAddress())
        : "";
  }

  private static String name(ApiCall call, String suffix) {
    String rest = call.restText();
    return rest.substring(0, rest.length() - suffix.length());
  }

  /// The parsed value of a parameter; `absent` if it is missing or empty.
  private static <T> T parameter(
      ApiCall call,
      String name,
      T absent,
      BiFunction<String, String, T> parse,
      String errorPrefix) {
    String text = call.query().first(name);
    try {
      return text.isEmpty() ? absent : parse.apply(name, text);
    } catch (ApiException e) {
      throw new ApiException(e.kind(), errorPrefix + e.getMessage(), e);
    }
  }

  private static QueryBody body(ApiCall call) {
    try {
      return QueryBody.read(call.body());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Request decode failed: " + e.getMessage());
    }
  }

  private static void plain(ApiCall call, int status, String text) {
    call.send(
        call.reply(status)
            .header(Response.CONTENT_TYPE, Response.PLAIN_TEXT)
            .body(text.getBytes(UTF_8)));
  }

  private static ApiException refused(String message) {
    return new ApiException(ErrorKind.REFUSED, message);
  }
}
