package org.consulkv.client;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.client.KvOperation.put;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

@WithCluster(servers = 3)
@ProcessTier
class KvPrefixesTest {
  @Test
  void neverReportsPartOfATransaction(TestCluster consul) throws InterruptedException {
    assertWholeTransactions(consul.client().kv());
  }

  @Test
  void loadsWithoutALeaderAndCatchesUp(TestCluster consul) throws InterruptedException {
    int leader = consul.servers().leader();
    int cutOff = (leader + 1) % 3;
    Kv local = consul.client(cutOff).kv();
    consul.client(leader).kv().transaction(put("a/x", "1"), put("b/x", "1"));
    Await.until(() -> local.withConsistency(Consistency.STALE).get("b/x").isPresent());
    consul.isolate(cutOff);
    consul.client(leader).kv().transaction(put("a/x", "2"), put("b/x", "2"));

    KvPrefixes prefixes = local.prefixes(List.of("b/", "a/"));
    assertThat(prefixes.load()).map(KvEntry::text).containsExactly("1", "1");

    BlockingQueue<List<KvEntry>> states = new LinkedBlockingQueue<>();
    try (var _ = prefixes.watch(states::add)) {
      consul.servers().heal();
      assertThat(states.poll(60, SECONDS)).map(KvEntry::text).containsExactly("2", "2");
    }
  }

  /// Writes as fast as it can. Two of the prefixes overlap, and one has no keys.
  static void assertWholeTransactions(Kv kv) throws InterruptedException {
    BlockingQueue<List<KvEntry>> states = new LinkedBlockingQueue<>();
    try (var _ = kv.prefixes(List.of("one/", "one/x", "two,dev/", "none/")).watch(states::add)) {
      assertThat(states.poll(60, SECONDS)).isEmpty();
      for (int round = 1; round <= 50; round++) {
        kv.transaction(put("one/x", "" + round), put("two,dev/x", "" + round), put("other", "x"));
      }
      String last = "";
      while (!last.equals("50")) {
        List<KvEntry> state = requireNonNull(states.poll(60, SECONDS), "no state after " + last);
        last = state.get(0).text();
        assertThat(state).map(KvEntry::text).containsExactly(last, last);
      }
    }
  }
}
