package org.consulkv.node.sync;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.node.local.AliasTarget;
import org.consulkv.ports.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeChecksMessageTest {
  @ParameterizedTest
  @ValueSource(strings = {"web-1", "a", "Knoten-ü", "n.example.com"})
  void readsTheNameOfANodeThatAnEarlierReleaseSends(String node) {
    assertThat(NodeChecksMessage.decodeView(Bytes.utf8(node)))
        .isEqualTo(new NodeChecksMessage(new AliasTarget(node, ""), 0, ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "secret"})
  void readsAQueryWithAToken(String token) {
    var query = new NodeChecksMessage(new AliasTarget("web-1", ""), 0, token);
    assertThat(NodeChecksMessage.decodeView(query.encoded())).isEqualTo(query);
  }
}
