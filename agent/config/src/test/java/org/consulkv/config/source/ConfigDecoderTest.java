package org.consulkv.config.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Objects;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConfigDecoderTest {
  /// A value for each type that has a single value.
  private static final Map<Kind, String> SINGLE =
      Map.of(
          Kind.BOOL, "true",
          Kind.INT, "7",
          Kind.FLOAT, "1.5",
          Kind.STRING, "\"x\"",
          Kind.DURATION, "\"3s\"");

  @ParameterizedTest
  @EnumSource(names = {"BOOL", "INT", "FLOAT", "STRING", "DURATION"})
  void acceptsAListWithOneElementForEverySingleValue(Kind kind) throws SyntaxException {
    String value = Objects.requireNonNull(SINGLE.get(kind));
    int keys = 0;
    for (Map.Entry<String, KeySpec> key : KeySchema.CONSUL.paths().entrySet()) {
      if (key.getValue().kind() == kind) {
        String path = key.getKey();
        assertThat(decoded(path, "[" + value + "]")).as(path).isEqualTo(decoded(path, value));
        assertThatThrownBy(() -> decoded(path, "[" + value + ", " + value + "]"))
            .as(path)
            .hasMessageContaining("not a list");
        assertThatThrownBy(() -> decoded(path, "[]")).as(path).hasMessageContaining("not a list");
        keys++;
      }
    }
    assertThat(keys).isPositive();
  }

  @ParameterizedTest
  @EnumSource(names = {"STRINGS", "MAP"})
  void readsNullInEveryListOrMapOfStringsAsEmptyText(Kind kind) throws SyntaxException {
    String value = kind == Kind.MAP ? "{ a = %s }" : "[\"x\", %s]";
    int keys = 0;
    for (Map.Entry<String, KeySpec> key : KeySchema.CONSUL.paths().entrySet()) {
      String path = key.getKey();
      if (key.getValue().kind() == kind && !path.equals("last_known.key_prefixes")) {
        assertThat(decoded(path, value.formatted("null")))
            .as(path)
            .isEqualTo(decoded(path, value.formatted("\"\"")));
        keys++;
      }
    }
    assertThat(keys).isPositive();
  }

  private static Object decoded(String path, String value) throws SyntaxException {
    String[] names = path.split("\\.", -1);
    String text = String.join(" { ", names) + " = " + value + " }".repeat(names.length - 1);
    Settings settings =
        ConfigDecoder.decode(KeySchema.CONSUL, "x.hcl", false, HclParser.parse(text));
    return Objects.requireNonNull(settings.all().get(path)).value();
  }
}
