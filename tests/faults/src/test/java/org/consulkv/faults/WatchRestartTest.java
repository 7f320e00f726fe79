package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.workload.WatchedKeys;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@FaultTier
class WatchRestartTest {
  private static final int RESTARTS = 3;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void everyWatcherSeesTheLastValueAndNoDecreasingIndex() {
    try (Node node = new Node(NodeSettings.alone(folder)).start();
        WatchedKeys watched = WatchedKeys.start(List.of(node), scale.watchers(), scale.seed())) {
      RandomDelays delays = new RandomDelays(scale.seed());
      for (int restart = 0; restart < RESTARTS; restart++) {
        watched.awaitWrites(100);
        delays.pause(Duration.ZERO, Duration.ofMillis(500));
        node.kill();
        node.start();
      }
      // The last changes must reach watchers that are already waiting.
      watched.awaitWrites(500);
      watched.assertAllSeeTheLast();
      assertThat(watched.violations()).isEmpty();
    }
  }
}
