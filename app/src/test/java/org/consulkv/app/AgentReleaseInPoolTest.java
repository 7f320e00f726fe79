package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// A server takes the release of a calling agent from its gossip pool.
@Timeout(120)
@ProcessTier
class AgentReleaseInPoolTest {
  private static final String ACL =
      "acl { enabled = true, default_policy = \"deny\", tokens { %s = \"root\" } }";

  private static final String SECRET = "7b0c3e9a-52d4-4f61-8a37-c19e6d2f4b85";

  @Test
  void sendsNewerFieldsOnlyToTheAddressesOfNewerAgents(@TempDir Path folder) throws IOException {
    try (var server = server(folder);
        GossipPool newer = ImitatedPool.member("127.0.0.21", "1.21.4:59b8b905");
        GossipPool older = ImitatedPool.member("127.0.0.12", "1.12.9:b5a3a8a1")) {
      assertThat(getsTemplates(server, "127.0.0.21")).isFalse();

      server.agent.join(newer.address().toString(), false);
      Await.until(() -> getsTemplates(server, "127.0.0.21"));
      assertThat(getsTemplates(server, "10.0.0.1")).isFalse();

      server.agent.join(older.address().toString(), false);
      Await.until(() -> server.get("/v1/agent/members?token=root").contains("1.12.9"));
      assertThat(getsTemplates(server, "127.0.0.12")).isFalse();
      assertThat(getsTemplates(server, "127.0.0.21")).isTrue();
    }
  }

  @Test
  void aRealOldAgentObeysAPolicyThatAlsoHasNewerRules(@TempDir Path folder) throws IOException {
    try (var server = server(folder);
        var old = new ConsulAgent(folder, "old", "127.0.0.1", SECRET, ACL.formatted("agent"))) {
      server.agent.join(old.gossip, false);

      Await.until(() -> old.get("/v1/agent/self").startsWith("200"));
      assertThat(old.put("/v1/agent/maintenance?enable=true", "")).startsWith("403");
    }
  }

  private static TestAgent server(Path folder) throws IOException {
    var server =
        new TestAgent(
            false,
            """
            server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%s/server"
            consul_clients { enabled = true standby = false }
            """
                    .formatted(folder)
                + ACL.formatted("initial_management"));
    String policy =
        """
        {"Name":"newer","Rules":"mesh = \\"write\\" peering = \\"write\\" agent \\"old\\" { policy = \\"read\\" }"}
        """;
    Await.until(() -> server.put("/v1/acl/policy?token=root", policy).startsWith("200"));
    String token =
        """
        {"SecretID":"%s","Policies":[{"Name":"newer"}],"TemplatedPolicies":[{"TemplateName":"builtin/dns"}]}
        """
            .formatted(SECRET);
    assertThat(server.put("/v1/acl/token?token=root", token)).startsWith("200");
    return server;
  }

  private static boolean getsTemplates(TestAgent server, String ip) {
    String request = "{'TokenIDType':'secret','TokenID':'" + SECRET + "'}";
    JsonNode token =
        new RpcPeer(ip + ":4711", "", "", false, "")
            .calls(() -> new ConsulCaller(server).call("ACL.TokenRead", request))
            .path("Token");
    assertThat(token.has("AccessorID")).isTrue();
    return token.has("TemplatedPolicies");
  }
}
