package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.NULL_AS_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.alias;
import static org.consulkv.server.format.json.FieldOption.orElse;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonMappingTest {
  record Limits(int size, Duration ttl) {}

  record Thing(
      String name,
      @Nullable List<String> tags,
      Limits limits,
      String mode,
      Optional<Instant> time,
      Bytes data,
      long createIndex,
      long modifyIndex) {}

  private static final JsonMapping<Limits> LIMITS =
      JsonMapping.of(Limits.class).field("Size", orElse(3)).field("TTL", OMIT_EMPTY);

  private static final JsonMapping<Thing> THING =
      JsonMapping.of(Thing.class)
          .field("Name", alias("full_name"))
          .field("Tags", NULLABLE)
          .include("limits", LIMITS)
          .field("Gateway", "mode", TEXT.inside("Mode"), OMIT_EMPTY)
          .group("More", JsonMapping.of(Thing.class).field("Time").field("Data"), OMIT_EMPTY)
          .computed("Length", INT32, thing -> thing.name().length())
          .indexes();

  private static final String FULL =
      """
      {"Name":"ab","Tags":["x"],"Size":7,"TTL":"1m30s","Gateway":{"Mode":"local"},\
      "More":{"Time":"2020-01-02T03:04:05Z","Data":"AQI="},"Length":2,\
      "CreateIndex":0,"ModifyIndex":0}\
      """;

  @Test
  void writesWhatItRead() throws Exception {
    assertThat(read(FULL).limits()).isEqualTo(new Limits(7, Duration.ofSeconds(90)));
    assertThat(write(THING, read(FULL))).isEqualTo(FULL);
  }

  @Test
  void givesMissingFieldsTheirZeroValueAndIgnoresThoseThatTheServerSets() throws Exception {
    assertThat(write(THING, read("{\"Name\":null,\"Length\":true,\"CreateIndex\":5}")))
        .isEqualTo(
            """
            {"Name":"","Tags":null,"Size":3,"Length":0,"CreateIndex":0,"ModifyIndex":0}\
            """);
  }

  @Test
  void takesMissingFieldsFromDefaults() throws Exception {
    Thing read = THING.readOver(read(FULL), JsonObject.of(JsonReader.read(utf8("{\"size\":1}"))));
    assertThat(write(THING, read)).isEqualTo(FULL.replace("7", "1"));
  }

  @Test
  void readsAliasesAndIgnoresCase() throws Exception {
    assertThat(read("{\"FULL_NAME\":\"a\"}").name()).isEqualTo("a");
    assertThat(read("{\"name\":\"a\"}").name()).isEqualTo("a");
  }

  @Test
  void namesTheFieldThatItRefuses() throws Exception {
    assertThatThrownBy(() -> read("{\"Gateway\":{\"Mode\":1}}"))
        .hasMessage("json: cannot unmarshal number: Gateway.Mode must be a string");
    byte[] unknown = utf8("{\"Color\":1}");
    assertThatThrownBy(() -> THING.read(unknown)).hasMessageContaining("unknown field \"Color\"");
    assertThat(THING.lenient().read(unknown)).isEqualTo(THING.accepts("Color").read(unknown));
  }

  @Test
  void derivesVariants() throws Exception {
    JsonMapping<Thing> variant =
        THING
            .without("More", "Length", "CreateIndex", "ModifyIndex")
            .change("Tags", NULL_AS_EMPTY)
            .change("Name", EMPTY_AS_NULL)
            .always("TTL")
            .after("TTL", "Name")
            .rename(name -> "X" + name);
    assertThat(write(variant, read("{}")))
        .isEqualTo("{\"XTags\":[],\"XSize\":3,\"XTTL\":\"0s\",\"XName\":null}");
  }

  @Test
  void suppliesSelectors() throws Exception {
    Selectors<Thing> selectors = Selectors.of(THING);
    String filter = "x in Tags and Size == 7 and Gateway.Mode == local and Length == 2";
    assertThat(Filter.parse(filter, selectors).of(List.of(read("{}"), read(FULL))))
        .containsExactly(read(FULL));
    assertThatThrownBy(() -> Filter.parse("CreateIndex == 1", selectors))
        .hasMessageContaining("is not valid");
  }

  @Test
  void refusesADeclarationWithoutAComponent() {
    assertThatThrownBy(() -> THING.field("Color")).hasMessageContaining("no component Color");
  }

  private static Thing read(String body) throws JsonDecodeException {
    return THING.read(utf8(body));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static String write(JsonMapping<Thing> mapping, Thing thing) {
    return new String(Json.bytes(false, json -> mapping.write(json, thing)), UTF_8);
  }
}
