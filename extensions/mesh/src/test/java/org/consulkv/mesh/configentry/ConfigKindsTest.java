package org.consulkv.mesh.configentry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.consulkv.mesh.configentry.FieldType.Field;
import org.consulkv.server.format.translation.DroppedFields;
import org.junit.jupiter.api.Test;

class ConfigKindsTest {
  private static Stream<Field> fields(FieldType type) {
    return switch (type) {
      case FieldType.Scalar _ -> Stream.empty();
      case FieldType.ListOf list -> fields(list.element());
      case FieldType.MapOf map -> fields(map.value());
      case FieldType.Struct struct ->
          struct.fields().stream().flatMap(it -> Stream.concat(Stream.of(it), fields(it.type())));
    };
  }

  @Test
  void everyFieldThatAReleaseOfConsulLacksHasAVerdict() {
    assertThat(
            ConfigKinds.names().stream()
                .flatMap(it -> fields(ConfigKinds.fields(it).orElseThrow())))
        .filteredOn(field -> field.sinceMinor() > 0)
        .extracting(Field::name)
        .isNotEmpty()
        .allMatch(name -> DroppedFields.toConsul(name).isPresent());
  }
}
