package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DerTest {
  @Test
  void writesLengthsInTheirShortestForm() {
    assertThat(Der.octets(new byte[127])).startsWith(4, 127).hasSize(2 + 127);
    assertThat(Der.octets(new byte[128])).startsWith(4, 0x81, 128).hasSize(3 + 128);
    assertThat(Der.octets(new byte[255])).startsWith(4, 0x81, 255).hasSize(3 + 255);
    assertThat(Der.octets(new byte[256])).startsWith(4, 0x82, 1, 0).hasSize(4 + 256);
    assertThat(Der.octets(new byte[65536])).startsWith(4, 0x83, 1, 0, 0).hasSize(5 + 65536);
  }
}
