package org.consulkv.cli.watch;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// The request of a watch, and the part of its response that is passed to handlers.
public final class WatchQuery {
  private static final int NOT_FOUND = 404;

  private final WatchSpec spec;
  private final String path;

  private WatchQuery(WatchSpec spec, String path) {
    this.spec = spec;
    this.path = path;
  }

  /// @throws CommandError if a required parameter is missing
  public static WatchQuery of(WatchSpec spec) {
    return new WatchQuery(spec, path(spec));
  }

  private static String path(WatchSpec spec) {
    return switch (spec.type()) {
      case "key" -> "/v1/kv/" + PercentEncoding.key(required(spec.key(), "key"));
      case "keyprefix" -> "/v1/kv/" + PercentEncoding.key(required(spec.prefix(), "prefix"));
      case "services" -> "/v1/catalog/services";
      case "nodes" -> "/v1/catalog/nodes";
      case "service" ->
          "/v1/health/service/" + PercentEncoding.segment(required(spec.service(), "service"));
      case "checks" -> checks(spec);
      case "event" -> "/v1/event/list";
      case "agent_service" ->
          "/v1/agent/service/" + PercentEncoding.segment(required(spec.serviceId(), "service_id"));
      case "connect_roots" -> "/v1/agent/connect/ca/roots";
      case "connect_leaf" ->
          "/v1/agent/connect/ca/leaf/"
              + PercentEncoding.segment(required(spec.service(), "service"));
      default -> throw new CommandError("Unsupported watch type: " + spec.type());
    };
  }

  private static String required(String value, String what) {
    if (value.isEmpty()) {
      throw new CommandError("Must specify a single " + what + " to watch");
    }
    return value;
  }

  private static String checks(WatchSpec spec) {
    if (!spec.service().isEmpty() && !spec.state().isEmpty()) {
      throw new CommandError("Cannot specify service and state");
    }
    if (!spec.service().isEmpty()) {
      return "/v1/health/checks/" + PercentEncoding.segment(spec.service());
    }
    return "/v1/health/state/"
        + (spec.state().isEmpty() ? "any" : PercentEncoding.segment(spec.state()));
  }

  /// Returns the request that waits until the response has changed.
  ///
  /// @param cursor the cursor of the last response; empty to get a response at once
  Request request(Client client, String cursor) {
    Request request = client.get(path);
    if (!cursor.isEmpty()) {
      request.param(byHash() ? "hash" : "index", cursor);
    }
    if (spec.type().equals("keyprefix")) {
      request.param("recurse", "");
    }
    if (spec.type().equals("event") && !spec.name().isEmpty()) {
      request.param("name", spec.name());
    }
    if (spec.type().equals("service")) {
      for (String tag : spec.tags()) {
        request.param("tag", tag);
      }
    }
    if (spec.passingOnly() && (spec.type().equals("service") || isKeys())) {
      request.param("passing", "1");
    }
    return spec.filter().isEmpty() ? request : request.param("filter", spec.filter());
  }

  /// Returns the request for a stream of changes, without its headers.
  Request requestChanges(Client client) {
    Request request = request(client, "");
    return isKeys() ? request : request.param("changes", "");
  }

  /// Returns the index or hash that identifies a response.
  String cursor(Response response) {
    return response.header(byHash() ? "X-Consul-ContentHash" : "X-Consul-Index");
  }

  /// Whether cursors are numbers that only increase, except when the servers were reset.
  boolean isOrdered() {
    return !byHash() && !isEvents();
  }

  private boolean isKeys() {
    return spec.type().startsWith("key");
  }

  private boolean byHash() {
    return spec.type().equals("agent_service");
  }

  /// Whether responses are lists of events, of which handlers receive only the new ones.
  boolean isEvents() {
    return spec.type().equals("event");
  }

  /// Returns the value for handlers, and closes the response.
  @Nullable Object value(Response response) {
    boolean kv = isKeys();
    if (kv && response.status() == NOT_FOUND) {
      response.close();
      return null;
    }
    if (response.status() != 200) {
      throw response.unexpected();
    }
    Object answer = response.json();
    if (!kv) {
      return answer;
    }
    List<JsonObject> pairs = new ArrayList<>();
    for (JsonObject pair : JsonObject.objectsOf(answer)) {
      pairs.add(complete(pair));
    }
    return spec.type().equals("keyprefix") ? pairs : pairs.isEmpty() ? null : pairs.get(0);
  }

  /// Adds the fields that the API omits, in the order that Consul's handlers receive.
  private static JsonObject complete(JsonObject pair) {
    return new JsonObject()
        .put("Key", pair.text("Key"))
        .put("CreateIndex", pair.number("CreateIndex"))
        .put("ModifyIndex", pair.number("ModifyIndex"))
        .put("LockIndex", pair.number("LockIndex"))
        .put("Flags", pair.number("Flags"))
        .put("Value", pair.get("Value"))
        .put("Session", pair.text("Session"));
  }

  String type() {
    return spec.type();
  }
}
