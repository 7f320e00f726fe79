package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Whether the measured connections of a workload need a token.
enum Security {
  NONE,
  ACL;

  private static final String SECRET = "ffffffff-ffff-ffff-ffff-ffffffffffff";

  /// Does not permit everything, so that the server has to filter lists.
  private static final String RULES =
      """
      key_prefix "bench/" { policy = "write" }
      service "bench" { policy = "read" }
      node_prefix "node-" { policy = "read" }
      """;

  /// Starts a durable server with the token, and waits until it accepts writes.
  ServerProcess start(Path consul) throws IOException {
    ServerProcess server =
        this == ACL ? ServerProcess.secured(consul) : ServerProcess.durable(consul);
    try {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      if (this == ACL) {
        createToken(server);
      }
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  static void createToken(ServerProcess server) throws IOException {
    String rules = RULES.replace("\"", "\\\"").replace("\n", "\\n");
    String policy = "{\"Name\":\"bench\",\"Rules\":\"" + rules + "\"}";
    // A new cluster of Consul refuses policies for a moment.
    Client.awaitOk(server, Requests.withBody("/v1/acl/policy", policy).with(0));
    try (Client client = Client.connect(server.http())) {
      String token = "{\"SecretID\":\"" + SECRET + "\",\"Policies\":[{\"Name\":\"bench\"}]}";
      client.sendOk(Requests.withBody("/v1/acl/token", token).with(0));
    }
  }

  /// The secret of the token that a connection sends; null without access control.
  @Nullable String secret() {
    return this == ACL ? SECRET : null;
  }
}
