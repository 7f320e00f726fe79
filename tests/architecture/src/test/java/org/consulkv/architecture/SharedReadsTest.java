package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Equal reads share one evaluation and one encoded response. A read that is compared by identity
/// still gives correct answers, so no other test would notice that each client costs an evaluation.
class SharedReadsTest {
  private static final Map<String, String> EXCEPTIONS =
      Map.of("CatalogLookup", "DNS never waits, and has a cache of its own");

  @Test
  void readsAreComparedByValue() {
    List<JavaClass> reads =
        ArchitectureTest.CLASSES.stream()
            .filter(type -> type.isAssignableTo("org.consulkv.server.engine.operation.Read"))
            .filter(type -> !type.isInterface())
            .toList();

    assertThat(reads)
        .filteredOn(read -> !hasValueEquality(read, new HashSet<>()))
        .map(JavaClass::getSimpleName)
        .as("reads that are no records, or have a component without equals")
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.keySet());
  }

  private static boolean hasValueEquality(JavaClass type, Set<JavaClass> seen) {
    if (!seen.add(type) || type.isPrimitive() || type.isEnum()) {
      return true;
    }
    if (type.isArray() || type.getPackageName().equals("java.util.function")) {
      return false;
    }
    if (!type.getPackageName().startsWith("org.consulkv")) {
      return true;
    }
    if (type.isRecord() || type.isInterface()) {
      List<JavaClass> parts = parts(type).toList();
      return (type.isRecord() || !parts.isEmpty()) // an interface without classes is a lambda
          && parts.stream().allMatch(part -> hasValueEquality(part, seen));
    }
    return type.tryGetMethod("equals", Object.class).isPresent();
  }

  /// The types of the components of a record, or the implementations of an interface.
  private static Stream<JavaClass> parts(JavaClass type) {
    return type.isInterface()
        ? type.getSubclasses().stream()
        : type.getFields().stream()
            .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
            .flatMap(SharedReadsTest::comparedTypes);
  }

  /// The JDK's containers compare their elements. Our own generic types have fields that say so.
  static Stream<JavaClass> comparedTypes(JavaField field) {
    JavaClass raw = field.getRawType();
    return raw.getPackageName().equals("java.util") && !raw.isArray()
        ? field.getAllInvolvedRawTypes().stream()
        : Stream.of(raw);
  }
}
