package org.consulkv.http.openapi;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;

/// Builds the OpenAPI 3.1 document. The routes decide which operations exist, what they need, and
/// whether they block, stream, cache or reach other datacenters. `operations.txt` adds names,
/// summaries, bodies and their own parameters.
final class OpenApiDocument {
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private final Schemas schemas = new Schemas();
  private final Map<String, TableRow> parameters = TableRow.readByName("parameters.txt");

  ObjectNode build(Routes routes) {
    ObjectNode document = JsonNodeFactory.instance.objectNode().put("openapi", "3.1.0");
    document
        .putObject("info")
        .put("title", "consul-kv HTTP API")
        .put("version", "1")
        .put("description", "Operations below /v1/internal/ may change with any release.")
        .putObject("license")
        .put("name", "Apache-2.0")
        .put("identifier", "Apache-2.0");
    ObjectNode paths = document.putObject("paths");
    for (TableRow row : TableRow.read("operations.txt")) {
      String path = "/v1/" + row.words().get(1);
      Route route = routes.find(path);
      Route.Method method = route == null ? null : route.method(row.words().getFirst());
      if (route != null && method != null) {
        ObjectNode operation = paths.withObjectProperty(path).putObject(Ascii.lower(method.name()));
        describe(operation, row, route, method);
      }
    }
    schemas.addAllTo(document.putObject("components").putObject("schemas"));
    addSecurity(document);
    return document;
  }

  private static void addSecurity(ObjectNode document) {
    ObjectNode schemes = document.withObjectProperty("components").putObject("securitySchemes");
    schemes
        .putObject("token")
        .put("type", "apiKey")
        .put("in", "header")
        .put("name", "X-Consul-Token");
    schemes.putObject("bearer").put("type", "http").put("scheme", "bearer");
    ArrayNode alternatives = document.putArray("security");
    schemes.fieldNames().forEachRemaining(name -> alternatives.addObject().putArray(name));
    alternatives.addObject(); // no token
  }

  private void describe(ObjectNode operation, TableRow row, Route route, Route.Method method) {
    String path = row.words().get(1);
    operation
        .put("operationId", row.words().get(2))
        .put("summary", row.text())
        .put("description", describe(method.guard()))
        .putArray("tags")
        .add(path.split("[/-]", 2)[0]);
    ArrayNode list = operation.putArray("parameters");
    VARIABLE
        .matcher(path)
        .results()
        .forEach(name -> addParameter(list, name.group(1), "path", "string").put("required", true));
    Stream.concat(row.marked('?').stream(), commonParameters(route, method).stream())
        .distinct()
        .forEach(name -> addQueryParameter(list, name));
    row.marked('<').forEach(body -> addContent(operation.putObject("requestBody"), body));

    ObjectNode responses = operation.putObject("responses");
    ObjectNode success = responses.putObject("200").put("description", "Success.");
    row.marked('>').forEach(body -> addContent(success, body));
    row.marked('^').forEach(name -> addHeader(success, name));
    row.marked('@')
        .forEach(status ->
            responses.set(status, success.deepCopy().put("description", "A negative result.")));
    addContent(
        responses
            .putObject("default")
            .put("description", "An error message, or nothing was found."),
        "text");
    if (blocks(route, method)) {
      addParameter(list, "Last-Event-ID", "header", "string")
          .put("description", "Continues a stream after this event.");
      addHeader(
          success,
          route.has(Route.Trait.BLOCKS_ON_HASH) ? "X-Consul-ContentHash" : "X-Consul-Index");
      for (String mediaType : List.of("text/event-stream", "application/x-ndjson")) {
        addMediaType(
            success,
            mediaType,
            schemas.of("string").put("description", "A sequence of StreamEvent."));
      }
    }
  }

  private static String describe(Guard guard) {
    return switch (guard.kind()) {
      case OPEN -> "Needs no permission.";
      case REQUIRED -> "Needs the permission `" + guard.needs() + "`.";
      case FILTERED -> "Returns only what the token may read.";
      case ENDPOINT -> "Needs permissions for what the request concerns.";
    };
  }

  private static boolean blocks(Route route, Route.Method method) {
    return method.name().equals("GET") && route.has(Route.Trait.BLOCKING);
  }

  private static List<String> commonParameters(Route route, Route.Method method) {
    return QueryParameters.COMMON.stream()
        .filter(name -> QueryParameters.isCommon(name, route, method))
        .toList();
  }

  private void addQueryParameter(ArrayNode list, String reference) {
    String name = reference.replace("!", "");
    TableRow row =
        Objects.requireNonNull(parameters.get(name), () -> "parameters.txt lacks " + name);
    addParameter(list, QueryParameters.name(name), "query", row.words().get(1))
        .put("description", row.text())
        .put("required", reference.endsWith("!"));
  }

  private ObjectNode addParameter(ArrayNode list, String name, String place, String type) {
    return list.addObject().put("name", name).put("in", place).set("schema", schemas.of(type));
  }

  private void addHeader(ObjectNode response, String name) {
    response.withObjectProperty("headers").putObject(name).set("schema", schemas.of("string"));
  }

  private void addContent(ObjectNode message, String bodies) {
    for (String body : bodies.split(",", -1)) {
      switch (body) {
        case "text" -> addMediaType(message, "text/plain", schemas.of("string"));
        case "bytes" -> addMediaType(message, "application/octet-stream", schemas.of(body));
        default -> addMediaType(message, "application/json", schemas.of(body));
      }
    }
  }

  private static void addMediaType(ObjectNode message, String mediaType, ObjectNode schema) {
    message.withObjectProperty("content").putObject(mediaType).set("schema", schema);
  }
}
