package org.consulkv.interop.rpc.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscribeRequestTest {
  @ParameterizedTest
  @CsvSource({"5801, field 11", "5a0161, field 11", "52022801, field 5", "5800, ''", "5a00, ''"})
  void refusesAnUnknownFieldUnlessItIsEmpty(String field, String unsupported) throws IOException {
    byte[] message = HexFormat.of().parseHex("0801" + field);

    assertThat(SubscribeRequest.decode(message).unsupported()).isEqualTo(unsupported);
  }
}
