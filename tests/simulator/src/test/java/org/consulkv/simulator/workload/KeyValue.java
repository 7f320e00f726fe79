package org.consulkv.simulator.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;
import org.consulkv.simulator.http.Reply;
import tools.jackson.databind.JsonNode;

/// A key, as a read has returned it.
///
/// @param session its holder; empty if it is not locked
public record KeyValue(String value, long modifyIndex, long lockIndex, String session) {
  /// A key that does not exist.
  public static final KeyValue ABSENT = new KeyValue("", 0, 0, "");

  /// Decodes the reply to a read of one key; empty if the read has failed.
  public static Optional<KeyValue> of(Reply reply) {
    if (reply.status() == 404) {
      return Optional.of(ABSENT);
    }
    return reply.isOk() ? Optional.of(of(reply.json().get(0))) : Optional.empty();
  }

  public static KeyValue of(JsonNode entry) {
    return new KeyValue(
        new String(Base64.getDecoder().decode(entry.path("Value").asString("")), UTF_8),
        entry.path("ModifyIndex").asLong(),
        entry.path("LockIndex").asLong(),
        entry.path("Session").asString(""));
  }
}
