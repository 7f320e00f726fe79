package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Renders the Helm chart without a cluster. [HelmChartTest] installs it.
@ProgramTier
class HelmValuesTest {
  static final Path CHART = Path.of("../release/helm/consul-kv");

  /// Sets every value, and enables every resource.
  static final Path ALL_VALUES = Path.of("src/test/helm/all-values.json");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--namespace=consul",
        "--values=src/test/helm/all-values.json",
        "--set=secure.enabled=false,client.enabled=true,monitoring.serviceMonitor.enabled=true",
        "--set=server.extraConfig=null,server.resources=null,podSecurityContext=null"
      })
  void passesTheLinter(String option) throws Exception {
    assertThat(helm(0, "lint", "--strict", option)).contains("0 chart(s) failed");
  }

  @Test
  void everyValueHasAnEffect() throws Exception {
    JsonNode all = Integration.json(Files.readString(ALL_VALUES));
    JsonNode schema = Integration.json(Files.readString(CHART.resolve("values.schema.json")));
    List<String> values = new ArrayList<>(values(schema, "").toList());
    // The first is Helm's own. The second conflicts with existingSecret; HelmChartTest runs it.
    assertThat(values.removeAll(List.of("/global", "/secure/enabled"))).isTrue();
    String original = render(all);
    assertThat(render(all)).isEqualTo(original);

    for (String value : values) {
      JsonNode changed = all.deepCopy();
      ObjectNode parent = (ObjectNode) changed.at(value.substring(0, value.lastIndexOf('/')));
      String key = value.substring(value.lastIndexOf('/') + 1);
      assertThat(parent.has(key)).as("%s has %s", ALL_VALUES, value).isTrue();
      if (parent.path(key).isBoolean()) {
        parent.put(key, !parent.path(key).asBoolean());
      } else {
        parent.remove(key);
      }
      assertThat(render(changed)).as("the chart with another %s", value).isNotEqualTo(original);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3                                       | replicas
          server.storage.class=fast                        | class
          client.resources.limit.memory=1Gi                | limit
          server.replicas=2                                | replicas
          server.replicas=null                             | replicas
          server.storage.size=10GB                         | size
          server.resources.limits.memory=2GB               | memory
          secure.enabled=yes                               | enabled
          image.repository=consul-kv:2.0.0                 | repository
          image.tag=sha256:0a1b                            | tag
          datacenter=West Coast                            | datacenter
          monitoring.serviceMonitor.interval=15            | interval
          fullnameOverride=1st                             | set fullnameOverride to
          server.extraConfig.Ports.https=443               | server.extraConfig.Ports is managed
          client.enabled=true,client.extraConfig.server=1  | client.extraConfig.server is managed
          secure.enabled=false,secure.existingSecret=own   | needs secure.enabled=true
          """)
  void rejectsABadValueByItsName(String setting, String message) throws Exception {
    assertThat(helm(1, "template", "--set=" + setting)).contains(message);
  }

  @Test
  void aMonitoringLabelReplacesTheChartsOwn() throws Exception {
    String values = "monitoring.serviceMonitor.labels.app\\.kubernetes\\.io/instance=prometheus";
    assertThat(helm(0, "template", "--set=monitoring.serviceMonitor.enabled=true," + values))
        .contains("app.kubernetes.io/instance: prometheus");
  }

  /// Two groups of that size must overlap, or each could bootstrap a cluster.
  @ParameterizedTest
  @CsvSource({"1,1", "3,3", "5,3", "7,4"})
  void onlyAMajorityCanBootstrap(int replicas, int expected) throws Exception {
    assertThat(helm(0, "template", "--set=server.replicas=" + replicas))
        .contains("replicas: " + replicas, "bootstrap_expect = " + expected);
  }

  /// Returns the values of a schema as JSON pointers. A group of values has required keys.
  private static Stream<String> values(JsonNode schema, String path) {
    return schema.has("required")
        ? schema.path("properties").properties().stream()
            .flatMap(property -> values(property.getValue(), path + "/" + property.getKey()))
        : Stream.of(path);
  }

  private String render(JsonNode values) throws IOException, InterruptedException {
    Path file = Files.writeString(folder.resolve("values.json"), values.toString());
    String output = helm(0, "template", "--values=" + file);
    return output.substring(output.indexOf("---\n")); // the log before it has times
  }

  private String helm(int status, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Programs.executable("helm")));
    command.addAll(List.of(arguments));
    command.add(CHART.toString());
    Path log = folder.resolve("helm.log");
    ProcessBuilder helm =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    helm.environment().put("HOME", folder.toString());
    return new Integration.Program(helm.start(), log).exitsWith(status);
  }
}
