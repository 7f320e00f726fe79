package org.consulkv.interop.rpc.method;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.state.query.PreparedQuery;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Prepared queries.
final class QueryMethods {
  private static final Writer<List<PreparedQuery>> FOUND =
      Answer.nilIfEmpty(QueryJson.QUERY.list()::write);

  private static final JsonMapping<QueryResult> RESULT =
      JsonMapping.of(QueryResult.class)
          .field("Service", "query.service.service")
          .field("Nodes", InstanceJson.HEALTH.list())
          .field("DNS", "query.dnsTtl", QueryJson.DNS)
          .field("Datacenter")
          .field("Failovers");

  private QueryMethods() {}

  static void addTo(Methods methods) {
    methods.write("PreparedQuery.Apply", QueryMethods::change).withBodies();
    methods.read(
        "PreparedQuery.List",
        "Queries",
        QueryJson.QUERY.list()::write,
        _ -> new QueryOperations.All());
    methods.query("PreparedQuery.Get", QueryMethods::get);
    methods.query(
        "PreparedQuery.Explain",
        call ->
            call.answer(
                    call.run(new QueryOperations.Explain(name(call)))
                        .thenApply(found ->
                            found.stream().findFirst().orElseThrow(QueryMethods::notFound)),
                    QueryJson.QUERY::write)
                .thenApply(answer -> answer.as("Query")));
    methods.query("PreparedQuery.Execute", QueryMethods::execute);
  }

  private static CompletableFuture<JsonNode> change(Call call) {
    ObjectNode fields = call.fields("Query");
    JsonNode id = fields.path("ID");
    if (fields.at("/Service/Failover/Targets").findValue("Peer") != null) {
      throw ApiException.refused(
          "Query.Service.Failover.Targets.Peer: consul-kv excludes cluster peering; name a"
              + " datacenter");
    }
    return switch (call.text("Op")) {
      case "create" ->
          call.run(
                  new QueryOperations.Create(
                      id.asString(""), call.decode(fields, QueryJson.QUERY::read)))
              .thenApply(created -> StringNode.valueOf(created.text()));
      case "update" ->
          call.run(
                  new QueryOperations.Update(
                      id.asString(""), call.decode(fields, QueryJson.QUERY::read)))
              .thenApply(_ -> id);
      case "delete" -> call.run(new QueryOperations.Delete(id.asString(""))).thenApply(_ -> id);
      default -> throw call.unknown("Op");
    };
  }

  /// A missing query fails at once, also in a blocking query.
  private static CompletableFuture<ObjectNode> get(Call call) {
    var get = new QueryOperations.Get(call.text("QueryID"));
    return call.readNow(get, FOUND)
        .thenCompose(now ->
            call.blocks() && !now.isMissing()
                ? call.read(get, FOUND)
                : CompletableFuture.completedFuture(now))
        .thenApply(answer -> {
          if (answer.isMissing()) {
            throw notFound();
          }
          return answer.as("Queries");
        });
  }

  private static CompletableFuture<ObjectNode> execute(Call call) {
    JsonNode source = call.field("Source");
    var options =
        new ExecuteOptions(
            Math.clamp(call.field("Limit").asLong(0), Integer.MIN_VALUE, Integer.MAX_VALUE),
            call.flag("Connect"),
            call.node(call.field("Agent").path("Node").asString("")),
            source.path("Node").asString(""),
            source.path("Ip").asString(call.sent.agent().ip()));
    return call.answer(
            call.run(new QueryOperations.Execute(name(call), options))
                .thenApply(found -> found.orElseThrow(QueryMethods::notFound)),
            RESULT::write)
        .thenApply(Answer::inline);
  }

  private static String name(Call call) {
    if (call.text("QueryIDOrName").isEmpty()) {
      throw notFound();
    }
    return call.text("QueryIDOrName");
  }

  private static ApiException notFound() {
    return new ApiException(ErrorKind.NOT_FOUND, "Query not found");
  }
}
