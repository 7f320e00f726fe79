package org.consulkv.http.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.INT64;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.http.catalog.CatalogParameters;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.node.metrics.SampleMetric;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.WanAddresses;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.state.query.PreparedQuery;

/// `/v1/query`: prepared queries.
public final class QueryRoutes {
  private static final String NOT_FOUND = "Query not found";

  /// The memory of an instance in a result, without its rows.
  private static final int INSTANCE_BYTES = 128;

  /// The index of responses that clients cannot block on.
  private static final long NO_INDEX = 1;

  private static final String EXECUTE = "/execute";
  private static final String EXPLAIN = "/explain";

  private static final ResponseFormat<List<PreparedQuery>> LIST =
      ResponseFormat.list(QueryJson.QUERY::write);

  /// The internal fields that Consul's responses also contain.
  private static final JsonMapping<ReadOptions> META =
      JsonMapping.of(ReadOptions.class)
          .computed("Backend", INT32, _ -> 0)
          .computed("Index", INT64, _ -> NO_INDEX)
          .computed("LastContact", INT32, _ -> 0)
          .computed("KnownLeader", FLAG, _ -> true)
          .computed("ConsistencyLevel", TEXT, ReadOptions::effective)
          .computed("NotModified", FLAG, _ -> false);

  /// The response to the execution of a query.
  public record Execution(QueryResult result, WanAddresses addresses, ReadOptions options) {}

  public static final JsonMapping<Execution> EXECUTION =
      JsonMapping.of(Execution.class)
          .field("Service", "result.query.service.service")
          .computed(
              "Nodes", InstanceJson.HEALTH.list(), it -> it.addresses().health(it.result().nodes()))
          .field("DNS", "result.query.dnsTtl", QueryJson.DNS)
          .field("Datacenter", "result.datacenter")
          .field("Failovers", "result.failovers")
          .include("options", META);

  /// The response with the query that a name resolves to.
  public record Explanation(PreparedQuery query, ReadOptions options) {}

  public static final JsonMapping<Explanation> EXPLANATION =
      JsonMapping.of(Explanation.class).field("Query", QueryJson.QUERY).include("options", META);

  private final ReadHandler reading;

  public QueryRoutes(ReadHandler reading) {
    this.reading = reading;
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
    reading.answer(call, new QueryOperations.All(), LIST);
  }

  private void create(ApiCall call) {
    call.run(
        body(call, QueryOperations.Create::new),
        id -> call.json(json -> TEXT.inside("ID").write(json, id.text())));
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    var get = new QueryOperations.Get(call.restText());
    call.api().routing().require(call);
    reading.afterBarrier(
        call,
        options,
        () ->
            ifFound(
                call,
                call.api().operations().read(call.caller(), get).value(),
                _ -> reading.answer(call, options, get, LIST)));
  }

  private void explain(ApiCall call) {
    ReadOptions options = reading.options(call);
    var explain = new QueryOperations.Explain(name(call, EXPLAIN));
    Consumer<PreparedQuery> answer =
        query ->
            call.json(
                head(call, options),
                json -> EXPLANATION.write(json, new Explanation(query, options)));
    call.api().routing().require(call);
    reading.afterBarrier(
        call, options, () -> call.run(explain, found -> ifFound(call, found, answer)));
  }

  /// A missing query has a response without the headers of a read, and at once.
  private void ifFound(ApiCall call, List<PreparedQuery> found, Consumer<PreparedQuery> then) {
    found.stream().findFirst().ifPresentOrElse(then, () -> plain(call, 404, NOT_FOUND));
  }

  private void update(ApiCall call) {
    call.run(
        body(call, (_, query) -> new QueryOperations.Update(call.restText(), query)),
        _ -> call.ok());
  }

  private void delete(ApiCall call) {
    call.run(new QueryOperations.Delete(call.restText()), _ -> call.ok());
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
    var execute = new QueryOperations.Execute(name(call, EXECUTE), executeOptions);
    call.api().routing().require(call);
    reading.afterBarrier(
        call,
        reading.cached(call, options, execute),
        effective -> call.run(execute, found -> answerExecuted(call, effective, found)));
  }

  private void answerExecuted(ApiCall call, ReadOptions options, Optional<QueryResult> found) {
    if (found.isEmpty()) {
      plain(call, 404, NOT_FOUND);
      return;
    }
    QueryResult result = found.get();
    var execution = new Execution(result, CatalogParameters.addresses(call), options);
    boolean pretty = call.pretty();

    long instances = result.nodes().size();
    call.send(
        head(call, options)
            .headerLines(Headers.JSON)
            .body(
                call.exchange().allocator(),
                ResponseFormat.JSON_BYTES + instances * ResponseFormat.ELEMENT_BYTES,
                out -> Json.write(out, pretty, json -> EXECUTION.write(json, execution)),
                new OutputBudget.Shared(result, instances * INSTANCE_BYTES)));
  }

  private Response head(ApiCall call, ReadOptions options) {
    return reading
        .queryHeaders(call.reply(200), options, NO_INDEX)
        .header(Headers.CONSISTENCY, options.effective());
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

  /// @param operation gets the id as the body has it, and the query
  private static <T> T body(ApiCall call, BiFunction<String, PreparedQuery, T> operation) {
    try {
      JsonObject body = JsonObject.of(JsonReader.read(call.body()));
      return operation.apply(body.text("ID"), QueryJson.QUERY.read(body));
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
}
