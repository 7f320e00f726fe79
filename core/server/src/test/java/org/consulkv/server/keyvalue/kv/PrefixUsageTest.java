package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.kv.PrefixUsage.Report;
import org.consulkv.server.keyvalue.kv.PrefixUsage.Row;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.Test;

class PrefixUsageTest {
  private final TestServer node = new TestServer();

  @Test
  void listsTheFoldersAndKeysBelowAPrefixBySize() {
    List.of("a/", "a/b", "a/b/1", "a/b/c/2", "a/bc", "b/1").forEach(key -> node.put(key, "xy"));

    assertThat(usage(Caller.SYSTEM, "", 100))
        .isEqualTo(new Report(6, 36, false, List.of(row("a/", 5, 31), row("b/", 1, 5))));
    assertThat(usage(Caller.SYSTEM, "a/", 100).prefixes())
        .containsExactly(row("a/b/", 2, 16), row("a/bc", 1, 6), row("a/b", 1, 5), row("a/", 1, 4));
  }

  @Test
  void countsOnlyTheKeysThatTheCallerMayRead() {
    List.of("a/open", "a/secret/1", "b/1").forEach(key -> node.put(key, "xy"));
    List<Rule> rules =
        List.of(
            new Rule(Resource.OPERATOR, "", false, Access.READ),
            new Rule(Resource.KEY, "a/", true, Access.READ),
            new Rule(Resource.KEY, "a/secret/", true, Access.DENY));
    ResolvedToken token = ResolvedToken.of(Authorizer.of(rules, false));

    assertThat(usage(Caller.of(() -> token, AuditTrail.NONE, CallerId.SYSTEM), "", 100))
        .isEqualTo(new Report(1, 8, false, List.of(row("a/", 1, 8))));
  }

  @Test
  void skipsTheRestOfAHugeFolderToReachTheNext() {
    List.of("a/1", "a/2", "a/3", "a/4", "b/1").forEach(key -> node.put(key, ""));

    assertThat(usage(Caller.SYSTEM, "", 3))
        .isEqualTo(
            new Report(4, 12, true, List.of(new Row(Key.of("a/"), 3, 9, true), row("b/", 1, 3))));
  }

  @Test
  void boundsTheKeysThatItVisitsAndTheRowsThatItReturns() {
    for (int i = 0; i < 300; i++) {
      node.put("k" + i, "");
    }

    Report report = usage(Caller.SYSTEM, "", 100);

    assertThat(report.keys()).isEqualTo(200);
    assertThat(report.partial()).isTrue();
    assertThat(report.prefixes()).hasSize(PrefixUsage.MAX_ROWS);
  }

  private Report usage(Caller caller, String prefix, int exactKeys) {
    return node.server
        .gateway()
        .read(
            Envelope.of(caller, Runnable::run),
            new PrefixUsage(Key.of(prefix), exactKeys),
            QueryOptions.STALE)
        .join()
        .value();
  }

  private static Row row(String prefix, long keys, long bytes) {
    return new Row(Key.of(prefix), keys, bytes, false);
  }
}
