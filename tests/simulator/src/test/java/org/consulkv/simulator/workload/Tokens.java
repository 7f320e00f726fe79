package org.consulkv.simulator.workload;

import org.consulkv.simulator.http.Request;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Creates ACL tokens through the API.
public final class Tokens {
  private Tokens() {}

  /// A token with a policy of its own.
  public record Token(String accessor, String secret) {}

  /// @param operator has the management token
  public static Token create(Caller operator, String rules) {
    String policy = "policy-" + operator.random().uuid();
    operator.require(
        Request.put(
            "/v1/acl/policy",
            JsonNodeFactory.instance
                .objectNode()
                .put("Name", policy)
                .put("Rules", rules)
                .toString()));
    JsonNode token =
        operator
            .require(
                Request.put("/v1/acl/token", "{\"Policies\": [{\"Name\": \"" + policy + "\"}]}"))
            .json();
    return new Token(token.path("AccessorID").asString(), token.path("SecretID").asString());
  }
}
