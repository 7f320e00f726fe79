package org.consulkv.server.keyvalue.session;

import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.readBy;
import static org.consulkv.server.format.json.JsonTypes.NANOS;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// The JSON of sessions.
public final class SessionJson {
  /// Smaller durations are seconds, larger ones nanoseconds.
  private static final long MIN_NANOS = 1_000;

  private record ServiceCheck(String id) {}

  private static final JsonType<String> SERVICE_CHECK =
      JsonMapping.of(ServiceCheck.class)
          .field("ID")
          .computed("Namespace", TEXT, _ -> "")
          .lenient()
          .as(ServiceCheck::new, ServiceCheck::id);

  public static final JsonMapping<Session> SESSION =
      JsonMapping.of(Session.class)
          .field("ID", TEXT.as(SessionId::text, text -> SessionId.parse(text).orElse(null)))
          .field("Name")
          .field("Node")
          .field("LockDelay", NANOS)
          .field("Behavior", TEXT.as(Session.Behavior::word, SessionJson::behavior))
          .field("TTL")
          .field("Checks", OMIT_EMPTY)
          .field("NodeChecks", NULLABLE)
          .field("ServiceChecks", SERVICE_CHECK.list(), NULLABLE)
          .field("StopTime", NANOS, NULLABLE, FieldOption.OMIT_NULL, FieldOption.NO_FILTER)
          .indexes();

  /// For Consul's agents and snapshots, which have only ordinary sessions.
  public static final JsonMapping<Session> OF_CONSUL =
      SESSION.change("StopTime", FieldOption.INPUT_ONLY, readBy((_, _) -> null));

  /// The body of `PUT /v1/session/create`. Unlike other bodies, it may have unknown fields.
  public static final JsonMapping<NewSession> REQUEST =
      JsonMapping.of(NewSession.class)
          .field("Checks", readBy(SessionJson::checks))
          .field("NodeChecks", readBy((in, _) -> nodeChecks(in)))
          .field("Node")
          .field("Name")
          .field("LockDelay", readBy(SessionJson::duration))
          .field("Behavior")
          .field("TTL")
          .field("ServiceChecks", SERVICE_CHECK.list())
          .field("StopTime", readBy(SessionJson::duration))
          .lenient();

  private SessionJson() {}

  /// Reads the body of a request for a session, which may be empty.
  ///
  /// @param self the agent's node
  /// @param byDefault applies if the body names no node
  public static SessionOperations.Create request(byte[] body, String self, NodeChoice byDefault)
      throws JsonDecodeException {
    NewSession defaults = NewSession.of(self);
    if (body.length == 0) {
      return new SessionOperations.Create(defaults, byDefault);
    }
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    NewSession session = REQUEST.readOver(defaults, fields);
    boolean isDefault = fields.text("Node").isEmpty() && session.node().equals(self);
    return new SessionOperations.Create(session, isDefault ? byDefault : NodeChoice.GIVEN);
  }

  /// Consul's rule for the node's checks: `NodeChecks`, if present; an empty list if the deprecated
  /// `Checks` is present and empty; otherwise the default.
  private static @Nullable List<String> nodeChecks(FieldSource in) throws JsonDecodeException {
    if (in.mentions("NodeChecks")) {
      return in.texts("NodeChecks");
    }
    List<String> checks = in.texts("Checks");
    return in.mentions("Checks") && (checks == null || checks.isEmpty())
        ? List.of()
        : NewSession.DEFAULT_NODE_CHECKS;
  }

  /// The deprecated `Checks` is ignored if `NodeChecks` is empty, or if it only repeats the
  /// default.
  private static List<String> checks(FieldSource in, String name) throws JsonDecodeException {
    List<String> checks = Objects.requireNonNullElse(in.texts(name), List.of());
    List<String> nodeChecks = nodeChecks(in);
    boolean ignored =
        nodeChecks == null
            || nodeChecks.isEmpty()
            || (checks.equals(NewSession.DEFAULT_NODE_CHECKS) && nodeChecks.containsAll(checks));
    return ignored ? List.of() : checks;
  }

  private static Session.Behavior behavior(String word) throws JsonDecodeException {
    return switch (word) {
      case "delete" -> Session.Behavior.DELETE;
      case "release", "" -> Session.Behavior.RELEASE;
      default -> throw new JsonDecodeException("field Behavior is neither release nor delete");
    };
  }

  private static @Nullable Duration duration(FieldSource in, String name)
      throws JsonDecodeException {
    if (in.loose(name) instanceof Number number && Math.abs(number.doubleValue()) < MIN_NANOS) {
      return Duration.ofSeconds(number.longValue());
    }
    return in.looseDuration(name);
  }
}
