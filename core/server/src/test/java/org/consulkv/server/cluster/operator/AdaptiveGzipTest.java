package org.consulkv.server.cluster.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class AdaptiveGzipTest {
  private static final int MIB = 1 << 20;

  private final Random random = new Random(1);

  @Test
  void compressesText() throws IOException {
    assertThat(roundTrip(text(4 * MIB)).length).isLessThan(MIB / 10);
  }

  @Test
  void storesMostOfTheDataThatHardlyShrinks() throws IOException {
    byte[] data = noise(8 * MIB);
    for (int at = 0; at < data.length; at += 1024) {
      Arrays.fill(data, at, at + 64, (byte) 'x');
    }

    String written = new String(roundTrip(data), ISO_8859_1);

    assertThat(written.split("x{64}").length).isGreaterThan(7 * 1024);
  }

  @Test
  void compressesAgainAfterDataThatDoesNotShrink() throws IOException {
    byte[] data = text(16 * MIB);
    System.arraycopy(noise(MIB), 0, data, MIB, MIB);
    System.arraycopy(noise(MIB), 0, data, 8 * MIB, MIB);

    assertThat(roundTrip(data).length).isLessThan(4 * MIB);
  }

  /// Returns the compressed data, after checking that a standard reader gets the original from it.
  private byte[] roundTrip(byte[] data) throws IOException {
    var out = new ByteArrayOutputStream();
    try (var gzip = new AdaptiveGzip(out)) {
      for (int at = 0; at < data.length; ) {
        int length = Math.min(data.length - at, random.nextInt(1 << random.nextInt(20)));
        gzip.write(data, at, length);
        at += length;
      }
    }
    byte[] read = new GZIPInputStream(new ByteArrayInputStream(out.toByteArray())).readAllBytes();
    assertThat(Arrays.mismatch(read, data)).isEqualTo(-1);
    return out.toByteArray();
  }

  private static byte[] text(int length) {
    return "a value ".repeat(length / 8).getBytes(ISO_8859_1);
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
