package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.discovery.catalog.InstanceChanges.Difference;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.InstanceName;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// The response to a poll of a stream of a service's changes. It has the same form as that of a
/// [ChangePoll].
record InstanceEvents(EventFormat format) implements ResponseFormat<Difference> {
  /// Each change visits all instances of the service. From this number on, its streams pause.
  private static final int LARGE_SERVICE = 1000;

  private static final String INCOMPLETE = ChangeId.INCOMPLETE.text();

  @Override
  public int status(Difference difference) {
    return 200;
  }

  @Override
  public byte[] headers(Difference difference) {
    return ("Content-Type: "
            + format.mediaType()
            + "\r\n"
            + (ChangePoll.LAST_ID_NAME + ": " + end(difference) + "\r\n")
            + (difference.examined() < LARGE_SERVICE
                ? ""
                : ChangeStream.COSTLY_NAME + ": true\r\n"))
        .getBytes(ISO_8859_1);
  }

  private static String end(Difference difference) {
    return new ChangeId(difference.index(), ChangeId.WHOLE_GROUP, difference.scope()).text();
  }

  @Override
  public long expectedBytes(Difference difference) {
    return ELEMENT_BYTES * (1L + difference.removed().size())
        + JSON_BYTES * difference.changed().size();
  }

  @Override
  public void write(Difference difference, boolean pretty, OutputStream out) throws IOException {
    if (difference.isReset()) {
      Json.write(out, false, json -> writeReset(json, difference));
    } else if (difference.size() > 0) {
      Json.write(out, false, json -> writeGroup(json, difference));
    } else {
      out.write(format.heartbeat(end(difference)));
    }
  }

  private void writeReset(JsonGenerator json, Difference all) throws IOException {
    Json.Content index = fields -> fields.writeNumberField("Index", all.index());
    format.write(json, "reset", INCOMPLETE, index);
    for (Health instance : all.changed()) {
      format.write(
          json,
          "put",
          INCOMPLETE,
          fields -> {
            index.write(fields);
            writeInstance(fields, instance);
          });
    }
    if (all.belowThreshold()) {
      format.write(
          json,
          "threshold",
          INCOMPLETE,
          fields -> fields.writeBooleanField("BelowThreshold", true));
    }
    format.write(json, "sync", end(all), index);
  }

  private void writeGroup(JsonGenerator json, Difference group) throws IOException {
    int position = 0;
    for (InstanceName name : group.removed()) {
      writeChange(json, "delete", group, position++, fields -> writeName(fields, name));
    }
    for (Health instance : group.changed()) {
      writeChange(json, "put", group, position++, fields -> writeInstance(fields, instance));
    }
  }

  private void writeChange(
      JsonGenerator json, String type, Difference group, int position, Json.Content subject)
      throws IOException {
    boolean isLast = position == group.size() - 1;
    format.write(
        json,
        type,
        isLast ? end(group) : INCOMPLETE,
        fields -> {
          fields.writeNumberField("Index", group.index());
          fields.writeNumberField("Position", position);
          fields.writeBooleanField("Last", isLast);
          subject.write(fields);
        });
  }

  private static void writeInstance(JsonGenerator json, Health instance) throws IOException {
    writeName(json, InstanceName.of(instance));
    json.writeFieldName("Instance");
    InstanceJson.HEALTH.write(json, instance);
  }

  private static void writeName(JsonGenerator json, InstanceName name) throws IOException {
    json.writeStringField("Node", name.node());
    json.writeStringField("ServiceID", name.serviceId());
  }
}
