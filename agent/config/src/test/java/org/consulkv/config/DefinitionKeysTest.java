package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.MappedField;
import org.junit.jupiter.api.Test;

/// Configuration files have a key for every field of a definition, and no active key without one.
class DefinitionKeysTest {
  private static final Pattern ACTIVE_KEY = Pattern.compile("(\\S+) +(\\S+) +active");

  /// Keys for which the reader of a definition does not use the mapping, by section.
  private static final Map<String, List<String>> READ_SEPARATELY =
      Map.of(
          "service", List.of("token", "check", "checks"),
          "service_connect", List.of("sidecar_service"));

  @Test
  void aServiceHasAKeyForEveryField() throws IOException {
    assertKeys("service", ServiceDefinitionReader.SERVICE);
  }

  /// Files call the id `id`, and ignore `shell`.
  @Test
  void aCheckHasAKeyForEveryField() throws IOException {
    assertKeys("check", CheckJson.DEFINITION.without("CheckID", "Shell"));
  }

  /// Compares a section, and the sections of its blocks at any depth.
  private static void assertKeys(String section, JsonMapping<?> mapping) throws IOException {
    Map<String, String> types = activeKeys(section);
    List<MappedField> fields =
        mapping.fields().stream()
            .filter(it -> !it.has(FieldOption.FILTER_ONLY) && !it.has(FieldOption.OUTPUT_ONLY))
            .toList();
    assertThat(types.keySet())
        .as("the active keys of [%s] in keys.txt", section)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    fields.stream().map(MappedField::name),
                    READ_SEPARATELY.getOrDefault(section, List.of()).stream())
                .map(FieldSource::normalizedName)
                .toList());
    for (MappedField field : fields) {
      String type = Objects.requireNonNull(types.get(FieldSource.normalizedName(field.name())));
      String block = type.replaceAll("\\W", "");
      if (!block.equals(type)) {
        assertKeys(block, mappingOf(field.type()));
      }
    }
  }

  private static JsonMapping<?> mappingOf(JsonType<?> type) {
    return switch (type) {
      case JsonMapping<?> mapping -> mapping;
      case JsonType.ListOf<?> list -> mappingOf(list.element());
      case JsonType.MapOf<?> map -> mappingOf(map.element());
      case JsonType.Converted<?, ?> converted -> mappingOf(converted.base());
      case JsonType.Custom<?> custom -> mappingOf(custom.schema());
      default -> throw new AssertionError("the key is a block, but its field is " + type);
    };
  }

  /// The types of a section's keys, by their normalized names.
  private static Map<String, String> activeKeys(String section) throws IOException {
    try (InputStream keys =
        DefinitionKeysTest.class.getResourceAsStream("/org/consulkv/base/config/keys.txt")) {
      return new String(Objects.requireNonNull(keys).readAllBytes(), UTF_8)
          .lines()
          .dropWhile(line -> !line.equals("[" + section + "]"))
          .skip(1)
          .takeWhile(line -> !line.startsWith("["))
          .map(ACTIVE_KEY::matcher)
          .filter(Matcher::matches)
          .collect(toMap(key -> FieldSource.normalizedName(key.group(1)), key -> key.group(2)));
    }
  }
}
