package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolEvent.Joined;
import org.consulkv.gossip.serf.PoolEvent.User;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolJoinTest {
  private static final int TIMEOUT_SECONDS = 30;

  @TempDir Path folder;
  private InetSocketAddress address = new InetSocketAddress(0);

  @BeforeEach
  void chooseAddress() throws Exception {
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
  }

  @Test
  void rejoinsAfterARestartWithoutReportingOldEventsAgain() throws Exception {
    Path file = folder.resolve("local.snapshot");
    try (TestMember other = TestMember.start("other")) {
      try (TestMember first = restarting(file, false)) {
        first.join(other.pool().address());
        other.await(Joined.class, "restarts");
        var _ = other.pool().fire("once", Bytes.EMPTY, false);
        first.await(User.class, "once");
      }

      try (TestMember again = restarting(file, false)) {
        assertThat(again.pool().rejoined().join()).isTrue();
        var _ = other.pool().fire("twice", Bytes.EMPTY, false);
        assertThat(again.await(User.class, "twice").time()).isEqualTo(2);
      }
    }
  }

  @Test
  @IntegrationTier
  void rejoinsAfterLeavingOnlyIfConfigured() throws Exception {
    Path file = folder.resolve("local.snapshot");
    try (TestMember other = TestMember.start("other")) {
      try (TestMember first = restarting(file, false)) {
        first.join(other.pool().address());
        first.await(Joined.class, "other");
        first.pool().leave().join();
      }
      assertThat(Files.readAllLines(file)).contains("leave");

      try (TestMember again = restarting(file, true)) {
        again.await(Joined.class, "other");
      }
    }
  }

  @Test
  @ProcessTier
  void rejoinsFromTheSnapshotFileOfARealSerfAgent() throws Exception {
    Path file = folder.resolve("serf.snapshot");
    try (TestMember other = TestMember.start("other")) {
      try (SerfAgent serf = SerfAgent.start("late", "-snapshot=" + file)) {
        serf.run("join", other.pool().address().toString());
        serf.awaitLine("EventMemberJoin: other");
        awaitLine(file, "alive: other", serf);
        serf.stop();
      }

      try (TestMember again = restarting(file, false)) {
        again.await(Joined.class, "other");
      }
    }
  }

  /// Serf buffers the lines of its snapshot file until it writes a newer one, so this fires events
  /// until the line appears.
  private static void awaitLine(Path file, String start, SerfAgent serf) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (Files.readAllLines(file).stream().noneMatch(line -> line.startsWith(start))) {
      assertThat(System.nanoTime())
          .as("no line '" + start + "' in the snapshot file")
          .isLessThan(endNanos);
      serf.run("event", "flush");
    }
  }

  private TestMember restarting(Path file, boolean evenAfterLeave) throws Exception {
    return TestMember.start(TestMember.config("restarts", address, file, evenAfterLeave));
  }
}
