package org.consulkv.http.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.server.session.NewSession;
import org.jspecify.annotations.Nullable;

/// Reads the body of `PUT /v1/session/create`. Unlike other bodies, it may have unknown fields. A
/// missing field has its default value; so has a string or duration that is `null`, while a list
/// that is `null` is empty.
final class SessionBody {
  /// Smaller numbers are seconds, larger ones nanoseconds.
  private static final long MIN_NANOS = 1_000;

  private final JsonObject fields;

  private SessionBody(JsonObject fields) {
    this.fields = fields;
  }

  /// @param self the node to use if the body has none
  static NewSession read(byte[] body, String self) throws JsonDecodeException {
    if (body.length == 0) {
      return NewSession.of(self);
    }
    return new SessionBody(JsonObject.of(JsonReader.read(body))).read(self);
  }

  private NewSession read(String self) throws JsonDecodeException {
    List<String> checks = texts("Checks");
    List<String> nodeChecks = nodeChecks(checks);
    return new NewSession(
        fields.has("Node") ? fields.text("Node") : self,
        fields.text("Name"),
        lockDelay(),
        fields.text("Behavior"),
        fields.text("TTL"),
        ignoresChecks(checks, nodeChecks) ? List.of() : checks,
        nodeChecks,
        serviceChecks());
  }

  /// Consul's rule for the node's checks: `NodeChecks`, if present; an empty list if the deprecated
  /// `Checks` is present and empty; otherwise the default.
  private @Nullable List<String> nodeChecks(List<String> checks) throws JsonDecodeException {
    if (fields.mentions("NodeChecks")) {
      return fields.texts("NodeChecks");
    }
    return fields.mentions("Checks") && checks.isEmpty()
        ? List.of()
        : NewSession.DEFAULT_NODE_CHECKS;
  }

  /// Whether to ignore the deprecated `Checks`: if `NodeChecks` is empty, or if it only repeats the
  /// default.
  private static boolean ignoresChecks(List<String> checks, @Nullable List<String> nodeChecks) {
    return nodeChecks == null
        || nodeChecks.isEmpty()
        || (checks.equals(NewSession.DEFAULT_NODE_CHECKS) && nodeChecks.containsAll(checks));
  }

  private @Nullable List<String> serviceChecks() throws JsonDecodeException {
    if (!fields.has("ServiceChecks")) {
      return null;
    }
    List<String> ids = new ArrayList<>();
    for (JsonObject check : fields.objects("ServiceChecks")) {
      ids.add(check.text("ID"));
    }
    return ids;
  }

  private Duration lockDelay() throws JsonDecodeException {
    if (fields.loose("LockDelay") instanceof Number number
        && Math.abs(number.doubleValue()) < MIN_NANOS) {
      return Duration.ofSeconds(number.longValue());
    }
    Duration given = fields.looseDuration("LockDelay");
    return given == null ? NewSession.DEFAULT_LOCK_DELAY : given;
  }

  private List<String> texts(String name) throws JsonDecodeException {
    List<String> texts = fields.texts(name);
    return texts == null ? List.of() : texts;
  }
}
