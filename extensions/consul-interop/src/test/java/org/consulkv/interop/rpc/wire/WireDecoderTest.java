package org.consulkv.interop.rpc.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.ports.rpc.CallAllowance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

class WireDecoderTest {
  private static Bytes encode(Shape shape, String json) {
    return new JsonBody(Bytes.utf8(json.replace('\'', '"'))).encoded(shape);
  }

  private static String decode(String shape, Bytes encoded) {
    return JsonBody.print(WireDecoder.decode(Shapes.of(shape), encoded))
        .toUtf8()
        .replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          Service          | {}
          Service          | {'Tags':[],'Meta':{'a':''},'Weights':{}}
          Entry            | {'Flags':18446744073709551615,'Value':'AP+A'}
          Token            | {'CreateTime':'2026-01-02T03:04:05.000000006Z','ExpirationTTL':5}
          service-splitter | {'Splits':[{'Weight':33.3}]}
          proxy-defaults   | {'Config':{'n':5,'f':0.1,'zero':0,'l':[null,false,'']}}
          UpstreamDefaults | {'Limits':{'MaxConnections':0}}
          """)
  void returnsWhatWasEncodedWithoutTheZeroValuesThatWereAdded(String shape, String json) {
    assertThat(decode(shape, encode(Shapes.of(shape), json))).isEqualTo(json);
  }

  @Test
  void keepsAnUnknownFieldOnlyIfItHasAValue() {
    Bytes later =
        encode(Shape.Scalar.ANY, "{'JWT':{'Providers':['p']},'Locality':{'Zone':''},'Peer':''}");

    assertThat(decode("Source", later)).isEqualTo("{'JWT':{'Providers':['p']}}");
  }

  @Test
  void reservesTheMemoryOfEmptyMapsAlthoughEachHasOneByte() {
    Bytes maps = encode(Shape.Scalar.ANY, "[" + "{},".repeat(999) + "{}]");
    var reserved = new AtomicLong();

    ScopedValue.where(CallAllowance.CURRENT, reserved::addAndGet)
        .run(() -> assertThat(WireDecoder.decode(Shape.Scalar.ANY, maps)).hasSize(1_000));

    assertThat(reserved).hasValueBetween(100_000, 200_000);
  }

  @Test
  void refusesToEncodeAReplyThatRepeatsAPartBeyondTheLimit() {
    Bytes part = Bytes.owning(new byte[1 << 20]);
    ArrayNode reply = JsonNodeFactory.instance.arrayNode();
    while (reply.size() < 100) {
      reply.addPOJO(part);
    }

    assertThatThrownBy(() -> WireEncoder.encode(Shape.Scalar.ANY, reply))
        .isInstanceOf(WireEncoder.TooLongException.class);
  }

  @Test
  void namesAFieldOfTheWrongType() {
    assertThatThrownBy(() -> decode("Entry", encode(Shape.Scalar.ANY, "{'Key':5}")))
        .hasMessage("malformed request: Key has the wrong type");
  }

  @Test
  void readsListsOfEveryLength() {
    for (int length : List.of(15, 16, 65_535, 65_536)) {
      String json = "{'Tags':[" + String.join(",", Collections.nCopies(length, "'t'")) + "]}";

      assertThat(decode("Service", encode(Shapes.of("Service"), json))).isEqualTo(json);
    }
  }

  @Test
  void theHeadHasNoListsAndNoValues() {
    var request = new MsgWriter().map(4).text("Other").array(1).nil().text("DirEnt").map(2);
    request.text("Value").text("long").text("Session").text("s").text("Token").text("secret");
    Bytes encoded = request.text("Op").text("set").toBytes();
    Bytes wrapped =
        new MsgWriter().raw(new MsgWriter().text("kind").append(encoded).toBytes()).toBytes();

    for (Bytes each : List.of(encoded, wrapped)) {
      JsonNode head = WireDecoder.head(Shapes.of("KVS.Apply.request"), each);

      assertThat(head.properties())
          .extracting(Map.Entry::getKey)
          .containsExactlyInAnyOrder("DirEnt", "Token", "Op");
      assertThat(head.path("DirEnt").toString()).isEqualTo("{\"Session\":\"s\"}");
    }
  }
}
