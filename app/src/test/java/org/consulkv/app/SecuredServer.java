package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.testkit.machine.Await;
import org.jspecify.annotations.Nullable;

/// A server that denies by default, with data to protect and tokens of every kind.
///
/// Threading: confined to the thread of the test.
final class SecuredServer implements AutoCloseable {
  static final String MANAGEMENT = "root";
  static final String READ_ONLY =
      """
      acl = "read" keyring = "read" key_prefix "" { policy = "read" }
      node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }
      """;
  static final String READ_NODE = "node \"n\" { policy = \"read\" } ";
  static final String READ_SERVICE = "service \"web\" { policy = \"read\" } ";

  final TestAgent agent;
  final Server server;

  /// @param settings in HCL
  SecuredServer(boolean dev, String settings) throws IOException {
    agent =
        new TestAgent(
            dev,
            settings
                + " acl { enabled = true default_policy = \"deny\" tokens { initial_management ="
                + " \"root\" } }");
    server = agent.agent.server().orElseThrow();
    Await.until(() -> agent.get("/v1/acl/token/self?token=anonymous").startsWith("200"));
    Await.until(() -> agent.get("/v1/catalog/service/consul?token=root").contains("node1"));
    write("PUT", "/v1/kv/key", "protected");
    write("PUT", "/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"web\"}");
    write("POST", "/v1/query", "{\"Name\":\"q\",\"Service\":{\"Service\":\"web\"}}");
    register(80);
  }

  /// Registers the service `web` on the node `n`.
  void register(int port) {
    write(
        "PUT",
        "/v1/catalog/register",
        """
        {"Node": "n", "Address": "10.0.0.9", "NodeMeta": {"rack": "protected"},
         "Service": {"Service": "web", "Port": %s, "Tags": ["v1"], "Connect": {"Native": true}},
         "Check": {"Name": "protected", "Status": "passing", "ServiceID": "web", "Output": "%s"}}
        """
            .formatted(port, port));
  }

  private void write(String method, String path, String body) {
    assertThat(agent.answer(method, path + "?token=" + MANAGEMENT, body)).startsWith("200");
  }

  Token token(String rules) {
    Policy policy =
        server
            .gateway()
            .execute(
                Envelope.ofSystem(),
                new PolicyOperations.Create(
                    new PolicyOperations.NewPolicy(
                        "", "p" + UUID.randomUUID(), "", rules, List.of())))
            .join();
    return create(policy.id(), null);
  }

  /// The secrets of callers that may do nothing, by their description.
  Map<String, String> unprivileged() {
    return Map.of(
        "no token",
        "",
        "anonymous",
        Token.ANONYMOUS_SECRET,
        "unknown",
        "unknown",
        "expired",
        create(Policy.GLOBAL_MANAGEMENT, Instant.EPOCH).secret(),
        "other names",
        token("node \"o\" { policy = \"write\" } service \"o\" { policy = \"write\" }").secret());
  }

  private Token create(AclId policy, @Nullable Instant expiration) {
    var token =
        new Token(
            new AclId(UUID.randomUUID()),
            UUID.randomUUID().toString(),
            "",
            List.of(),
            Grants.of(policy),
            false,
            "",
            "",
            Instant.EPOCH,
            expiration,
            0,
            0);
    server.writes().propose(new AclCommand.Create(token)).join();
    return token;
  }

  @Override
  public void close() throws IOException {
    agent.close();
  }
}
