package org.consulkv.consulrpc.subscribe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.codec.MessageWriter;
import org.jspecify.annotations.Nullable;

/// The instances of a service at one index, and the events that describe them, in gRPC's framing.
/// Each sequence of events is encoded once, for all subscribers.
///
/// Threading: thread-safe; the encoded events are guarded by this view's monitor.
final class View {
  /// A flag for compression, and the length.
  static final int PREFIX_BYTES = 5;

  private static final ObjectReader INSTANCES = new ObjectMapper().readerFor(JsonNode.class);

  // The fields of an event.
  private static final int INDEX = 1;
  private static final int END_OF_SNAPSHOT = 2;
  private static final int NEW_SNAPSHOT_FOLLOWS = 3;
  private static final int BATCH = 4;
  private static final int CHANGE = 10;

  private record Id(String node, String service) {}

  private record Instance(Bytes whole, Bytes removed) {}

  private record Change(boolean removes, Bytes instance) {}

  private final long index;
  private final Map<Id, Instance> instances = new LinkedHashMap<>();
  private final long bytes;
  private final Map<View, Bytes> changes = new WeakHashMap<>();
  private @Nullable Bytes snapshot;

  /// @param json a list of instances with their checks
  View(long index, Bytes json) {
    this.index = index;
    bytes = 2L * json.length();
    try (MappingIterator<JsonNode> all = INSTANCES.readValues(json.shared())) {
      while (all.hasNextValue()) {
        JsonNode each = all.nextValue();
        instances.put(
            new Id(
                each.path("Node").path("Node").asText(), each.path("Service").path("ID").asText()),
            new Instance(InstanceMessage.whole(each), InstanceMessage.removed(each)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read the instances of a service", e);
    }
  }

  long index() {
    return index;
  }

  /// The estimated memory of this view and its events.
  long bytes() {
    return bytes;
  }

  /// The event that precedes the snapshot for an agent that still has instances.
  Bytes newSnapshotFollows() {
    return framed(List.of(flag(NEW_SNAPSHOT_FOLLOWS)));
  }

  /// An event for each instance, and the one that ends the snapshot.
  synchronized Bytes snapshot() {
    if (snapshot == null) {
      List<MessageWriter> events = new ArrayList<>();
      instances.values().forEach(each -> events.add(event(new Change(false, each.whole))));
      events.add(flag(END_OF_SNAPSHOT));
      snapshot = framed(events);
    }
    return snapshot;
  }

  /// One event with all differences, so that an agent applies them at once; empty without any.
  synchronized Bytes changesSince(View older) {
    return changes.computeIfAbsent(older, this::encodeChanges);
  }

  private Bytes encodeChanges(View older) {
    List<Change> found = new ArrayList<>();
    older.instances.forEach((id, old) -> {
      if (!instances.containsKey(id)) {
        found.add(new Change(true, old.removed));
      }
    });
    instances.forEach((id, now) -> {
      if (!now.equals(older.instances.get(id))) {
        found.add(new Change(false, now.whole));
      }
    });
    if (found.size() <= 1) {
      return framed(found.stream().map(this::event).toList());
    }
    MessageWriter event = event();
    int batch = event.begin(BATCH);
    found.forEach(change -> event.bytes(1, Bytes.owning(event(change).toByteArray())));
    event.end(batch);
    return framed(List.of(event));
  }

  private MessageWriter event() {
    var event = new MessageWriter();
    event.number(INDEX, index);
    return event;
  }

  private MessageWriter flag(int field) {
    MessageWriter event = event();
    event.flag(field, true);
    return event;
  }

  private MessageWriter event(Change change) {
    MessageWriter event = event();
    int start = event.begin(CHANGE);
    if (change.removes) {
      event.number(1, 1);
    }
    event.bytes(2, change.instance);
    event.end(start);
    return event;
  }

  private static Bytes framed(List<MessageWriter> events) {
    var out = new ByteArrayOutputStream();
    for (MessageWriter event : events) {
      byte[] message = event.toByteArray();
      out.writeBytes(ByteBuffer.allocate(PREFIX_BYTES).putInt(1, message.length).array());
      out.writeBytes(message);
    }
    return Bytes.owning(out.toByteArray());
  }
}
