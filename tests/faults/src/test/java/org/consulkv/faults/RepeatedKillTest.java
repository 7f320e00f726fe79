package org.consulkv.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class RepeatedKillTest {
  private static final int CLIENTS = 16;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void losesNoAcknowledgedWriteAndStaysLinearizable() {
    RandomDelays delays = new RandomDelays(scale.seed());
    // Frequent snapshots, so that some kills happen while one is written.
    NodeSettings settings =
        NodeSettings.alone(folder)
            .with("raft_snapshot_threshold", "300")
            .with("raft_snapshot_interval", "\"1s\"")
            .with("raft_trailing_logs", "100");
    try (Node node = new Node(settings).start();
        Load load = Load.start(node, CLIENTS, scale.seed())) {
      for (int _ : TimeSlice.ofThisRun().repetitions(1, scale.kills())) {
        long before = load.done();
        Await.until(
            TimeLimits.HANG,
            () -> load.done() > before + CLIENTS,
            () -> "clients are answered" + node.tail());
        delays.pause(Duration.ZERO, Duration.ofMillis(800));
        node.kill();
        if (delays.oneIn(4)) {
          node.launch();
          delays.pause(Duration.ZERO, Duration.ofMillis(1_500));
          node.kill();
        }
        node.start();
      }
      load.stop();
      load.check();
      node.kill();
      node.start();
      load.check();
      node.terminate();
      node.start();
      load.check();
    }
  }
}
