package org.consulkv.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.LogStatus.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeersFileTest {
  @TempDir Path raft;

  private final List<Peer> recovered = new ArrayList<>();

  @Test
  void recoversWithTheListedServersAndDeletesTheFile() throws IOException {
    write(
        """
        [
          {"id": "adf4238a-882b-9ddc-4a9d-5b6758e4159e", "address": "10.1.0.1:8300"},
          {"id": "8b6dda82-3103-11e7-93ae-92361f002671", "address": "10.1.0.2:8300",
           "non_voter": true}
        ]
        """);
    apply();
    assertThat(recovered)
        .containsExactly(
            new Peer("adf4238a-882b-9ddc-4a9d-5b6758e4159e", "10.1.0.1:8300", true),
            new Peer("8b6dda82-3103-11e7-93ae-92361f002671", "10.1.0.2:8300", false));
    assertThat(raft.resolve("peers.json")).doesNotExist();
  }

  @Test
  void doesNothingWithoutAFile() {
    apply();
    assertThat(recovered).isEmpty();
  }

  @Test
  void changesNothingIfItIsMalformed() throws IOException {
    for (String malformed :
        List.of(
            "",
            "{}",
            "[\"10.1.0.1:8300\"]",
            "[{\"id\": \"a\"}]",
            "[{\"id\": \"a\", \"address\": \"b:1\", \"non_voter\": 1}]",
            "[{\"id\": \"a\", \"address\": \"b:1\", \"vote\": true}]",
            "[{\"id\": \"a\", \"address\": \"b:1\"}",
            "[] []")) {
      write(malformed);
      assertThatThrownBy(this::apply)
          .as(malformed)
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("peers.json");
      assertThat(recovered).isEmpty();
      assertThat(raft.resolve("peers.json")).exists();
    }
  }

  private void write(String content) throws IOException {
    Files.writeString(raft.resolve("peers.json"), content);
  }

  private void apply() {
    PeersFile.in(raft).apply(recovered::addAll);
  }
}
