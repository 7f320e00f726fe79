package org.consulkv.mesh.intention;

import java.util.Locale;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.JsonMapping;

/// Whether a connection is allowed, and why.
public record ConnectionDecision(boolean allowed, String reason) {
  public static final JsonMapping<ConnectionDecision> JSON =
      JsonMapping.of(ConnectionDecision.class).field("Authorized", "allowed").field("Reason");

  /// The decision for connections without an intention.
  ///
  /// @param intentionPolicy `default_intention_policy`; may be empty
  /// @param aclPolicy `acl.default_policy`
  public static ConnectionDecision byDefault(
      String intentionPolicy, boolean aclEnabled, String aclPolicy) {
    if (!intentionPolicy.isEmpty()) {
      return new ConnectionDecision(intentionPolicy.equals("allow"), "Default intention policy");
    }
    return aclEnabled
        ? new ConnectionDecision(aclPolicy.equals("allow"), "Default behavior configured by ACLs")
        : new ConnectionDecision(true, "ACLs disabled, access is allowed by default");
  }

  static ConnectionDecision of(Intention intention) {
    return new ConnectionDecision(intention.allowsConnection(), reason(intention));
  }

  private static String reason(Intention intention) {
    int permissions = intention.fields().objects("Permissions").size();
    return String.format(
        Locale.ROOT,
        "Matched %s intention: default/%s => default/%s (Precedence: %d, %s)",
        permissions == 0 ? "L4" : "L7",
        intention.source(),
        intention.destination(),
        intention.precedence(),
        permissions == 0
            ? "Action: " + Ascii.upper(intention.action())
            : "Permissions: " + permissions);
  }
}
