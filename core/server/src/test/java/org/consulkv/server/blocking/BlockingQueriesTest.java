package org.consulkv.server.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.ApiException;
import org.consulkv.server.TestServer;
import org.consulkv.server.blocking.TestQueries.Get;
import org.consulkv.server.blocking.TestQueries.ListUnder;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.api.Test;

class BlockingQueriesTest {
  private final TestServer node = new TestServer();
  private final BlockingQueries queries = node.server.blockingQueries();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final RecordingWaiter<Optional<KvEntry>> asker = new RecordingWaiter<>(loop);

  @Test
  void answersImmediatelyIfTheIndexHasPassed() {
    node.put("a", "1");
    queries.ask(Get.of("a"), indexOf("a") - 1, asker);
    assertThat(values(asker)).containsExactly("1");
    assertThat(queries.parked()).isZero();
  }

  @Test
  void waitsForAChangeOfTheKey() {
    node.put("a", "1");
    queries.ask(Get.of("a"), indexOf("a"), asker);
    assertThat(asker.answers).isEmpty();
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void answersOnTheWaitersEventLoop() {
    node.put("a", "1");
    queries.ask(Get.of("a"), indexOf("a"), asker);
    node.put("a", "2");
    assertThat(asker.answers).isEmpty();
    loop.run();
    assertThat(asker.answers).hasSize(1);
  }

  @Test
  void ignoresChangesOfOtherKeys() {
    node.put("a", "1");
    queries.ask(Get.of("a"), indexOf("a"), asker);
    node.put("b", "1");
    node.put("ab", "1");
    node.put("a/b", "1");
    node.put("a", "1"); // the same value is no change
    loop.run();
    assertThat(loop.ran).isZero();
    assertThat(queries.parked()).isOne();
  }

  @Test
  void answersWithTheCurrentStateWhenAllWaitsExpire() {
    node.put("a", "1");
    queries.ask(Get.of("a"), indexOf("a"), asker);
    queries.expireAll();
    loop.run();
    assertThat(values(asker)).containsExactly("1");
    assertNobodyWaits();

    queries.ask(Get.of("a"), indexOf("a"), asker);
    assertThat(queries.parked()).isOne();
  }

  @Test
  void answersWhenTheKeyIsDeletedOrCreated() {
    node.put("a", "1");
    long first = indexOf("a");
    queries.ask(Get.of("a"), first, asker);
    node.delete("a");
    loop.run();
    assertThat(asker.answers).hasSize(1);
    assertThat(asker.answers.getFirst().value()).isEmpty();
    long gone = asker.answers.getFirst().index();
    assertThat(gone).isGreaterThan(first);

    queries.ask(Get.of("a"), gone, asker);
    assertThat(asker.answers).hasSize(1);
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("(none)", "2");
  }

  @Test
  void answersAPrefixOnlyAfterAChangeBelowIt() {
    node.put("dir/a", "1");
    var lister = new RecordingWaiter<List<KvEntry>>(loop);
    queries.ask(ListUnder.of("dir/"), node.store.snapshot().index(), lister);
    node.put("dir", "x");
    node.put("dirs/a", "x");
    loop.run();
    assertThat(lister.answers).isEmpty();
    node.put("dir/b", "2");
    loop.run();
    assertThat(lister.answers).hasSize(1);
    assertThat(lister.answers.getFirst().value()).hasSize(2);
  }

  @Test
  void waitsForAnIndexThatWasNotReachedYet() {
    node.put("a", "1");
    ParkedQuery parked = queries.ask(Get.of("a"), indexOf("a") + 1000, asker);
    node.put("a", "2");
    loop.run();
    assertThat(asker.answers).isEmpty();
    parked.expire();
    assertThat(values(asker)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void answersOnceWithTheCurrentStateOnExpiry() {
    node.put("a", "1");
    ParkedQuery parked = queries.ask(Get.of("a"), indexOf("a"), asker);
    parked.expire();
    parked.expire();
    parked.cancel();
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("1");
    assertNobodyWaits();
  }

  @Test
  void neverAnswersACancelledQuery() {
    node.put("a", "1");
    var other = new RecordingWaiter<Optional<KvEntry>>(loop);
    ParkedQuery parked = queries.ask(Get.of("a"), indexOf("a"), asker);
    queries.ask(Get.of("a"), indexOf("a"), other);
    node.put("a", "2");
    parked.cancel();
    loop.run();
    assertThat(asker.answers).isEmpty();
    assertThat(values(other)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void answersEqualQueriesByTheirOwnIndex() {
    node.put("a", "1");
    long first = indexOf("a");
    List<RecordingWaiter<Optional<KvEntry>>> askers = new ArrayList<>();
    for (int ahead = 0; ahead < 3; ahead++) {
      var one = new RecordingWaiter<Optional<KvEntry>>(loop);
      askers.add(one);
      queries.ask(Get.of("a"), first + ahead, one);
    }
    assertThat(queries.groups()).isOne();
    for (int change = 1; change <= 3; change++) {
      node.put("a", "change " + change);
      loop.run();
      for (int i = 0; i < 3; i++) {
        assertThat(askers.get(i).answers).hasSize(i < change ? 1 : 0);
      }
    }
    assertThat(values(askers.get(2))).containsExactly("change 3");
    assertNobodyWaits();
  }

  @Test
  void answersImmediatelyIfTheGroupHasAGreaterIndex() {
    node.put("a", "1");
    long first = indexOf("a");
    node.put("a", "2");
    queries.ask(Get.of("a"), indexOf("a"), asker);
    var late = new RecordingWaiter<Optional<KvEntry>>(loop);
    queries.ask(Get.of("a"), first, late);
    assertThat(values(late)).containsExactly("2");
    assertThat(queries.parked()).isOne();
  }

  @Test
  void refusesTooManyWaiters() {
    node.put("a", "1");
    var few = new BlockingQueries(node.store::snapshot, Runnable::run, 2);
    few.ask(Get.of("a"), 1000, asker);
    few.ask(Get.of("b"), 1000, asker);
    assertThatThrownBy(() -> few.ask(Get.of("a"), 1000, asker)).isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> few.ask(Get.of("c"), 1000, asker)).isInstanceOf(ApiException.class);
    assertThat(few.parked()).isEqualTo(2);
    assertThat(few.groups()).isEqualTo(2);
  }

  @Test
  void refusesTooMuchMemoryForLongQueries() {
    node.put("a", "1");
    var few = new BlockingQueries(node.store::snapshot, Runnable::run, 100, 100_000);
    ParkedQuery first = few.ask(Get.of("a"), 60_000, 1000, asker);
    assertThatThrownBy(() -> few.ask(Get.of("b"), 60_000, 1000, asker))
        .isInstanceOf(ApiException.class);
    few.ask(Get.of("a"), 60_000, 1000, asker).cancel();
    few.ask(Get.of("c"), 100, 1000, asker);

    first.cancel();
    few.ask(Get.of("b"), 60_000, 1000, asker);
    assertThat(few.groups()).isEqualTo(2);
  }

  @Test
  void coalescesEqualQueries() {
    node.put("a", "1");
    List<RecordingWaiter<Optional<KvEntry>>> askers = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      var one = new RecordingWaiter<Optional<KvEntry>>(loop);
      askers.add(one);
      queries.ask(Get.of("a"), indexOf("a"), one);
    }
    node.put("a", "2");
    loop.run();
    assertThat(askers).allSatisfy(one -> assertThat(values(one)).containsExactly("2"));
    assertThat(askers.stream().map(one -> System.identityHashCode(one.answers.getFirst())))
        .containsOnly(System.identityHashCode(askers.getFirst().answers.getFirst()));
    assertThat(loop.ran).isLessThan(10);
    assertNobodyWaits();
  }

  private void assertNobodyWaits() {
    assertThat(queries.parked()).isZero();
    assertThat(queries.groups()).isZero();
  }

  private long indexOf(String key) {
    return node.get(key).orElseThrow().modifyIndex();
  }

  private static List<String> values(RecordingWaiter<Optional<KvEntry>> asker) {
    return asker.answers.stream()
        .map(answer -> answer.value().map(entry -> entry.value().toUtf8()).orElse("(none)"))
        .toList();
  }
}
