package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How the measured connections of a workload are protected.
///
/// @param tokens the number of tokens that the connections use in turn, all with the same policy; 0
///   disables access control
record Security(int tokens, boolean https) {
  static final Security NONE = new Security(0, false);
  static final Security ACL = new Security(1, false);
  static final Security HTTPS = new Security(1, true);

  /// Does not permit everything, so that the server has to filter lists.
  private static final String RULES =
      """
      key_prefix "bench/" { policy = "write" }
      service "bench" { policy = "read" }
      node_prefix "node-" { policy = "read" }
      """;

  /// Starts a durable server with the tokens, and waits until it accepts writes.
  ServerProcess start(Path consul) throws IOException {
    ServerProcess server =
        tokens == 0 ? ServerProcess.durable(consul) : ServerProcess.secured(consul, https);
    try {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      if (tokens > 0) {
        createTokens(server);
      }
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /// Creates the policy and the tokens.
  void createTokens(ServerProcess server) throws IOException {
    String rules = RULES.replace("\"", "\\\"").replace("\n", "\\n");
    String policy = "{\"Name\":\"bench\",\"Rules\":\"" + rules + "\"}";
    // A new cluster of Consul refuses policies for a moment.
    Client.awaitOk(server, Requests.withBody("/v1/acl/policy", policy).with(0));
    try (Client client = Client.connect(server.http())) {
      for (int i = 0; i < tokens; i++) {
        String token = "{\"SecretID\":\"" + secret(i) + "\",\"Policies\":[{\"Name\":\"bench\"}]}";
        client.sendOk(Requests.withBody("/v1/acl/token", token).with(0));
      }
    }
  }

  /// The secret of the token that a connection sends; null without access control.
  @Nullable String secret(int connection) {
    return tokens == 0 ? null : new UUID(-1, -1L - connection % tokens).toString();
  }
}
