package org.consulkv.environment.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.state.catalog.Locality;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeIdTest {
  private static final String GIVEN = "07e9cb75-0de7-44db-92a9-67e2bfe5ab59";

  @TempDir Path folder;

  @Test
  void isRandomAndSaved() {
    String id = idOf(Optional.empty());
    assertThat(id).matches("[0-9a-f-]{36}");
    assertThat(idOf(Optional.empty())).isEqualTo(id);
    assertThat(folder.resolve("node-id")).hasContent(id);
  }

  @Test
  void isReplacedByTheConfiguredOne() {
    idOf(Optional.empty());
    assertThat(idOf(Optional.of(GIVEN))).isEqualTo(GIVEN);
    assertThat(idOf(Optional.empty())).isEqualTo(GIVEN);
  }

  @Test
  void isNewEachTimeWithoutADataDirectory() {
    assertThat(
            NodeId.of(
                config(Optional.empty()),
                Optional.empty(),
                new SystemRandomSource(),
                Runnable::run))
        .isNotEqualTo(
            NodeId.of(
                config(Optional.empty()),
                Optional.empty(),
                new SystemRandomSource(),
                Runnable::run));
  }

  @Test
  void rejectsAMalformedSavedId() throws IOException {
    Files.writeString(folder.resolve("node-id"), "x");
    assertThatThrownBy(() -> idOf(Optional.empty()))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("is not a UUID; restore the file");
  }

  @Test
  void acceptsTheCorrectionOfAMalformedId() throws IOException {
    Files.writeString(folder.resolve("node-id"), GIVEN + "x");
    assertThatThrownBy(() -> idOf(Optional.empty())).isInstanceOf(AgentException.class);
    Files.writeString(folder.resolve("node-id"), GIVEN);
    assertThat(idOf(Optional.empty())).isEqualTo(GIVEN);
  }

  private String idOf(Optional<String> configured) {
    try (DataDirectory directory = DataDirectory.open(folder)) {
      return NodeId.of(
          config(configured), Optional.of(directory), new SystemRandomSource(), Runnable::run);
    }
  }

  private static NodeConfig config(Optional<String> id) {
    return new NodeConfig("n", id, "dc1", "dc1", "consul.", Map.of(), Locality.NONE, true, false);
  }
}
