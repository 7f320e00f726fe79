package org.consulkv.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.LogStatus.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterStateFileTest {
  private static final List<Peer> MEMBERS = List.of(new Peer("s1", "10.0.0.1:8300", true));

  @TempDir Path survivor;
  @TempDir Path other;

  @Test
  void givesTheSameIdentityWhenARecoveryIsRepeatedAfterACrash() {
    ClusterStateFile file = cluster(survivor);
    file.recover(MEMBERS);
    String recovered = file.cluster();

    ClusterStateFile restarted = ClusterStateFile.in(survivor);
    restarted.recover(MEMBERS);
    assertThat(restarted.cluster()).isEqualTo(recovered);
    restarted.recovered();
    assertThat(ClusterStateFile.in(survivor).cluster()).isEqualTo(recovered);
  }

  @Test
  void givesAnotherIdentityToTheNextRecoveryWithTheSameMembers() {
    ClusterStateFile file = cluster(survivor);
    file.recover(MEMBERS);
    file.recovered();
    ClusterIdentity first = file.identity();
    ClusterStateFile later = ClusterStateFile.in(survivor);
    later.recover(MEMBERS);
    assertThat(later.identity().isNewerThan(first)).isTrue();
  }

  @Test
  void remembersThatTheClusterWasRecoveredWithoutThisServer() {
    ClusterStateFile file = cluster(survivor);
    ClusterStateFile lost = cluster(other);
    file.recover(MEMBERS);
    lost.superseded(file.identity());

    ClusterStateFile restarted = ClusterStateFile.in(other);
    assertThat(restarted.supersededBy()).contains(file.cluster());
    assertThat(restarted.cluster()).isEqualTo("c1");
  }

  @Test
  void keepsAnOutdatedServerOutOfTheClusterEvenIfItIsRecoveredWithTheSameMembers() {
    ClusterStateFile file = cluster(survivor);
    ClusterStateFile lost = cluster(other);
    file.recover(MEMBERS);
    lost.superseded(file.identity());
    lost.recover(MEMBERS);
    assertThat(lost.supersededBy()).isEmpty();
    assertThat(lost.cluster()).isNotEqualTo(file.cluster());
    assertThat(file.identity().isNewerThan(lost.identity())).isFalse();
    assertThat(lost.identity().isNewerThan(file.identity())).isFalse();
  }

  @Test
  void belongsToOneClusterOnly() {
    ClusterStateFile file = cluster(survivor);
    assertThat(file.adopt("c1")).isTrue();
    assertThat(file.adopt("c2")).isFalse();
    file.recover(MEMBERS);
    assertThat(file.adopt("c1")).isFalse();
  }

  @Test
  void remembersThatItIsBootstrapping() {
    ClusterStateFile file = ClusterStateFile.in(survivor);
    file.startBootstrap("c1");
    assertThat(ClusterStateFile.in(survivor).isBootstrapping()).isTrue();
    file.bootstrapped();
    assertThat(ClusterStateFile.in(survivor).isBootstrapping()).isFalse();
    assertThat(ClusterStateFile.in(survivor).cluster()).isEqualTo("c1");
  }

  @Test
  void refusesAnUnknownStage() throws IOException {
    Files.writeString(survivor.resolve("cluster"), "c1 merging c2\n");
    assertThatThrownBy(() -> ClusterStateFile.in(survivor))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("cluster: unknown stage \"merging\"");
  }

  private static ClusterStateFile cluster(Path directory) {
    ClusterStateFile file = ClusterStateFile.in(directory);
    assertThat(file.adopt("c1")).isTrue();
    return file;
  }
}
