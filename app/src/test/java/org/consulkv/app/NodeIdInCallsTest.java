package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.registry.sync.CatalogCalls;
import org.consulkv.server.discovery.catalog.AliasTarget;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Calls between agents are authorized for the name of a node, so its id must not find it.
@Timeout(120)
@ProcessTier
class NodeIdInCallsTest {
  private static final String ID = "0a1b2c3d-0000-4000-8000-000000000001";

  @Test
  void theIdOfADeniedNodeIsLikeAnUnknownName() throws IOException {
    try (var secured = new SecuredServer(true, "")) {
      String node =
          """
          {"ID": "%s", "Node": "hidden", "Address": "10.0.0.8", "Service": {"Service": "web"}}
          """
              .formatted(ID);
      assertThat(secured.agent.answer("PUT", "/v1/catalog/register?token=root", node))
          .startsWith("200");
      String token =
          secured
              .token(
                  """
                  node_prefix "" { policy = "read" } node "hidden" { policy = "deny" }
                  service_prefix "" { policy = "read" }
                  """)
              .secret();

      assertThat(call(secured, "catalog.view", "n", token).toUtf8()).contains("10.0.0.9");
      assertThat(call(secured, "catalog.view", ID, token))
          .isEqualTo(call(secured, "catalog.view", "unknown", token));
      assertThat(call(secured, "catalog.alias", ID, token))
          .isEqualTo(call(secured, "catalog.alias", "unknown", token));
    }
  }

  private static Bytes call(SecuredServer secured, String method, String node, String token) {
    var reply =
        method.equals("catalog.view")
            ? OperationFrames.send(
                secured.agent, CatalogCalls.VIEW, new SyncReads.View(node), token)
            : OperationFrames.send(
                secured.agent, CatalogCalls.ALIAS, new AliasTarget(node, ""), token);
    assertThat(reply.failure()).isEmpty();
    return reply.result();
  }
}
