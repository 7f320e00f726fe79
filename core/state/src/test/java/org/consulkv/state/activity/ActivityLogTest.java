package org.consulkv.state.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

class ActivityLogTest {
  private static final ActivityRetention SMALL = new ActivityRetention(Duration.ofDays(7), 1 << 20);

  private final TestStore driver = new TestStore();
  private long nowMillis = Duration.ofDays(20_000).toMillis();

  private void apply(Command command) {
    driver.apply(new Command.Stamped(command, new Stamp(nowMillis, "", null)));
  }

  private void report(String node, int checks, String status) {
    List<Check> results =
        IntStream.range(0, checks)
            .mapToObj(
                i -> Check.of(node, "c" + i, "c", status).withResult(status, "connection refused"))
            .toList();
    apply(new CatalogCommand.Register(TestStore.node(node), false, Optional.empty(), results));
  }

  private List<Activity> rows() {
    List<Activity> rows = new ArrayList<>();
    Activity.after(driver.store.snapshot(), 0, WatchSet.NONE).forEachRemaining(rows::add);
    return rows;
  }

  private List<Activity> rowsOf(String node) {
    return rows().stream().filter(row -> row.transition().subject().node().equals(node)).toList();
  }

  private ActivityStatus status() {
    return ActivityStatus.of(driver.store.snapshot(), WatchSet.NONE);
  }

  private void assertWithinLimit() {
    assertThat(rows().stream().mapToLong(row -> Activity.bytesOf(row.transition())).sum())
        .isEqualTo(status().bytes())
        .isLessThanOrEqualTo(status().retention().maxBytes());
    assertThat(rows().stream().map(Activity::id)).isSorted().doesNotHaveDuplicates();
  }

  @Test
  @IntegrationTier
  void staysWithinItsLimitWhen100000ChecksFailAndKeepsWhatCameBefore() {
    report("earlier", 1, Check.CRITICAL);
    IntStream.range(0, 1000).forEach(node -> report("n" + node, 100, Check.PASSING));
    nowMillis += Duration.ofHours(1).toMillis();

    IntStream.range(0, 1000).forEach(node -> report("n" + node, 100, Check.CRITICAL));
    apply(new ActivityCommand.RecordServers(new Servers("leader", 2, "leader"), 0));
    IntStream.range(0, 1000).forEach(node -> report("n" + node, 100, Check.PASSING));

    assertWithinLimit();
    assertThat(rowsOf("earlier")).hasSize(2);
    assertThat(rowsOf("leader")).hasSize(1);
    assertThat(rowsOf("n0"))
        .as("the start of the failure")
        .anyMatch(row -> row.transition().isFailure());
    assertThat(rowsOf("n999")).as("the latest rows").hasSize(100);
    assertThat(status().dropped().timeMillis()).isEqualTo(nowMillis);
  }

  @Test
  void aFlappingCheckEvictsNeitherItsFirstFailureNorLaterRowsOfOthers() {
    apply(new ActivityCommand.Configure(SMALL));
    for (int second = 0; second < 7200; second++) {
      nowMillis += 1000;
      report("flapping", 1, second % 2 == 0 ? Check.CRITICAL : Check.PASSING);
      if (second == 1500) {
        report("other", 1, Check.CRITICAL);
      }
    }

    assertWithinLimit();
    assertThat(rowsOf("flapping")).hasSizeLessThan(7200);
    assertThat(rowsOf("flapping").get(1).transition().from()).isEmpty();
    assertThat(rowsOf("other")).hasSize(2);
  }

  @Test
  void rowsWithPriorityMakeRoomForOthersAfterALongQuietTime() {
    apply(new ActivityCommand.Configure(SMALL));
    for (int i = 0; i < 4000; i++) {
      nowMillis += Duration.ofMinutes(10).toMillis();
      report("quiet", 1, i % 2 == 0 ? Check.CRITICAL : Check.PASSING);
    }
    assertThat(status().ordinaryBytes()).isZero();

    report("burst", 1000, Check.CRITICAL);

    assertWithinLimit();
    assertThat(rowsOf("burst")).hasSize(1001);
  }

  @Test
  void prunesTheRowsOfBothPartsByAge() {
    report("old", 200, Check.CRITICAL);
    long upToMillis = nowMillis++;
    report("new", 0, Check.PASSING);

    apply(new ActivityCommand.Prune(upToMillis, 2000));

    assertThat(rows()).isEqualTo(rowsOf("new")).hasSize(1);
    assertThat(status().dropped()).isEqualTo(new ActivityStatus.Mark(201, upToMillis));
  }

  @Test
  void aDisabledLogIsEmptyAndLeavesAGap() {
    report("before", 1, Check.CRITICAL);
    long seen = status().last().id();

    apply(new ActivityCommand.Configure(ActivityRetention.OFF));
    report("meanwhile", 1, Check.CRITICAL);
    apply(new ActivityCommand.Configure(SMALL));

    assertThat(rows()).isEmpty();
    assertThat(status().dropped().id()).isGreaterThan(seen);
  }
}
