package org.consulkv.server.cluster.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.server.TestServer;
import org.consulkv.state.Stamp;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Servers;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.junit.jupiter.api.Test;

class ActivityMaintenanceTest {
  private final TestServer test = new TestServer();

  private ActivityStatus status() {
    return ActivityStatus.of(test.store.snapshot(), WatchSet.NONE);
  }

  @Test
  void dropsRowsAtTheirAge() {
    test.server.writes().propose(new ActivityCommand.Prune(Long.MAX_VALUE, 1000)).join();
    long thenMillis =
        test.time.now().minus(ActivityRetention.DEFAULT.maxAge()).plusSeconds(90).toEpochMilli();
    var old = new ActivityCommand.RecordServers(new Servers("old", 1, ""), 0);
    test.log.propose(CommandCodec.encode(old, new Stamp(thenMillis, "", null))).join();
    test.time.advance(Duration.ofMinutes(1));
    assertThat(Activity.oldest(test.store.snapshot())).isPresent();

    test.time.advance(Duration.ofMinutes(3));

    assertThat(Activity.oldest(test.store.snapshot())).isEmpty();
  }

  @Test
  void callsNoVoterAbsentThatMayHaveElectedIt() {
    test.log.addPeer("b", true);
    test.log.addPeer("c", true);
    var earlier = new ActivityCommand.RecordServers(new Servers("b", 0, "a, b, c"), 0);
    test.server.writes().propose(earlier).join();

    test.time.advance(Duration.ofSeconds(6));

    assertThat(status().servers().leader()).isNotEqualTo("b");
    assertThat(Activity.after(test.store.snapshot(), 0, WatchSet.NONE))
        .toIterable()
        .isNotEmpty()
        .noneMatch(row -> row.toString().contains("not back yet"));
  }

  @Test
  void storesTheLimitsOfThisLeader() {
    test.server.writes().propose(new ActivityCommand.Configure(ActivityRetention.OFF)).join();

    test.time.advance(Duration.ofSeconds(6));

    assertThat(status().retention()).isEqualTo(ActivityRetention.DEFAULT);
  }

  @Test
  void recordsItsElectionOnceAndThenWritesNothing() {
    test.log.addPeer("other", true);
    test.time.advance(Duration.ofSeconds(6));
    long index = status().index();
    assertThat(status().servers().leader()).isNotEmpty();

    test.time.advance(Duration.ofMinutes(1));

    assertThat(status().index()).isEqualTo(index);
  }
}
