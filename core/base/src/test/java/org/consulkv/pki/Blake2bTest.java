package org.consulkv.pki;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Blake2bTest {
  /// The digests are those of Python's `hashlib.blake2b`.
  @ParameterizedTest
  @CsvSource({
    "0, 0e5751c026e543b2e8ab2eb06099daa1d1e5df47778f7787faab45cdf12fe3a8",
    "127, 59e2f1aba240f20aa591016f5ef429990bc9c2131dcd0d30f0ffd75ed18f317d",
    "128, ae2aa48507885c4c950fb809b2076f959cde9f8ea6da260d9a3587df33dac450",
    "129, 2f64744a6de0d2c0b56e64cf6e29a5aaa255010d415d51c75ccc82f73dccd865",
    "256, eae4d3a7627549b383179dc18049964f91a6fed14c9f3fb26705eda3eeda5558"
  })
  void hashesMessagesAroundTheSizeOfABlock(int length, String digest) {
    assertThat(HexFormat.of().formatHex(Blake2b.digest("a".repeat(length).getBytes(UTF_8))))
        .isEqualTo(digest);
  }
}
