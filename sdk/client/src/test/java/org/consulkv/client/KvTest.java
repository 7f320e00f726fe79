package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster(
    config =
        "acl { enabled = true, default_policy = \"deny\", tokens { initial_management = \"root\","
            + " agent = \"root\" } }",
    token = "root")
@Timeout(60)
@ProcessTier
class KvTest {
  @Test
  void keepsUnusualKeysAndValues(ConsulClient client) {
    Kv kv = client.kv();
    String key = "ü/a b+c?d#e%2F&";
    kv.put(key, new byte[] {0, -1});
    kv.put("ü/empty", "");
    assertThat(kv.keys("ü/")).containsExactly(key, "ü/empty");
    assertThat(kv.get(key).orElseThrow().bytes()).containsExactly(0, -1);
    assertThat(kv.getText("ü/empty")).contains("");
    kv.delete(key);
    assertThat(kv.get(key)).isEmpty();
    kv.deletePrefix("ü/");
    assertThat(kv.list("")).isEmpty();
  }

  @Test
  void readsTheHistoryWithoutConfiguration(ConsulClient client) {
    Kv kv = client.kv();
    kv.put("history/a", "1");
    kv.put("history/a", "2");
    kv.delete("history/a");

    List<KvHistory.Change> changes = kv.history().changes("history/", 10);

    assertThat(changes)
        .map(change -> change.entry().map(KvEntry::text).orElse("deleted") + " " + change.created())
        .containsExactly("deleted false", "2 false", "1 true");
    assertThat(changes.getFirst().accessorId()).isNotEmpty();
    assertThat(kv.history().authors("history/", 1)).containsOnlyKeys(changes.getFirst().index());
    assertThat(kv.history().get("history/a", changes.getLast().index()))
        .isEqualTo(changes.getLast().entry());
    assertThatThrownBy(() -> kv.history().get("history/a", Duration.ofDays(1)))
        .hasMessageContaining("does not reach back");
  }

  @Test
  void anAgeFollowsTheClockOfTheServers(TestCluster consul) {
    Kv kv = consul.client().kv();
    kv.put("a", "old");
    consul.servers().advance(Duration.ofHours(1));
    kv.put("a", "new");
    consul.servers().advance(Duration.ofHours(1));

    assertThat(kv.history().get("a", Duration.ofMinutes(90)).map(KvEntry::text)).contains("old");
    assertThat(kv.history().get("a", Duration.ofMinutes(30)).map(KvEntry::text)).contains("new");
  }

  @Test
  void aTransactionAppliesAllOrNothing(ConsulClient client) {
    Kv kv = client.kv();
    assertThat(
            kv.transaction(KvOperation.put("a", "1").withFlags(-1), KvOperation.list("a"))
                .entries())
        .extracting(KvEntry::flags)
        .containsExactly(-1L, -1L);
    TxnResult failed =
        kv.transaction(KvOperation.deletePrefix("a"), KvOperation.checkIndex("b", 5));
    assertThat(failed.succeeded()).isFalse();
    assertThat(failed.failures()).extracting(TxnResult.Failure::operation).containsExactly(1);
    assertThat(kv.compareAndSet("a", 0, "2")).isFalse();
    assertThat(kv.compareAndSet("a", kv.get("a").orElseThrow().modifyIndex(), "2")).isTrue();
  }

  @Test
  void comparesAndSetsBytes(ConsulClient client) {
    Kv kv = client.kv();
    assertThat(kv.compareAndSet("a", 0, new byte[] {0, -1})).isTrue();
    assertThat(kv.compareAndSet("a", 0, new byte[] {1})).isFalse();
    KvEntry entry = kv.get("a").orElseThrow();
    assertThat(entry.bytes()).containsExactly(0, -1);
    assertThat(kv.compareAndSet("a", entry.modifyIndex(), new byte[] {-2})).isTrue();
    assertThat(kv.get("a").orElseThrow().bytes()).containsExactly(-2);
  }

  @Test
  void pagesNeitherRepeatNorSkipAKey(ConsulClient client) {
    Kv kv = client.kv();
    List.of("p/a", "p/b&ü", "p/c", "p/d", "q").forEach(key -> kv.put(key, key));

    KvPage first = kv.list("p/", 2, "");
    kv.delete("p/a");
    KvPage second = kv.list("p/", 2, first.nextCursor().orElseThrow());

    assertThat(first.entries()).map(KvEntry::text).containsExactly("p/a", "p/b&ü");
    assertThat(second.entries()).map(KvEntry::text).containsExactly("p/c", "p/d");
    assertThat(second.nextCursor()).isEmpty();
    assertThat(kv.list("missing/", 2, "")).isEqualTo(new KvPage(List.of(), Optional.empty()));
  }

  @Test
  void refusesAnInvalidLimitOrCursor(ConsulClient client) {
    assertThatThrownBy(() -> client.kv().list("p/", 0, ""))
        .hasMessage("limit must be positive, not 0");
    assertThatThrownBy(() -> client.kv().list("p/", 1, "?"))
        .isInstanceOf(ConsulException.class)
        .hasMessageContaining("cursor");
  }

  @Test
  void aDeniedTransactionThrows(TestCluster consul) {
    KvOperation put = KvOperation.put("a", "1");
    try (ConsulClient anonymous = ConsulClient.of(consul.address())) {
      Kv kv = anonymous.kv();
      List<Runnable> calls =
          List.of(
              () -> kv.transaction(put),
              () -> kv.transaction(KvOperation.checkIndex("a", 1)),
              () -> kv.transaction(List.of(), List.of(), List.of(put)),
              () -> kv.put("a", "1", KvBinding.NONE));
      assertThat(calls)
          .allSatisfy(call ->
              assertThatExceptionOfType(ConsulException.class)
                  .isThrownBy(call::run)
                  .withMessageContaining("Permission denied")
                  .returns(ConsulException.Kind.DENIED, ConsulException::kind)
                  .returns("forbidden", ConsulException::errorKind)
                  .returns(false, ConsulException::mayHaveApplied));
    }
    assertThat(consul.client().kv().keys("")).isEmpty();
  }

  @Test
  void aConflictIsNoDenialWhateverItsKey(ConsulClient client) {
    assertThat(client.kv().transaction(KvOperation.get("Permission denied")).succeeded()).isFalse();
  }

  @Test
  void conditionsSelectABranch(ConsulClient client) {
    Function<String, TxnResult> createOrRead =
        value ->
            client
                .kv()
                .transaction(
                    List.of(KvOperation.checkAbsent("a")),
                    List.of(KvOperation.put("a", value)),
                    List.of(KvOperation.get("a")));
    assertThat(createOrRead.apply("1").succeeded()).isTrue();
    TxnResult second = createOrRead.apply("2");
    assertThat(second.succeeded()).isFalse();
    assertThat(second.entries()).extracting(KvEntry::text).containsExactly("1");
  }

  @RepeatedTest(2)
  void keysExpireUnlessTheyAreRenewed(TestCluster consul) {
    Kv kv = consul.client().kv();
    kv.put("a", "1", Duration.ofHours(3));
    kv.transaction(KvOperation.put("b", "1").withTtl(Duration.ofHours(3)));
    consul.servers().advance(Duration.ofHours(2));
    assertThat(kv.renew("a")).isTrue();
    consul.servers().advance(Duration.ofHours(1));
    assertThat(kv.keys("")).containsExactly("a");
    assertThat(kv.renew("b")).isFalse();
  }

  @Test
  void aStreamReportsTheStateAndThenEveryWrite(ConsulClient client) throws InterruptedException {
    Kv kv = client.kv();
    kv.put("app/0", "x".repeat(200_000));
    BlockingQueue<KvChanges> seen = new LinkedBlockingQueue<>();
    kv.stream("app/", seen::add);
    assertThat(seen.remove().written()).isEqualTo(kv.list("app/"));
    for (int i = 0; i < 10; i++) {
      kv.transaction(KvOperation.delete("app/" + i), KvOperation.put("app/" + (i + 1), ""));
    }
    for (int i = 0; i < 10; i++) {
      KvChanges changes = seen.take();
      assertThat(changes.deleted()).containsExactly("app/" + i);
      assertThat(changes.written()).extracting(KvEntry::key).containsExactly("app/" + (i + 1));
    }
  }

  @Test
  void aWatchReportsCreationAndDeletion(ConsulClient client) throws InterruptedException {
    BlockingQueue<List<KvEntry>> seen = new LinkedBlockingQueue<>();
    client.kv().watchPrefix("app/", seen::add);
    assertThat(seen.remove()).isEmpty();
    client.kv().put("app/a", "1");
    assertThat(seen.take()).hasSize(1);
    client.kv().delete("app/a");
    assertThat(seen.take()).isEmpty();
  }

  @Test
  void aWrongTokenOrDatacenterFailsAtOnce(TestCluster consul) {
    try (ConsulClient stranger = ConsulClient.builder(consul.address()).token("wrong").build();
        ConsulClient remote =
            ConsulClient.builder(consul.address()).token("root").datacenter("dc9").build()) {
      assertThatThrownBy(() -> stranger.kv().watch("a", _ -> {}))
          .hasMessageContaining("403: ACL not found");
      assertThatThrownBy(() -> stranger.kv().stream("a", _ -> {}))
          .hasMessageContaining("403: ACL not found");
      assertThatThrownBy(() -> remote.kv().get("a")).hasMessageContaining("No path to datacenter");
    }
  }

  @Test
  void storesTheMessageOfEveryWrite(ConsulClient client) {
    Kv kv = client.kv().withMessage("a&b ü?").withConsistency(Consistency.STALE);
    kv.put("noted/a", "1");
    kv.put("noted/b", "1", Duration.ofHours(1));
    assertThat(kv.compareAndSet("noted/c", 0, "1")).isTrue();
    assertThat(kv.transaction(KvOperation.put("noted/a", "2")).succeeded()).isTrue();
    kv.update("noted/a", _ -> "3");
    kv.delete("noted/a");
    kv.deletePrefix("noted/");

    assertThat(client.kv().history().changes("noted/", 10))
        .hasSize(8)
        .allMatch(change -> change.message().equals("a&b ü?"));
  }
}
