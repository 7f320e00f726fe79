package org.consulkv.checks.probe.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcHealthCodecTest {
  @ParameterizedTest
  @CsvSource({"'', 0000000000", "wé, 00000000050a0377c3a9"})
  void encodesTheNameOfTheService(String service, String request) {
    assertThat(ByteBufUtil.hexDump(GrpcHealthCodec.request(service))).isEqualTo(request);
  }

  @Test
  void skipsUnknownFields() {
    assertThat(status("1005" + "1a026162" + "0801" + "2500000000")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0881", "08011a05", "080114", "088180808010"})
  void reportsAMissingOrMalformedStatusAsUnknown(String message) {
    assertThat(status(message)).isZero();
  }

  @Test
  void refusesDeeplyNestedGroups() {
    assertThat(status("0801" + "13".repeat(2_000) + "14".repeat(2_000))).isZero();
  }

  private static int status(String message) {
    byte[] bytes = HexFormat.of().parseHex(message);
    return GrpcHealthCodec.servingStatus(
        Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes));
  }

  @Test
  void findsNoStatusInAMessageThatIsCutOff() {
    byte[] cut = {0, 0, 0, 0, 9, 8, 1};
    assertThat(GrpcHealthCodec.servingStatus(Unpooled.wrappedBuffer(cut))).isZero();
  }
}
