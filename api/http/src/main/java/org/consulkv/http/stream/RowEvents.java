package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.InstanceName;
import org.consulkv.server.engine.view.ChangeRead.Difference;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.kv.KvEntry;
import tools.jackson.core.JsonGenerator;

/// The response to a poll of a stream that follows a view: the instances of a service, or passing
/// keys. It has the same form as that of a [ChangePoll]. Only the last event has the new position,
/// because a client that has a part of the events has rows that no agent knows.
sealed interface RowEvents<E> extends ResponseFormat<Difference<E>> {
  String INCOMPLETE = ChangeId.INCOMPLETE.text();

  EventFormat format();

  /// The approximate length of a `put`.
  long bytesOf(E row);

  void writePut(JsonGenerator json, Difference<E> difference, E row);

  void writeDelete(JsonGenerator json, Difference<E> difference, Bytes id);

  record Instances(EventFormat format) implements RowEvents<Health> {
    @Override
    public long bytesOf(Health instance) {
      return JSON_BYTES;
    }

    @Override
    public void writePut(JsonGenerator json, Difference<Health> difference, Health instance) {
      writeName(json, InstanceName.of(instance));
      json.writeName("Instance");
      InstanceJson.HEALTH.write(json, instance);
    }

    @Override
    public void writeDelete(JsonGenerator json, Difference<Health> difference, Bytes id) {
      writeName(json, InstanceName.decode(id));
    }

    private static void writeName(JsonGenerator json, InstanceName name) {
      json.writeStringProperty("Node", name.node());
      json.writeStringProperty("ServiceID", name.serviceId());
    }
  }

  record Keys(EventFormat format) implements RowEvents<KvEntry> {
    @Override
    public long bytesOf(KvEntry entry) {
      return ChangeSet.bytesOf(entry.key(), entry);
    }

    @Override
    public void writePut(JsonGenerator json, Difference<KvEntry> difference, KvEntry entry) {
      if (!difference.isReset()) {
        json.writeNumberProperty(
            "PrevIndex", difference.previous().getOrDefault(entry.key().encoded(), 0L));
      }
      KvJson.fields(json, entry);
    }

    @Override
    public void writeDelete(JsonGenerator json, Difference<KvEntry> difference, Bytes id) {
      json.writeNumberProperty("PrevIndex", difference.previous().getOrDefault(id, 0L));
      json.writeName("Key");
      Json.text(json, id.shared());
    }
  }

  @Override
  default byte[] headers(Difference<E> difference) {
    return ("Content-Type: "
            + format().mediaType()
            + "\r\n"
            + (ChangePoll.LAST_ID_NAME + ": " + end(difference).text() + "\r\n")
            + (difference.isCostly() ? ChangeStream.COSTLY_NAME + ": true\r\n" : ""))
        .getBytes(ISO_8859_1);
  }

  private static ChangeId end(Difference<?> difference) {
    return new ChangeId(difference.index(), ChangeId.WHOLE_GROUP, difference.scope());
  }

  @Override
  default long expectedBytes(Difference<E> difference) {
    return ELEMENT_BYTES
        + difference.changes().removed().stream().mapToLong(id -> ELEMENT_BYTES + id.length()).sum()
        + difference.changes().changed().stream().mapToLong(this::bytesOf).sum();
  }

  @Override
  default void write(Difference<E> difference, boolean pretty, OutputStream out)
      throws IOException {
    if (difference.isReset()) {
      Json.write(out, false, json -> writeReset(json, difference));
    } else if (difference.size() > 0 || difference.threshold().isPresent()) {
      Json.write(out, false, json -> writeGroup(json, difference));
    } else {
      out.write(format().heartbeat(end(difference).text()));
    }
  }

  private void writeReset(JsonGenerator json, Difference<E> all) {
    format()
        .writeReset(
            json,
            end(all),
            all.changes().changed(),
            (fields, row) -> writePut(fields, all, row),
            events -> writeThreshold(events, all, INCOMPLETE));
  }

  private void writeThreshold(JsonGenerator json, Difference<E> difference, String id) {
    if (difference.threshold().isPresent()) {
      boolean below = difference.threshold().get();
      format()
          .write(
              json,
              "threshold",
              id,
              fields -> fields.writeBooleanProperty("BelowThreshold", below));
    }
  }

  private void writeGroup(JsonGenerator json, Difference<E> group) {
    writeThreshold(json, group, group.size() == 0 ? end(group).text() : INCOMPLETE);
    int position = 0;
    for (Bytes id : group.changes().removed()) {
      writeChange(json, "delete", group, position++, fields -> writeDelete(fields, group, id));
    }
    for (E row : group.changes().changed()) {
      writeChange(json, "put", group, position++, fields -> writePut(fields, group, row));
    }
  }

  private void writeChange(
      JsonGenerator json, String type, Difference<E> group, int position, Json.Content subject) {
    boolean isLast = position == group.size() - 1;
    format()
        .write(
            json,
            type,
            isLast ? end(group).text() : INCOMPLETE,
            fields -> {
              fields.writeNumberProperty("Index", group.index());
              fields.writeNumberProperty("Position", position);
              fields.writeBooleanProperty("Last", isLast);
              subject.write(fields);
            });
  }
}
