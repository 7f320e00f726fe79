package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `KeySchemaTest` shows that each active key changes the records of the configuration. A key has
/// an effect only if something also reads that component.
class SettingsInUseTest {
  private static final String CONFIG = "org.consulkv.config";

  @Test
  void everyComponentOfTheConfigurationIsRead() {
    Set<JavaField> components = new HashSet<>();
    collect(ArchitectureTest.CLASSES.get(CONFIG + ".AgentConfig"), components);

    assertThat(components).hasSizeGreaterThan(200);
    assertThat(components.stream().filter(it -> !isRead(it)).map(JavaField::getFullName))
        // These keys are inactive. Their values are only validated.
        .containsExactlyInAnyOrder(
            CONFIG + ".cluster.PortConfig.grpc", CONFIG + ".cluster.PortConfig.grpcTls");
  }

  private static void collect(JavaClass type, Set<JavaField> components) {
    String name = type.getName();
    // Definitions of services are data that the agent registers, not settings.
    if (!type.isRecord()
        || !name.startsWith(CONFIG + ".")
        || name.startsWith(CONFIG + ".definition.")) {
      return;
    }
    for (JavaField field : type.getFields()) {
      if (!field.getModifiers().contains(JavaModifier.STATIC) && components.add(field)) {
        field.getAllInvolvedRawTypes().forEach(inner -> collect(inner, components));
      }
    }
  }

  /// Storing the value, and reporting it in `/v1/agent/self`, do not count.
  private static boolean isRead(JavaField component) {
    JavaMethod accessor = component.getOwner().getMethod(component.getName());
    return Stream.concat(
            component.getAccessesToSelf().stream(), accessor.getAccessesToSelf().stream())
        .map(access -> access.getOrigin())
        .anyMatch(origin -> !origin.equals(accessor) && !onlyStoresOrReports(origin, component));
  }

  private static boolean onlyStoresOrReports(JavaCodeUnit origin, JavaField component) {
    return (origin.isConstructor() && origin.getOwner().equals(component.getOwner()))
        || origin.getOwner().getSimpleName().equals("DebugConfig");
  }
}
