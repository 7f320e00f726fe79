package org.consulkv.watch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.watch.QueryCursor;

/// The request of a watch, and the part of its response that is passed to handlers.
///
/// @param temporaryFiles the directory for large results
public record WatchQuery(WatchSpec spec, String path, Path temporaryFiles) {

  private static final List<String> KEY_STATES =
      List.of("", "any", "passing", "warning", "starting", "critical");

  /// @throws CommandError if a required parameter is missing
  public static WatchQuery of(WatchSpec spec) {
    if (spec.type().startsWith("key") && !KEY_STATES.contains(spec.state())) {
      throw new CommandError(
          "Invalid state of a key: " + spec.state(),
          List.of("Use passing, warning, starting, critical or any."));
    }
    return new WatchQuery(spec, path(spec), TemporaryFile.directory());
  }

  /// Returns the same query with another directory for large results.
  public WatchQuery storingIn(Path directory) {
    return new WatchQuery(spec, path, directory);
  }

  /// Returns an empty result, which the caller must close.
  WatchResult newResult() {
    return new WatchResult(temporaryFiles);
  }

  private static String path(WatchSpec spec) {
    return switch (spec.type()) {
      case "key" -> KvCalls.path(required(spec.key(), "key"));
      case "keyprefix" -> KvCalls.path(required(spec.prefix(), "prefix"));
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
      default ->
          throw new CommandError(
              "Unsupported watch type: " + spec.type(),
              List.of(
                  "The usual values of -type are key, keyprefix, services, service, nodes, checks"
                      + " and event."));
    };
  }

  private static String required(String value, String what) {
    if (value.isEmpty()) {
      String hint =
          switch (what) {
            case "key" ->
                "Name it with -key=KEY. For a folder, give -type=keyprefix and -prefix=PREFIX.";
            case "prefix" ->
                "Name it with -prefix=PREFIX. For one key, give -type=key and -key=KEY.";
            case "service" -> "Name it with -service=NAME.";
            default -> "";
          };
      throw new CommandError(
          "Must specify a single " + what + " to watch",
          hint.isEmpty() ? List.of() : List.of(hint));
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

  Request request(Transport client) {
    Request request = client.get(path);
    request.paramIf(spec.type().equals("keyprefix"), "recurse", "");
    request.paramIf(isKeys() && !spec.state().isEmpty(), "details", "");
    request.paramIf(spec.type().equals("event") && !spec.name().isEmpty(), "name", spec.name());
    if (spec.type().equals("service")) {
      for (String tag : spec.tags()) {
        request.param("tag", tag);
      }
    }
    request.paramIf(
        spec.passingOnly() && (spec.type().equals("service") || isKeys()), "passing", "1");
    return spec.filter().isEmpty() ? request : request.param("filter", spec.filter());
  }

  /// Returns the request for a stream of changes, without its headers.
  Request requestChanges(Transport client) {
    Request request = request(client);
    return isKeys() ? request : request.param("changes", "");
  }

  QueryCursor newCursor() {
    return new QueryCursor(
        switch (spec.type()) {
          case "agent_service" -> QueryCursor.Kind.HASH;
          case "event" -> QueryCursor.Kind.UNORDERED_INDEX;
          default -> QueryCursor.Kind.INDEX;
        });
  }

  private boolean isKeys() {
    return spec.type().startsWith("key");
  }

  /// Whether responses are lists of events, of which handlers receive only the new ones.
  boolean isEvents() {
    return spec.type().equals("event");
  }

  /// Writes the value for handlers, as one line.
  void receive(Response response, WatchResult result) throws IOException, InterruptedException {
    if (isKeys() && response.status() == KvPair.NOT_FOUND) {
      result.write("null");
    } else if (response.status() != 200) {
      throw response.unexpected();
    } else if (isKeys()) {
      try (WatchResult pairs = newResult()) {
        receiveCompact(response, pairs);
        WatchResult.inTurn(() -> writePairs(pairs, result));
      }
    } else {
      receiveCompact(response, result);
    }
    result.write('\n');
  }

  /// Copies the body without the white space between its values. A parser would hold each string in
  /// memory, in all watches of an agent at once, and would change the escapes.
  private static void receiveCompact(Response response, WatchResult result) throws IOException {
    byte[] part = new byte[8192];
    boolean inString = false;
    boolean escaped = false;
    InputStream body = response.body();
    for (int length = body.read(part); length >= 0; length = body.read(part)) {
      int kept = 0;
      for (int i = 0; i < length; i++) {
        byte next = part[i];
        inString ^= next == '"' && !escaped;
        escaped = next == '\\' && !escaped;
        if (inString || next > ' ') {
          part[kept++] = next;
        }
      }
      result.write(part, 0, kept);
    }
    if (result.length() <= "null".length()) { // or [] or {}
      response.recordEmpty();
    }
  }

  private void writePairs(WatchResult pairs, WatchResult result) throws IOException {
    boolean isList = spec.type().equals("keyprefix");
    JsonReader.Elements elements = JsonReader.elements(pairs.open());
    while (elements.hasNext() && (isList || result.length() == 0)) {
      if (elements.next() instanceof JsonObject pair && isSelected(pair)) {
        result.write(!isList ? "" : result.length() == 0 ? "[" : ",");
        JsonObject shown = complete(pair);
        result.write(
            JsonWriter.compact(spec.state().isEmpty() ? shown : shown.put("State", state(pair))));
      }
    }
    boolean isEmpty = result.length() == 0;
    result.write(isList ? (isEmpty ? "[]" : "]") : (isEmpty ? "null" : ""));
  }

  private boolean isSelected(JsonObject pair) {
    return spec.state().isEmpty() || spec.state().equals("any") || spec.state().equals(state(pair));
  }

  /// As in the activity log, a key is `critical` only if a check has failed.
  private static String state(JsonObject pair) {
    if (!(pair.get("Health") instanceof JsonObject health)) {
      return "passing";
    }
    return health.isTrue("Starting") ? "starting" : health.text("Status");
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
}
