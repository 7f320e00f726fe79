package org.consulkv.config.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.consulkv.config.ConfigFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditConfigTest {
  @TempDir Path folder;

  private AuditConfig read(String file, String text) {
    return new ConfigFiles(folder).check(file, text).audit();
  }

  @Test
  void readsConsulsSinkInHclAndJson() {
    AuditConfig hcl =
        read(
            "a.hcl",
            """
            audit {
              enabled = true
              sink "My sink" {
                type = "file" format = "json" path = "a.json" delivery_guarantee = "best-effort"
                mode = "0640" rotate_duration = "1h" rotate_max_files = 15 rotate_bytes = 1000
              }
            }
            """);
    assertThat(hcl.sinks())
        .containsExactly(
            new AuditConfig.Sink(
                "My sink",
                "a.json",
                PosixFilePermissions.fromString("rw-r-----"),
                false,
                1000,
                Duration.ofHours(1),
                15));
    assertThat(
            read(
                "a.json",
                """
                {"audit":{"enabled":true,"sink":{"My sink":{"path":"a.json","mode":"640",
                "rotate_duration":"1h","rotate_max_files":15,"rotate_bytes":1000}}}}
                """))
        .isEqualTo(hcl);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type = \"syslog\"",
        "format = \"xml\"",
        "path = \"\"",
        "delivery_guarantee = \"Enforced\"",
        "mode = \"0999\"",
        "rotate_bytes = -1",
        "rotate_bytes = \"1\"",
        "rotate_duration = \"-1h\"",
        "rotate_max_files = 9999999999",
        "colour = 1"
      })
  void namesTheInvalidKey(String setting) {
    assertThatThrownBy(() -> read("a.hcl", "audit { sink \"s\" { path = \"a\" " + setting + " } }"))
        .hasMessageContaining("audit.sink.s." + setting.substring(0, setting.indexOf(' ')));
  }

  @Test
  void requiresSinksWithDistinctPaths() {
    assertThatThrownBy(() -> read("a.hcl", "audit { enabled = true }"))
        .hasMessageContaining("requires an audit.sink");
    assertThatThrownBy(() ->
            read("a.hcl", "audit { sink \"a\" { path = \"p\" } sink \"b\" { path = \"p\" } }"))
        .hasMessageContaining("path of its own");
  }
}
