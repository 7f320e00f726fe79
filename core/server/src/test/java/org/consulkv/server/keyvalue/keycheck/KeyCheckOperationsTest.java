package org.consulkv.server.keyvalue.keycheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.junit.jupiter.api.Test;

class KeyCheckOperationsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final BoundKeys keys = new BoundKeys();

  private CompletableFuture<AssignmentPage> await(long digest, String from) {
    var read = new KeyCheckOperations.Assigned(BoundKeys.NODE, digest, from);
    return keys.node
        .server
        .gateway()
        .read(Envelope.ofSystem(), read, QueryOptions.STALE.blocking(keys.index(), MINUTE))
        .thenApply(Indexed::value);
  }

  @Test
  void anAgentLearnsOnlyTheNamesOfKeysThatItMayRead() {
    keys.put("open", BoundKeys.tcp("{}"));
    keys.put("secret", BoundKeys.tcp("{}"));
    List<Rule> rules =
        List.of(
            Rule.exact(Resource.NODE, BoundKeys.NODE, Access.WRITE),
            Rule.exact(Resource.KEY, "open", Access.READ));
    Caller agent =
        Caller.of(
            () -> ResolvedToken.of(Authorizer.of(rules, false)), AuditTrail.NONE, CallerId.SYSTEM);
    var read = new KeyCheckOperations.Assigned(BoundKeys.NODE, 0, "");

    assertThat(
            keys.node
                .server
                .gateway()
                .read(Envelope.of(agent, Runnable::run), read, QueryOptions.STALE)
                .join()
                .value()
                .checks())
        .extracting(Assignment::key)
        .containsExactlyInAnyOrder("open", "");
  }

  @Test
  void anAgentIsWokenOnlyByChangesOfTheChecksThatItRuns() {
    CompletableFuture<AssignmentPage> first = await(0, "");
    keys.put("elsewhere", new OwnCheck("n2", "tcp", "", Bytes.EMPTY, Duration.ZERO, CRITICAL));
    keys.put("ttl", BoundKeys.ttl(MINUTE, Duration.ZERO));
    assertThat(first).isNotDone();

    keys.put("a", BoundKeys.tcp("{}"));
    var check = new Assignment(keys.bound("a").ownId(), "tcp", Bytes.utf8("{}"), "a");
    assertThat(first).isCompletedWithValue(new AssignmentPage(true, List.of(check), "", 1));

    CompletableFuture<AssignmentPage> second = await(check.digest(), "");
    keys.report("a", PASSING, "ok");
    keys.node.put("a", "another value");
    assertThat(second).isNotDone();

    keys.node.delete("a");
    assertThat(second).isCompletedWithValue(new AssignmentPage(true, List.of(), "", 1));
  }

  @Test
  void listsManyChecksInPages() {
    for (int i = 0; i < 100; i++) {
      keys.put("k" + i, BoundKeys.tcp("x".repeat(8_000)));
    }

    AssignmentPage first = await(0, "").join();
    AssignmentPage second = await(0, first.next()).join();

    List<Assignment> all =
        Stream.concat(first.checks().stream(), second.checks().stream()).toList();
    assertThat(second.checks()).isNotEmpty();
    assertThat(second.next()).isEmpty();
    assertThat(all).hasSize(100).doesNotHaveDuplicates();
    assertThat(await(all.stream().mapToLong(Assignment::digest).sum(), "")).isNotDone();
  }

  @Test
  void logsNoResultThatIsRepeatedOrNotTheAgentsToGive() {
    keys.put("a", BoundKeys.tcp("{}"));
    keys.put("ttl", BoundKeys.ttl(MINUTE, Duration.ZERO));
    keys.report("a", PASSING, "ok");
    long index = keys.index();

    keys.report("a", PASSING, "ok");
    keys.report("ttl", PASSING, "forged");
    var foreign = new CheckResult(keys.bound("a").ownId(), CRITICAL, "forged");
    keys.node.run(new KeyCheckOperations.Report("n2", List.of(foreign))).join();

    assertThat(keys.index()).isEqualTo(index);
    assertThat(keys.health("a").status()).isEqualTo(PASSING);
  }

  @Test
  void aFailureInTheGracePeriodAfterARestartGivesTheInitialStatus() {
    keys.put("a", BoundKeys.tcp("{}"));
    keys.report("a", PASSING, "ok");

    keys.report("a", "", GraceOutput.of("refused"));
    long index = keys.index();
    keys.report("a", "", GraceOutput.of("refused"));

    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
    assertThat(keys.index()).isEqualTo(index);
  }

  @Test
  void aHeartbeatNeedsATtlCheckAndAKnownStatus() {
    keys.put("probed", BoundKeys.tcp("{}"));
    keys.put("ttl", BoundKeys.ttl(MINUTE, Duration.ZERO));

    assertThatThrownBy(() -> keys.heartbeat("probed", PASSING))
        .hasMessageContaining("no TTL check");
    assertThatThrownBy(() -> keys.heartbeat("absent", PASSING))
        .hasMessageContaining("no TTL check");
    assertThatThrownBy(() -> keys.heartbeat("ttl", "fine")).hasMessageContaining("Invalid status");
  }

  @Test
  void aRestoreEndsTheWaitOfAnAgentWhoseChecksStayTheSame() throws IOException {
    keys.put("a", BoundKeys.tcp("{}"));
    AssignmentPage before = await(0, "").join();
    CompletableFuture<AssignmentPage> after = await(before.checks().getFirst().digest(), "");

    keys.saveAndRestore();

    assertThat(after)
        .isCompletedWithValueMatching(page -> page.restoreIndex() > before.restoreIndex());
  }
}
