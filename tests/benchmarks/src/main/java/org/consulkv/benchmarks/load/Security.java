package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The access control and encryption of the agents of a workload.
///
/// With [#deployed], the measured connections use HTTPS and a narrow token, agents verify each
/// other's certificates, and gossip is encrypted. Every agent also has a plain HTTP port, and a
/// management token as its default, for the requests that prepare and check a measurement.
///
/// Threading: immutable.
final class Security {
  private static final String SECRET = "ffffffff-ffff-ffff-ffff-ffffffffffff";

  static final String MANAGEMENT_SECRET = "root";

  /// In the names that Consul 1.7 knows.
  static final String ACL_SETTINGS =
      """
      "acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "root", "default": "root"}},
      """;

  private static final String ENCRYPTION_SETTINGS =
      """
      "ca_file": "CA_FILE", "cert_file": "CERT_FILE", "key_file": "KEY_FILE",
      "verify_incoming_rpc": true, "verify_outgoing": true, "verify_server_hostname": true,
      "encrypt": "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
      """;

  /// Does not permit everything, so that the server has to filter lists.
  private static final String COUNTED_RULES =
      """
      key_prefix "bench/" { policy = "write" }
      service "bench" { policy = "read" }
      node_prefix "node-" { policy = "read" }
      """;

  /// Also permits the registrations, heartbeats and locks of the workloads.
  private static final String DEPLOYED_RULES =
      """
      key_prefix "bench/" { policy = "write" }
      service "bench" { policy = "write" }
      service "large" { policy = "read" }
      service_prefix "bench-" { policy = "write" }
      service_prefix "service-" { policy = "write" }
      node_prefix "node-" { policy = "write" }
      session_prefix "" { policy = "write" }
      """;

  static final Security NONE = new Security(null, null);

  /// Access control without encryption, for the counted budgets.
  static final Security ACL = new Security(COUNTED_RULES, null);

  private final @Nullable String rules;
  private final @Nullable Certificates certificates;

  private Security(@Nullable String rules, @Nullable Certificates certificates) {
    this.rules = rules;
    this.certificates = certificates;
  }

  static Security deployed(Certificates certificates) {
    return new Security(DEPLOYED_RULES, certificates);
  }

  boolean hasTls() {
    return certificates != null;
  }

  /// @throws IllegalStateException without TLS
  Certificates certificates() {
    if (certificates == null) {
      throw new IllegalStateException("the agents have no TLS");
    }
    return certificates;
  }

  /// Returns fields of an agent's configuration in JSON, each followed by a comma.
  String settings(boolean isServer) {
    String acl = rules == null ? "" : ACL_SETTINGS;
    if (certificates == null) {
      return acl;
    }
    Certificates.Pair pair = isServer ? certificates.server() : certificates.client();
    return acl
        + ENCRYPTION_SETTINGS
            .replace("CA_FILE", certificates.authority().toString())
            .replace("CERT_FILE", pair.certificate().toString())
            .replace("KEY_FILE", pair.key().toString());
  }

  /// Starts a durable server with the token, and waits until it accepts writes.
  ServerProcess start(Path consul) throws IOException {
    return start(consul, "");
  }

  /// @param settings further fields of the configuration in JSON, each followed by a comma
  ServerProcess start(Path consul, String settings) throws IOException {
    ServerProcess server = ServerProcess.durable(consul, settings, this);
    try {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      createToken(server);
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /// Creates the narrow token, if there is access control.
  void createToken(ServerProcess server) throws IOException {
    if (rules == null) {
      return;
    }
    String quoted = rules.replace("\"", "\\\"").replace("\n", "\\n");
    String policy = "{\"Name\":\"bench\",\"Rules\":\"" + quoted + "\"}";
    // A new cluster of Consul refuses policies for a moment.
    Client.awaitOk(server, Requests.putOnce("/v1/acl/policy", policy));
    try (Client client = Client.connect(server.http())) {
      String token = "{\"SecretID\":\"" + SECRET + "\",\"Policies\":[{\"Name\":\"bench\"}]}";
      client.sendOk(Requests.putOnce("/v1/acl/token", token));
    }
  }

  /// Makes the narrow token the agent's default, which DNS queries use. Requests without a token
  /// can no longer prepare a measurement afterwards.
  void narrowDefaultToken(ServerProcess agent) throws IOException {
    if (rules != null) {
      try (Client client = Client.connect(agent.http())) {
        String token = "{\"Token\":\"" + SECRET + "\"}";
        client.sendOk(Requests.putOnce("/v1/agent/token/default", token));
      }
    }
  }

  /// The secret of the narrow token; null without access control.
  @Nullable String secret() {
    return rules == null ? null : SECRET;
  }
}
