package org.consulkv.simulator.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

class SimulatedLogTest extends LogContract {
  private final VirtualTime time = new VirtualTime();
  private final RandomSource random = new SeededRandomSource(1);
  private final Set<String> isolated = new HashSet<>();
  private final LogGroup group =
      new LogGroup(
          new LogSettings(RAFT_MULTIPLIER, Duration.ofMillis(2), Integer.MAX_VALUE, 0),
          this::send,
          (_, _) -> {});

  private void send(String from, String to, Runnable delivery) {
    if (!isolated.contains(from) && !isolated.contains(to)) {
      time.after(Duration.ofMillis(1), delivery);
    }
  }

  @Override
  ReplicatedLog<Integer> open(String id, List<Peer> initialMembers, Commands state) {
    return group.start(id, initialMembers, state, time, time, random);
  }

  @Override
  String address(String id) {
    return id + ":8300";
  }

  @Override
  void setIsolated(String id, boolean isIsolated) {
    boolean _ = isIsolated ? isolated.add(id) : isolated.remove(id);
  }

  @Override
  void await(String what, BooleanSupplier condition) {
    long deadlineNanos = time.nanos() + Duration.ofMinutes(1).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(time.nanos() < deadlineNanos && time.runNext()).as(what).isTrue();
    }
  }
}
