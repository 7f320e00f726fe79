package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@ProcessTier
class VerifyServerHostnameTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCertificateAuthority authority;

  @BeforeEach
  void createAuthority() throws Exception {
    authority = new TestCertificateAuthority(folder);
    authority.certify("east", "server.dc1.consul");
    authority.certify("inside", "client.dc1.consul");
  }

  @Test
  void acceptsServersOfTheOtherDatacenter() throws Exception {
    authority.certify("west", "server.dc2.consul");
    try (TwoDatacenters both = new TwoDatacenters(this::settings)) {
      for (TestAgent agent : new TestAgent[] {both.east, both.inside}) {
        assertThat(agent.put("/v1/kv/a?dc=dc2", "far")).isEqualTo("200 true");
        assertThat(agent.dns("west.node.dc2.consul", "A")).containsExactly("127.0.0.1");
        assertThat(restoreRemoteSnapshot(agent)).isEqualTo(200);
      }
      assertThat(both.west.get("/v1/kv/a?raw")).isEqualTo("200 far");
    }
  }

  @Test
  void refusesAServerWithTheNameOfAnotherDatacenter() throws Exception {
    authority.certify("west", "server.dc1.consul");
    String failSoon = "performance { rpc_hold_timeout = \"500ms\" }";
    try (TwoDatacenters both = new TwoDatacenters(node -> settings(node) + failSoon)) {
      assertThat(both.east.put("/v1/kv/a?dc=dc2", "far")).startsWith("500");
      assertThat(both.west.get("/v1/kv/a")).startsWith("404");
    }
  }

  private static int restoreRemoteSnapshot(TestAgent agent) throws Exception {
    try (Response saved = agent.client().get("/v1/snapshot").param("dc", "dc2").sendOk()) {
      byte[] archive = saved.bytes();
      try (Response restored =
          agent
              .client()
              .put("/v1/snapshot")
              .param("dc", "dc2")
              .body(() -> new ByteArrayInputStream(archive), archive.length)
              .send()) {
        return restored.status();
      }
    }
  }

  private String settings(String node) {
    return """
    tls { internal_rpc {
      ca_file = "%1$s/ca.pem" cert_file = "%1$s/%2$s.pem" key_file = "%1$s/%2$s-key.pem"
      verify_incoming = true verify_outgoing = true verify_server_hostname = true
    } }
    """
        .formatted(folder, node);
  }
}
