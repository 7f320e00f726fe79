package org.consulkv.http.openapi;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.http.listener.ErrorHeaders;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.Description;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.schema.Schema;
import org.consulkv.net.Ascii;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Builds the OpenAPI 3.1 document from the routes and their [Description]s.
final class OpenApiDocument {
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private final Routes routes;
  private final Schemas schemas;

  OpenApiDocument(Routes routes) {
    this.routes = routes;
    schemas = new Schemas(routes);
  }

  ObjectNode build() {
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
    for (Route route : routes.all().sorted(Comparator.comparing(Route::path)).toList()) {
      for (Description declared : route.descriptions()) {
        ObjectNode methods = paths.withObjectProperty(declared.path());
        describe(methods.putObject(Ascii.lower(declared.method())), declared, route);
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
    schemes.propertyNames().forEach(name -> alternatives.addObject().putArray(name));
    alternatives.addObject(); // no token
  }

  private void describe(ObjectNode operation, Description declared, Route route) {
    Route.Method method = Objects.requireNonNull(route.method(declared.method()));
    String path = declared.path().substring("/v1/".length());
    operation
        .put("operationId", declared.id())
        .put("summary", declared.summary())
        .put("description", describePermission(route, method))
        .putArray("tags")
        .add(path.split("[/-]", 2)[0]);
    ArrayNode list = operation.putArray("parameters");
    VARIABLE
        .matcher(path)
        .results()
        .forEach(name ->
            addParameter(list, name.group(1), "path", ApiType.STRING).put("required", true));
    Stream.concat(declared.parameters().stream(), commonParameters(route, method))
        .distinct()
        .forEach(parameter ->
            addParameter(list, parameter.key(), "query", parameter.type())
                .put("description", parameter.description())
                .put("required", parameter.isRequired()));
    declared
        .bodies()
        .forEach(body -> addContent(operation.withObjectProperty("requestBody"), body));

    ObjectNode responses = operation.putObject("responses");
    ObjectNode success = responses.putObject("200").put("description", "Success.");
    declared.responses().forEach(body -> addContent(success, body));
    addHeader(success, Response.REQUEST_ID);
    for (Route.RequestHeader header : declared.requestHeaders()) {
      addParameter(list, header.name(), "header", ApiType.STRING)
          .put("description", header.description());
    }
    declared.headers().forEach(name -> addHeader(success, name));
    declared
        .statuses()
        .forEach(status ->
            responses.set(
                status.toString(), success.deepCopy().put("description", "A negative result.")));
    ObjectNode error =
        responses
            .putObject("default")
            .put("description", "An error message, or nothing was found.");
    addContent(error, ApiType.TEXT);
    addHeader(error, ErrorHeaders.KIND);
    addHeader(error, ErrorHeaders.EFFECT);
    if (blocks(route, method)) {
      addParameter(list, "Last-Event-ID", "header", ApiType.STRING)
          .put("description", "Continues a stream after this event.");
      addHeader(
          success,
          route.has(Route.Trait.BLOCKS_ON_HASH) ? "X-Consul-ContentHash" : "X-Consul-Index");
      for (String mediaType : List.of("text/event-stream", "application/x-ndjson")) {
        addMediaType(
            success,
            mediaType,
            schemas.of(ApiType.STRING).put("description", "A sequence of StreamEvent."));
      }
    }
  }

  private static String describePermission(Route route, Route.Method method) {
    return switch (method.guard().kind()) {
      case OPEN -> "Needs no permission.";
      case REQUIRED -> "Needs the permission `" + route.documentedPermission(method) + "`.";
      case FILTERED -> "Returns only what the token may read.";
      case ENDPOINT -> "Needs permissions for the resources in the request.";
    };
  }

  private static boolean blocks(Route route, Route.Method method) {
    return method.name().equals("GET") && route.has(Route.Trait.BLOCKING);
  }

  private static Stream<Parameter> commonParameters(Route route, Route.Method method) {
    return QueryParameters.COMMON.stream()
        .filter(parameter -> QueryParameters.isCommon(parameter, route, method));
  }

  private ObjectNode addParameter(ArrayNode list, String name, String place, Schema type) {
    return list.addObject().put("name", name).put("in", place).set("schema", schemas.of(type));
  }

  private void addHeader(ObjectNode response, String name) {
    response
        .withObjectProperty("headers")
        .putObject(name)
        .set("schema", schemas.of(ApiType.STRING));
  }

  private void addContent(ObjectNode message, Schema body) {
    String mediaType =
        switch (body) {
          case ApiType.TEXT -> "text/plain";
          case ApiType.BYTES -> "application/octet-stream";
          default -> "application/json";
        };
    addMediaType(message, mediaType, schemas.of(body));
  }

  private static void addMediaType(ObjectNode message, String mediaType, ObjectNode schema) {
    message.withObjectProperty("content").putObject(mediaType).set("schema", schema);
  }
}
