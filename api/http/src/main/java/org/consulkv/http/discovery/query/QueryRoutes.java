package org.consulkv.http.discovery.query;

import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.INT64;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consulkv.http.discovery.catalog.CatalogParameters;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.net.AddressFormat;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.WanAddresses;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.state.HeapSize;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.telemetry.metrics.SampleMetric;
import org.jspecify.annotations.Nullable;

/// `/v1/query`: prepared queries.
public record QueryRoutes(ReadHandler reading) {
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

  public void addTo(Routes routes) {
    Route.Trait[] traits = {Route.Trait.ERRORS_CARRY_META, Route.Trait.REPORTS_CONSISTENCY};
    routes
        .at("/v1/query")
        .onBlockingGet(RouteGuard.FILTERED, this::list)
        .describe("listQueries", "List the prepared queries", ApiType.PREPARED_QUERY.list())
        .on("POST", RouteGuard.DECIDED_BY_ENDPOINT, this::create)
        .describe("createQuery", "Create a prepared query", ApiType.CREATED)
        .documentsBody(ApiType.PREPARED_QUERY)
        .with(traits);
    routes
        .at("/v1/query/{id}")
        .onBlockingGet(RouteGuard.FILTERED, this::get)
        .describe("readQuery", "Read a prepared query", ApiType.PREPARED_QUERY.list())
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::update)
        .describe("updateQuery", "Replace a prepared query")
        .documentsBody(ApiType.PREPARED_QUERY)
        .on("DELETE", RouteGuard.DECIDED_BY_ENDPOINT, this::delete)
        .describe("deleteQuery", "Delete a prepared query")
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON);
    routes
        .between("/v1/query/{id}", EXECUTE)
        .timedAs(SampleMetric.PREPARED_QUERY_EXECUTE)
        .on("GET", RouteGuard.FILTERED, this::execute)
        .describe("executeQuery", "Run a query, by id or name", ApiType.QUERY_RESULT)
        .takes(
            Parameter.NEAR,
            Parameter.LIMIT,
            Parameter.CONNECT,
            Parameter.STALE,
            Parameter.CONSISTENT)
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON, Route.Trait.CACHED);
    routes
        .between("/v1/query/{id}", EXPLAIN)
        .timedAs(SampleMetric.PREPARED_QUERY_EXPLAIN)
        .on("GET", RouteGuard.FILTERED, this::explain)
        .describe(
            "explainQuery", "Show the query that a name resolves to", ApiType.QUERY_EXPLANATION)
        .takes(Parameter.STALE, Parameter.CONSISTENT)
        .with(traits)
        .with(Route.Trait.OPTIONS_RETURNS_JSON);
  }

  private void list(ApiRequest request) {
    reading.answer(request, new QueryOperations.All(), LIST);
  }

  private void create(ApiRequest request) {
    write(
        request,
        QueryOperations.Create::new,
        id -> request.json(json -> TEXT.inside("ID").write(json, id.text())));
  }

  private void get(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var get = new QueryOperations.Get(request.restText());

    reading.read(
        request,
        options,
        get,
        (found, _) -> ifFound(request, found, _ -> reading.answer(request, options, get, LIST)));
  }

  private void explain(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var explain = new QueryOperations.Explain(name(request, EXPLAIN));
    reading.run(
        request,
        options,
        explain,
        (found, answered) ->
            ifFound(
                request,
                found,
                query ->
                    request
                        .responder()
                        .json(
                            head(request, answered),
                            json -> EXPLANATION.write(json, new Explanation(query, answered)))));
  }

  /// A missing query has a response without the headers of a read, and at once.
  private void ifFound(
      ApiRequest request, List<PreparedQuery> found, Consumer<PreparedQuery> then) {
    found.stream()
        .findFirst()
        .ifPresentOrElse(then, () -> request.send(request.reply(404).plainText(NOT_FOUND)));
  }

  private void update(ApiRequest request) {
    write(
        request,
        (_, query) -> new QueryOperations.Update(request.restText(), query),
        _ -> request.ok());
  }

  private void delete(ApiRequest request) {
    request.run(new QueryOperations.Delete(request.restText()), _ -> request.ok());
  }

  private void execute(ApiRequest request) {
    ReadOptions options = reading.options(request);
    ExecuteOptions executeOptions;
    try {
      executeOptions =
          new ExecuteOptions(
              parameter(request, Parameter.LIMIT, 0, GoNumberParser::integer, "Bad limit: "),
              parameter(
                  request,
                  Parameter.CONNECT,
                  false,
                  GoNumberParser::bool,
                  "Error parsing 'connect' value: "),
              request.head().nodeName(),
              request.query().first(Parameter.NEAR),
              source(request));
    } catch (ApiException e) {
      request.send(
          request
              .reply(500)
              .errorKind(ErrorKind.BAD_REQUEST)
              .plainText(String.valueOf(e.getMessage())));
      return;
    }
    var execute = new QueryOperations.Execute(name(request, EXECUTE), executeOptions);

    long stateMark = OutputBudget.PROCESS.stateMark();
    reading.run(
        request,
        reading.cached(request, options, execute),
        execute,
        (found, answered) -> answerExecuted(request, answered, found, stateMark));
  }

  private void answerExecuted(
      ApiRequest request, ReadOptions options, Optional<QueryResult> found, long stateMark) {
    if (found.isEmpty()) {
      request.send(request.reply(404).plainText(NOT_FOUND));
      return;
    }
    QueryResult result = found.get();
    var execution = new Execution(result, CatalogParameters.addresses(request), options);
    Response head = head(request, options);
    request
        .responder()
        .json(
            result.belowThreshold() ? head.header(Headers.BELOW_THRESHOLD, "true") : head,
            ResponseFormat.JSON_BYTES + result.nodes().size() * ResponseFormat.ELEMENT_BYTES,
            () -> memoryOf(request, result, stateMark),
            json -> EXECUTION.write(json, execution));
  }

  /// Instances that another agent has sent are copies, which no state counts.
  private static OutputBudget.Shared memoryOf(
      ApiRequest request, QueryResult result, long stateMark) {
    List<?> instances = result.nodes();
    return request.api().isServer()
            && result.datacenter().equals(request.api().config().datacenter())
        ? new OutputBudget.Shared(result, (long) instances.size() * INSTANCE_BYTES, stateMark)
        : new OutputBudget.Shared(instances, HeapSize.of(instances));
  }

  private Response head(ApiRequest request, ReadOptions options) {
    return reading
        .queryHeaders(request.reply(200), options, NO_INDEX)
        .header(Headers.CONSISTENCY, options.effective());
  }

  /// The address of the client. If a proxy forwarded the request, the first one in
  /// `X-Forwarded-For`.
  private static String source(ApiRequest request) {
    String forwarded = request.header("X-Forwarded-For");
    if (!forwarded.isEmpty()) {
      int comma = forwarded.indexOf(',');
      return (comma < 0 ? forwarded : forwarded.substring(0, comma)).strip();
    }
    return request.exchange().client() instanceof InetSocketAddress client
        ? AddressFormat.ip(client.getAddress())
        : "";
  }

  private static String name(ApiRequest request, String suffix) {
    String rest = request.restText();
    return rest.substring(0, rest.length() - suffix.length());
  }

  /// The parsed value of a parameter; `absent` if it is missing or empty.
  private static <T> T parameter(
      ApiRequest request,
      Parameter name,
      T absent,
      BiFunction<String, String, T> parse,
      String errorPrefix) {
    String text = request.query().first(name);
    try {
      return text.isEmpty() ? absent : parse.apply(name.key(), text);
    } catch (ApiException e) {
      throw new ApiException(e.kind(), errorPrefix + e.getMessage(), e);
    }
  }

  /// Runs the operation that is made of the body.
  ///
  /// @param operation gets the id as the body has it, and the query
  private static <R extends @Nullable Object> void write(
      ApiRequest request,
      BiFunction<String, PreparedQuery, Action<R>> operation,
      Consumer<R> then) {
    request.decode(
        bytes -> {
          JsonObject body = JsonObject.of(JsonReader.read(bytes));
          return operation.apply(body.text("ID"), QueryJson.QUERY.read(body));
        },
        action -> request.run(action, then));
  }
}
