package org.consulkv.client;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.consulkv.protocol.json.JsonObject;

/// The health of a key.
///
/// @param key the whole key
/// @param status the worst status of its checks; passing if it has none
/// @param since when it got this status, if that is known
/// @param checks the checks that the token may read, and the checks of their nodes
/// @param starting whether it is critical only because a check has no result yet, as after a change
///   of the value that it probes, or is in its grace period
public record KvHealth(
    String key, Status status, Optional<Instant> since, List<Check> checks, boolean starting) {
  /// The status of a key or a check.
  public enum Status {
    /// Healthy.
    PASSING,
    /// Degraded. [Kv#passing] omits such a key.
    WARNING,
    /// Failed, missing or [starting][KvHealth#starting].
    CRITICAL;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    static Status of(JsonObject json) {
      return switch (json.text("Status")) {
        case "passing" -> PASSING;
        case "warning" -> WARNING;
        default -> CRITICAL;
      };
    }
  }

  /// A check that counts for a key.
  ///
  /// @param node the node of the check
  /// @param id empty for the key's own check
  /// @param status critical also if the check is missing
  /// @param output the explanation of the status
  public record Check(String node, String id, Status status, String output) {}

  /// Copies the list.
  public KvHealth {
    checks = List.copyOf(checks);
  }

  /// The health of a key that is not starting.
  public KvHealth(String key, Status status, Optional<Instant> since, List<Check> checks) {
    this(key, status, since, checks, false);
  }

  /// Returns whether the key is critical, and not merely [#starting]. Does not block.
  public boolean hasFailed() {
    return status == Status.CRITICAL && !starting;
  }

  static KvHealth of(JsonObject json) {
    return new KvHealth(
        json.text("Key"),
        Status.of(json),
        time(json.text("Since")),
        json.objects("Checks").stream().map(KvHealth::check).toList(),
        json.isTrue("Starting"));
  }

  private static Check check(JsonObject json) {
    return new Check(json.text("Node"), json.text("CheckID"), Status.of(json), json.text("Output"));
  }

  static Optional<Instant> time(String text) {
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
    } catch (DateTimeParseException e) {
      throw ConsulException.malformed("a time is not in RFC 3339 format", e);
    }
  }
}
