package org.consulkv.state.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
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
        .isEqualTo(status().priorityBytes() + status().ordinaryBytes())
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
    assertThat(rowsOf("n999"))
        .as("the latest rows")
        .filteredOn(row -> row.transition().to().equals(Check.PASSING))
        .hasSize(100);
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
    assertThat(status().dropped())
        .isEqualTo(new ActivityStatus.Mark(status().startId() + 201, upToMillis));
  }

  @Test
  void aRecoveredClusterRepeatsNoIdThatItMayHaveLost() {
    apply(new ActivityCommand.RecordServers(new Servers("a", 2, "a, b, c", "x"), 0));
    long lostId = status().last().id() + 1000;
    nowMillis += 1000;
    apply(new ActivityCommand.RecordServers(new Servers("b", 3, "a, b, c", "x"), 0));
    assertThat(status().dropped().id()).as("after an election").isZero();

    apply(new ActivityCommand.RecordServers(new Servers("b", 4, "b", "x/y"), 0));

    assertThat(status().dropped().id()).isGreaterThan(lostId);
    assertThat(rowsOf("b").getLast().id()).isGreaterThan(lostId);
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

  private void failKey(String key) {
    var own = new Binding.OwnCheck("n", "ttl", "", Bytes.EMPTY, Duration.ofHours(1), "critical");
    apply(
        new ExtendedKvCommand.Write(
            new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0),
            Duration.ZERO,
            new Binding(List.of(), own, Duration.ZERO)));
    String id =
        driver
            .store
            .snapshot()
            .first(BindingTables.ID, Key.of(key), WatchSet.NONE)
            .orElseThrow()
            .ownId();
    apply(
        new ExtendedKvCommand.Report(
            "n", List.of(new ExtendedKvCommand.CheckResult(id, Check.CRITICAL, "down"))));
    apply(new KvCommand.Delete(Key.of(key)));
  }

  private void failInstance(String node, String service, String id) {
    apply(
        new CatalogCommand.Register(
            TestStore.node(node),
            true,
            Optional.of(Service.of(node, id, service, 1)),
            List.of(TestStore.check(node, id, id, "").withResult(Check.CRITICAL, "down"))));
    apply(new CatalogCommand.Deregister(node, id, ""));
  }

  private void loseLock(String key) {
    report("n", 0, Check.PASSING);
    driver.session(TestStore.ALICE, "n", Session.Behavior.DELETE);
    driver.lock(key, "", TestStore.ALICE);
    apply(new SessionCommand.Destroy(TestStore.id(TestStore.ALICE), true));
  }

  /// Adds rows of a caller that no other may evict, of every kind, and returns them.
  private List<Activity> failOthers() {
    long before = status().last().id();
    failKey("apps/shop/db");
    loseLock("apps/shop/leader");
    failInstance("host-shop", "team-shop", "1");
    report("host-shop", 1, Check.CRITICAL);
    return rows().stream()
        .filter(row -> row.id() > before && isOfShop(row.transition().subject()))
        .toList();
  }

  private static boolean isOfShop(Subject subject) {
    return (subject.node() + subject.key().toUtf8()).contains("shop");
  }

  @Test
  void keysWithLongNamesEvictNoRowsOfOthers() {
    IntStream.of(12_000, 6000, 3000, 1500, 700, 300, 100, 10, 1)
        .forEach(length -> failKey("apps/evil/" + "k".repeat(length)));
    List<Activity> others = failOthers();
    assertThat(others).hasSizeGreaterThan(5).anyMatch(row -> !row.isPriority());

    IntStream.range(0, 12).forEach(i -> failKey("apps/evil/" + i + "k".repeat(400_000)));

    assertWithinLimit();
    assertThat(rows()).containsAll(others);
  }

  /// The caller has a prefix of keys, of services and of nodes, each next to the others' names, and
  /// may register its services on their node.
  @SeededTest(runs = 12)
  @IntegrationTier
  void noCallerEvictsTheRowsOfOthersWhateverNamesItInvents(Gen gen) {
    apply(new ActivityCommand.Configure(SMALL));
    int longest = gen.oneOf(1, 4, 1000);
    Supplier<String> name = () -> gen.text("abcdefgh/Ж", longest);
    Supplier<String> spelling = () -> gen.oneOf("team-shoq", "TEAM-shoq", "team-SHoq", "tEam-sHOq");
    List<Runnable> floods =
        List.of(
            () -> failKey("apps/shoq" + name.get()),
            () -> failKey("apps/shoq" + "k".repeat(gen.below(gen.onceIn(20) ? 400_000 : 500))),
            () -> loseLock("apps/shoq" + name.get()),
            () -> failInstance("host-shop", spelling.get() + name.get(), "x"),
            () -> failInstance("host-shoq" + name.get(), "team-shoq", "x" + name.get()),
            () -> report("host-shoq" + name.get(), 1, gen.oneOf(Check.CRITICAL, Check.PASSING)));
    List<Runnable> chosen = List.of(gen.oneOf(floods), gen.oneOf(floods), gen.oneOf(floods));
    int pauseMillis = gen.oneOf(0, 600_000);
    List<Activity> others = new ArrayList<>();

    for (int i = 0; i < 4000 || status().dropped().id() <= others.getLast().id(); i++) {
      nowMillis += pauseMillis;
      gen.oneOf(chosen).run();
      if (i == 0 || i == 100 || i == 2000) {
        others.addAll(failOthers());
      }
    }

    assertWithinLimit();
    assertThat(rows()).containsAll(others);
  }

  @Test
  void aReaderThatKeepsUpMissesNothingInAFullLogOfDifferentSubjects() {
    apply(new ActivityCommand.Configure(SMALL));
    for (int i = 0; i < 5000; i++) {
      report("n" + i, 1, Check.CRITICAL);

      assertThat(status().dropped().id()).isLessThan(status().last().id() - 500);
    }
  }

  @Test
  void aRowThatIsLargerThanTheLogEvictsOnlyItself() {
    apply(new ActivityCommand.Configure(SMALL));
    report("n", 500, Check.CRITICAL);
    List<Activity> before = rows();

    failKey("k".repeat(2 << 20));

    assertThat(rows()).isEqualTo(before);
  }
}
