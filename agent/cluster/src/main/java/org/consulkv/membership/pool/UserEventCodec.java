package org.consulkv.membership.pool;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.event.UserEvent;

/// Encodes user events as Serf events, which have no ids and filters.
final class UserEventCodec {
  /// Separates user events from other Serf events.
  private static final String PREFIX = "consul:event:";

  private UserEventCodec() {}

  static String name(UserEvent event) {
    return PREFIX + event.name();
  }

  /// Uses Consul's keys and, like Consul, omits an empty payload and empty filters.
  static Bytes encode(UserEvent event) {
    Map<String, String> filters = new LinkedHashMap<>();
    filters.put("nf", event.nodeFilter());
    filters.put("sf", event.serviceFilter());
    filters.put("tf", event.tagFilter());
    filters.values().removeIf(String::isEmpty);
    MsgWriter out =
        new MsgWriter()
            .map((event.payload().isEmpty() ? 3 : 4) + filters.size())
            .text("ID")
            .text(event.id().toString())
            .text("n")
            .text(event.name());
    if (!event.payload().isEmpty()) {
      out.text("p").raw(event.payload());
    }
    filters.forEach((name, filter) -> out.text(name).text(filter));
    return out.text("v").integer(UserEvent.VERSION).toBytes();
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
              map.text("n"),
              map.raw("p"),
              map.text("nf"),
              map.text("sf"),
              map.text("tf"),
              event.time()));
    } catch (MalformedException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
