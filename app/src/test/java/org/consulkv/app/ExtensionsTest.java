package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.StreamSupport;
import org.consulkv.cli.CommandExtension;
import org.consulkv.runtime.Extension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExtensionsTest {
  @Test
  void theTestsOfAllRoutesSeeAllExtensions() {
    assertThat(classes(ServiceLoader.load(Extension.class)))
        .isEqualTo(classes(Extensions.ofAgent()));
  }

  @Test
  void theTestsOfAllCommandsSeeAllExtensions() {
    assertThat(classes(ServiceLoader.load(CommandExtension.class)))
        .isEqualTo(classes(Extensions.ofCommandLine()));
  }

  @Test
  void validationCoversTheSettingsOfExtensions(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("agent.hcl"),
            "data_dir = \"d\" config_entries { bootstrap { kind = \"other\" } }");

    assertThat(new AgentCommands().validate(List.of(file.toString()), "").problem())
        .startsWith("config_entries.bootstrap[0]")
        .endsWith("invalid config entry kind: other");
  }

  private static List<String> classes(Iterable<?> objects) {
    return StreamSupport.stream(objects.spliterator(), false)
        .map(it -> it.getClass().getName())
        .toList();
  }
}
