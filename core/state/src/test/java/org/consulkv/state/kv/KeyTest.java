package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyTest {
  @ParameterizedTest
  @CsvSource({"61,62", "6162,6163", "61ff,62", "61feffff,61ff", "ffff,", "'',"})
  void endsAPrefixBeforeTheLeastKeyThatDoesNotHaveIt(String prefixHex, @Nullable String endHex) {
    assertThat(key(prefixHex).endOfPrefix())
        .isEqualTo(Optional.ofNullable(endHex).map(KeyTest::key));
  }

  private static Key key(String hex) {
    return new Key(Bytes.owning(HexFormat.of().parseHex(hex)));
  }
}
