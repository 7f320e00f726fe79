package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The compiler ensures that every recorded metric is declared. This test ensures the reverse.
class DeclaredMetricsTest {
  private enum Example {
    RECORDED,
    FORGOTTEN
  }

  @ParameterizedTest
  @ValueSource(strings = {"CounterMetric", "GaugeMetric", "SampleMetric"})
  void everyDeclaredMetricIsRecorded(String type) {
    assertThat(unrecorded(ArchitectureTest.CLASSES.get("org.consulkv.telemetry.metrics." + type)))
        .isEmpty();
  }

  @Test
  void findsAMetricThatNothingRecords() {
    JavaClass metrics =
        new ClassFileImporter().importClasses(Example.class, getClass()).get(Example.class);

    assertThat(unrecorded(metrics)).contains("FORGOTTEN").doesNotContain(Example.RECORDED.name());
  }

  private static Stream<String> unrecorded(JavaClass metrics) {
    return metrics.getEnumConstants().stream()
        .map(constant -> constant.name())
        .filter(name -> !isRecorded(metrics.getField(name)));
  }

  /// `HistoryRecorder` only reads metrics.
  private static boolean isRecorded(JavaField metric) {
    return metric.getAccessesToSelf().stream()
        .filter(access -> !access.getOriginOwner().equals(metric.getOwner()))
        .map(access -> access.getOriginOwner().getName())
        .anyMatch(
            user -> !user.matches(".*\\.((Counter|Gauge|Sample)Metric|HistoryRecorder)(\\$.*)?"));
  }
}
