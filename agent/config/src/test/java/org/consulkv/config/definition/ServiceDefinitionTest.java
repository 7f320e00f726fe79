package org.consulkv.config.definition;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.server.format.json.SyntaxFields;
import org.junit.jupiter.api.Test;

class ServiceDefinitionTest {
  private static final String LONG_NAME = "a".repeat(1000);
  private static final String CHECK = "{\"ttl\":\"1h\"}";

  private static ServiceDefinition read(String fields) throws Exception {
    return ServiceDefinitionReader.read(
        new SyntaxFields(JsonSyntaxParser.parse("{" + fields + "}")));
  }

  private static String checks(int count) {
    return "\"Checks\":[" + (CHECK + ",").repeat(count - 1) + CHECK + "]";
  }

  @Test
  void doesNotCopyAnOverlongNameIntoItsChecks() throws Exception {
    ServiceDefinition read = read("\"Name\":\"" + "a".repeat(100_000) + "\"," + checks(256));

    assertThat(read.checks().size()).isZero();
    assertThat(read.fault().orElseThrow()).contains("1024");
  }

  @Test
  void refusesChecksThatRepeatALongNameTooOften() throws Exception {
    String name = "\"Name\":\"" + LONG_NAME + "\",";
    String sidecar = "\"Connect\":{\"SidecarService\":{" + checks(600) + "}}";

    assertThat(read(name + checks(256)).fault()).isEmpty();
    assertThat(read(name + checks(600)).fault().orElseThrow()).startsWith("Invalid Checks: ");
    assertThat(read(name + sidecar).fault().orElseThrow())
        .startsWith("Invalid SidecarService: Invalid Checks: ");
  }
}
