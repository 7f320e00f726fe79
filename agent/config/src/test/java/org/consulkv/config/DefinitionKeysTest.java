package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.server.catalog.CatalogJson;
import org.consulkv.server.catalog.ProxyJson;
import org.consulkv.server.json.FieldSource;
import org.consulkv.server.json.JsonMapping;
import org.consulkv.server.json.MappedField;
import org.junit.jupiter.api.Test;

/// Configuration files have a key for every field of a definition, and no active key without one.
class DefinitionKeysTest {
  @Test
  void aServiceHasAKeyForEveryField() throws IOException {
    assertKeys("service", ServiceDefinitionReader.SERVICE, "token", "check", "checks");
    assertKeys("service_connect", CatalogJson.CONNECT, "sidecar_service");
    assertKeys("weights", CatalogJson.WEIGHTS);
    assertKeys("proxy", ProxyJson.PROXY);
    assertKeys("upstream", ProxyJson.UPSTREAM.without("DestinationNamespace"));
  }

  /// Files call the id `id`, and ignore `shell`.
  @Test
  void aCheckHasAKeyForEveryField() throws IOException {
    assertKeys("check", CheckJson.DEFINITION.without("CheckID", "Shell"));
  }

  private static void assertKeys(String section, JsonMapping<?> mapping, String... readSeparately)
      throws IOException {
    Stream<String> fields =
        Stream.concat(mapping.fields().stream().map(MappedField::name), Stream.of(readSeparately));
    assertThat(activeKeys(section).map(FieldSource::normalizedName))
        .as(section)
        .containsExactlyInAnyOrderElementsOf(fields.map(FieldSource::normalizedName).toList());
  }

  private static Stream<String> activeKeys(String section) throws IOException {
    try (InputStream keys =
        DefinitionKeysTest.class.getResourceAsStream("/org/consulkv/base/config/keys.txt")) {
      return new String(Objects.requireNonNull(keys).readAllBytes(), UTF_8)
          .lines()
          .dropWhile(line -> !line.equals("[" + section + "]"))
          .skip(1)
          .takeWhile(line -> !line.startsWith("["))
          .filter(line -> line.matches("\\S+ +\\S+ +active"))
          .map(line -> line.substring(0, line.indexOf(' ')));
    }
  }
}
