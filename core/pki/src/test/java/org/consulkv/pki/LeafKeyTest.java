package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import org.junit.jupiter.api.Test;

class LeafKeyTest {
  @Test
  void encodesBothHalvesOfOneKeyOnP256() throws Exception {
    LeafKey key = LeafKey.generate();
    KeyPair parsed = KeyPairs.parse(key.privateKeyPem());
    assertThat(key.privateKeyPem()).startsWith("-----BEGIN EC PRIVATE KEY-----\n");
    assertThat(parsed.getPublic().getEncoded()).isEqualTo(key.publicKey());
    assertThat(KeyPairs.bits(parsed.getPublic())).isEqualTo(256);
  }

  @Test
  void generatesAnotherKeyEachTime() throws Exception {
    assertThat(LeafKey.generate().publicKey()).isNotEqualTo(LeafKey.generate().publicKey());
  }
}
