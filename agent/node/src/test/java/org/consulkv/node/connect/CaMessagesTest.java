package org.consulkv.node.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.mesh.ca.CaClient.Signed;
import org.junit.jupiter.api.Test;

class CaMessagesTest {
  @Test
  void decodesTheCertificateThatItEncoded() {
    var signed = new Signed(List.of("leaf", "intermediate"), "uri", "id", 7);
    assertThat(CaMessages.signed(CaCalls.SIGN_LEAF.decodeResponse(CaMessages.encode(signed))))
        .isEqualTo(signed);
  }

  @Test
  void refusesAResponseWithoutACertificate() {
    assertThatThrownBy(() -> CaMessages.signed(CaCalls.SIGN_LEAF.decodeResponse(Bytes.EMPTY)))
        .hasMessage("malformed certificate message");
  }
}
