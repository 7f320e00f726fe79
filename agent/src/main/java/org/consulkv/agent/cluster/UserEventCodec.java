package org.consulkv.agent.cluster;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.agent.event.UserEvent;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.runtime.Bytes;
import org.consulkv.runtime.msgpack.MalformedException;
import org.consulkv.runtime.msgpack.MsgMap;
import org.consulkv.runtime.msgpack.MsgReader;
import org.consulkv.runtime.msgpack.MsgWriter;

/// Encodes user events as Serf events, which have no ids and filters.
final class UserEventCodec {
  /// Separates user events from other Serf events.
  private static final String PREFIX = "consul:event:";

  private UserEventCodec() {}

  static String name(UserEvent event) {
    return PREFIX + event.name();
  }

  /// Omits empty filters, because the pool limits the length of events.
  static Bytes encode(UserEvent event) {
    Map<String, String> filters = new LinkedHashMap<>();
    filters.put("NodeFilter", event.nodeFilter());
    filters.put("ServiceFilter", event.serviceFilter());
    filters.put("TagFilter", event.tagFilter());
    filters.values().removeIf(String::isEmpty);
    MsgWriter out =
        new MsgWriter()
            .map(4 + filters.size())
            .text("ID")
            .text(event.id().toString())
            .text("Name")
            .text(event.name())
            .text("Payload")
            .raw(event.payload());
    filters.forEach((name, filter) -> out.text(name).text(filter));
    return out.text("Version").integer(UserEvent.VERSION).toBytes();
  }

  /// Decodes a user event; empty for other events and malformed ones.
  static Optional<UserEvent> decode(PoolEvent.User event) {
    if (!event.name().startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      MsgMap map = new MsgReader(event.payload()).map();
      return Optional.of(
          new UserEvent(
              UUID.fromString(map.text("ID")),
              map.text("Name"),
              map.raw("Payload"),
              map.text("NodeFilter"),
              map.text("ServiceFilter"),
              map.text("TagFilter"),
              event.time()));
    } catch (MalformedException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
