package org.consulkv.server.keyvalue.keycheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ServerProbesTest {
  @Test
  void dropsTheResultsOfAnEarlierLeadershipAndKeepsTheStatus() {
    var keys = new BoundKeys();
    keys.put("k", BoundKeys.tcp("{}").withNode(OwnCheck.SERVERS));
    String id = keys.bound("k").ownId();
    List<ServerProbes.Term> terms = new ArrayList<>();
    var probes =
        new ServerProbes(
            List.of(KeyChecks.SOURCE),
            () -> 1 << 20,
            keys.node.server.writes(),
            keys.node.server.reads(),
            keys.node.store::snapshot,
            new VirtualTime(),
            Thread::startVirtualThread);
    probes.runWith(term -> {
      terms.add(term);
      return () -> {};
    });
    probes.start();
    assertThat(terms.getFirst().status(id)).isEmpty();
    terms.getFirst().report(List.of(new CheckResult(id, "passing", ""))).join();

    probes.stop();
    probes.start();
    terms.getFirst().report(List.of(new CheckResult(id, "critical", ""))).join();

    assertThat(terms.get(1).status(id)).contains("passing");
    assertThat(keys.health("k").isPassing()).isTrue();
  }
}
