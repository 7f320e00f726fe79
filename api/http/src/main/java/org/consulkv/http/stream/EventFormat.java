package org.consulkv.http.stream;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.Splitter;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import tools.jackson.core.JsonGenerator;

/// How the events of a stream are framed. In both formats, an event is a JSON object on one line.
enum EventFormat {
  SSE("text/event-stream"),
  NDJSON("application/x-ndjson");

  private static final Pattern QUALITY = Pattern.compile(";\\s*q=([01](?:\\.\\d*)?)");

  private final String mediaType;

  EventFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  /// The format that an `Accept` header prefers; empty unless it prefers one to plain JSON.
  static Optional<EventFormat> accepted(String header) {
    if (header.indexOf('-') < 0) {
      return Optional.empty(); // spares ordinary reads the parsing
    }
    Iterable<String> ranges = Splitter.split(Ascii.lower(header), ',');
    double best = quality(ranges, "application/json");
    EventFormat preferred = null;
    for (EventFormat format : values()) {
      double quality = quality(ranges, format.mediaType);
      if (quality > best) {
        best = quality;
        preferred = format;
      }
    }
    return Optional.ofNullable(preferred);
  }

  private static double quality(Iterable<String> ranges, String mediaType) {
    for (String range : ranges) {
      if (range.split(";", 2)[0].strip().equals(mediaType)) {
        Matcher quality = QUALITY.matcher(range);
        return quality.find() ? Double.parseDouble(quality.group(1)) : 1;
      }
    }
    return 0;
  }

  String mediaType() {
    return mediaType;
  }

  /// Returns the text before the JSON object of an event.
  ///
  /// @param id empty if the event has none
  String prefix(String type, String id) {
    return this == NDJSON
        ? ""
        : "event: " + type + (id.isEmpty() ? "" : "\nid: " + id) + "\ndata: ";
  }

  /// Returns the text after the JSON object of an event.
  String suffix() {
    return this == NDJSON ? "\n" : "\n\n";
  }

  /// Encodes an event.
  ///
  /// @param id empty if the event has none
  /// @param fields writes the fields after `Type` and `ID`
  byte[] event(String type, String id, Json.Content fields) {
    return Json.bytes(false, json -> write(json, type, id, fields));
  }

  /// Like [#event], for one of several events.
  void write(JsonGenerator json, String type, String id, Json.Content fields) {

    json.writeRaw(prefix(type, id));
    json.writeStartObject();
    json.writeStringProperty("Type", type);
    if (!id.isEmpty()) {
      json.writeStringProperty("ID", id);
    }
    fields.write(json);
    json.writeEndObject();
    json.writeRaw(suffix());
  }

  /// Writes `reset`, a `put` for each row, and `sync`. A client that resumes from any event but the
  /// last gets another reset.
  ///
  /// @param beforeSync writes further events
  <E> void writeReset(
      JsonGenerator json,
      ChangeId end,
      Iterable<E> rows,
      ResponseFormat.JsonWriter<E> row,
      Json.Content beforeSync) {
    String incomplete = ChangeId.INCOMPLETE.text();
    Json.Content index = fields -> fields.writeNumberProperty("Index", end.index());
    write(json, "reset", incomplete, index);
    for (E one : rows) {
      write(
          json,
          "put",
          incomplete,
          fields -> {
            index.write(fields);
            row.write(fields, one);
          });
    }
    beforeSync.write(json);
    write(json, "sync", end.text(), index);
  }

  /// The last event of a stream that this agent ends.
  byte[] error(int status, ErrorKind kind, String message) {
    return event(
        "error",
        "",
        json -> {
          json.writeNumberProperty("Status", status);
          json.writeStringProperty("Kind", kind.text());
          json.writeStringProperty("Message", message);
        });
  }

  byte[] heartbeat(String id) {
    return event("heartbeat", id, _ -> {});
  }
}
