package org.consulkv.interop.rpc.subscribe;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.view.Position;
import org.consulkv.state.codec.MessageWriter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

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

  /// Changes must not add up to much more than a reply with all instances can have.
  private static final long MAX_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 2, 64L << 20);

  /// The memory of an instance without its messages.
  private static final int INSTANCE_BYTES = 256;

  /// @param name as it is spelled, by which agents find the instance
  private record Instance(List<String> name, Bytes whole, Bytes removed) {
    static Instance of(JsonNode json) {
      return new Instance(
          List.of(
              json.path("Node").path("Node").asString(""),
              json.path("Service").path("ID").asString("")),
          InstanceMessage.whole(json),
          InstanceMessage.removed(json));
    }

    long bytes() {
      return INSTANCE_BYTES + 2L * whole.length() + removed.length();
    }
  }

  private record Change(boolean removes, Bytes instance) {}

  private final Position position;
  private final SortedMap<Bytes, Instance> instances = new TreeMap<>();
  private final long bytes;
  private final Map<View, Bytes> changes = new WeakHashMap<>();
  private @Nullable Bytes snapshot;

  /// Converts only the instances in the reply, and takes the others from the base.
  ///
  /// @param base the view that the read has named; null if none
  /// @param reply see `SubscriptionRead`
  View(@Nullable View base, Bytes reply) {
    try (MappingIterator<JsonNode> all = INSTANCES.readValues(reply.shared())) {
      JsonNode head = all.nextValue();
      position = positionOf(head);
      View previous = head.path("Whole").asBoolean(false) ? null : Objects.requireNonNull(base);
      if (previous != null) {
        instances.putAll(previous.instances);
      }
      List<Bytes> touched = new ArrayList<>();
      while (all.hasNextValue()) {
        JsonNode row = all.nextValue();
        Bytes id = Bytes.owning(row.path("Id").binaryValue());
        touched.add(id);
        instances.compute(
            id, (_, _) -> row.has("Instance") ? Instance.of(row.get("Instance")) : null);
      }
      if (previous != null) {
        changes.put(previous, encodeChanges(previous, touched));
      }
    } catch (JacksonException e) {
      throw malformed(e);
    }
    bytes = instances.values().stream().mapToLong(Instance::bytes).sum();
    if (bytes > MAX_BYTES) {
      throw WireEncoder.tooLong();
    }
  }

  /// Reads only the beginning of a reply.
  static Position positionOf(Bytes reply) {
    try (MappingIterator<JsonNode> all = INSTANCES.readValues(reply.shared())) {
      return positionOf(all.nextValue());
    } catch (JacksonException e) {
      throw malformed(e);
    }
  }

  private static Position positionOf(JsonNode head) {
    return new Position(
        WireDecoder.bits(head.path("Timeline")),
        WireDecoder.bits(head.path("Permissions")),
        WireDecoder.bits(head.path("Index")));
  }

  private static RpcException malformed(JacksonException cause) {
    return new RpcException(
        RpcException.Reason.LOST, "malformed answer to the read of a subscription", cause);
  }

  Position position() {
    return position;
  }

  long index() {
    return position.index();
  }

  /// Whether events can take an agent from the older view to this one. Its blocking queries would
  /// not notice events without a greater index, as after a change of permissions.
  boolean canFollow(View older) {
    return position.timeline() == older.position.timeline()
        && (index() > older.index() || equals(older) || changesSince(older).isEmpty());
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
    return changes.computeIfAbsent(
        older,
        _ -> {
          Set<Bytes> ids = new TreeSet<>(instances.keySet());
          ids.addAll(older.instances.keySet());
          return encodeChanges(older, ids);
        });
  }

  private Bytes encodeChanges(View older, Collection<Bytes> ids) {
    List<Change> found = new ArrayList<>();
    for (Bytes id : ids) {
      Instance old = older.instances.get(id);
      Instance now = instances.get(id);
      if (old != null && (now == null || !now.name.equals(old.name))) {
        found.add(new Change(true, old.removed));
      }
      if (now != null && !now.equals(old)) {
        found.add(new Change(false, now.whole));
      }
    }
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
    event.number(INDEX, index());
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
