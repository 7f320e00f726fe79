package org.consulkv.server.discovery.unwritten;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.peer.FailureGossip;
import org.consulkv.server.engine.peer.FailureGossip.Announcement;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class UnwrittenFailuresTest {
  private static final String ID = "11111111-2222-3333-4444-555555555555";

  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final TestServer leader = new TestServer(pool);
  private final NavigableSet<Long> failures = new TreeSet<>();
  private final List<Announcement> members = new ArrayList<>();
  private final UnwrittenFailures duty;

  /// Runs while an answer is on its way, and may change or lose it.
  private UnaryOperator<Optional<Bytes>> inTransit = answer -> answer;

  private int queries;

  UnwrittenFailuresTest() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    members.add(new Announcement("web1", ID, "1"));
    var gossip =
        new FailureGossip() {
          @Override
          public List<Announcement> announcements() {
            return members;
          }

          @Override
          public CompletableFuture<Optional<Bytes>> ask(
              String member, Bytes query, Duration timeout) {
            queries++;
            return CompletableFuture.completedFuture(
                inTransit.apply(Optional.of(FailureIds.answer(query, failures))));
          }
        };
    duty =
        new UnwrittenFailures(
            gossip,
            leader.server.writes(),
            leader.store::snapshot,
            leader.time,
            leader.time,
            Runnable::run);
    duty.start();
  }

  private Check write(String id, String output) {
    Check check = Check.of("web1", id, id, PASSING).withResult(PASSING, output);
    Node node =
        leader.store.snapshot().first(CatalogTables.NODE_NAME, "web1", WatchSet.NONE).orElseThrow();
    var command = new CatalogCommand.Register(node, true, Optional.empty(), List.of(check));
    leader.server.writes().propose(command).join();
    return check;
  }

  private void fail(String id) {
    failures.add(FailureIds.failed(write(id, "fine")));
  }

  private List<Check> criticalAfter(Duration time) {
    leader.time.advance(time);
    return CatalogQueries.nodeChecks(leader.store.snapshot(), WatchSet.NONE, "web1")
        .value()
        .stream()
        .filter(check -> check.status().equals(CRITICAL))
        .toList();
  }

  @Test
  void failsOnlyTheNamedCheckOnceItHasLedForThirtySeconds() {
    write("other", "fine");
    fail("disk");
    failures.add(FailureIds.failed(Check.of("web1", Check.SERF_HEALTH, "", CRITICAL)));
    failures.add(FailureIds.deregistered(""));

    assertThat(criticalAfter(ofSeconds(29))).isEmpty();
    assertThat(criticalAfter(ofSeconds(2))).extracting(Check::id).containsExactly("disk");
    leader.time.advance(ofMinutes(10));
    assertThat(queries).isOne();
  }

  private void registerWithoutCheck(String id, int port) {
    Node node =
        leader.store.snapshot().first(CatalogTables.NODE_NAME, "web1", WatchSet.NONE).orElseThrow();
    var service = Optional.of(Service.of("web1", id, id, port));
    leader
        .server
        .writes()
        .propose(new CatalogCommand.Register(node, true, service, List.of()))
        .join();
  }

  private List<Service> servicesAfter(Duration time) {
    leader.time.advance(time);
    return CatalogQueries.node(leader.store.snapshot(), WatchSet.NONE, "web1")
        .value()
        .orElseThrow()
        .services();
  }

  @Test
  void removesADeregisteredServiceThatHasNoCheck() {
    List.of("gone", "kept").forEach(id -> registerWithoutCheck(id, 80));
    failures.add(FailureIds.deregistered("gone"));

    assertThat(servicesAfter(ofSeconds(29))).hasSize(2);
    assertThat(servicesAfter(ofMinutes(10))).extracting(Service::id).containsExactly("kept");
    assertThat(queries).isOne();
  }

  @Test
  void keepsAServiceThatTheAgentHasRegisteredSinceTheQuery() {
    registerWithoutCheck("web", 80);
    failures.add(FailureIds.deregistered("web"));
    inTransit =
        answer -> {
          failures.clear();
          registerWithoutCheck("web", 81);
          return answer;
        };
    assertThat(servicesAfter(ofMinutes(1))).extracting(Service::port).containsExactly(81);
  }

  @Test
  void readsAnyNumberOfLongIdsInSmallAnswers() {
    IntStream.range(0, 256).forEach(i -> fail(i + "x".repeat(200)));
    inTransit =
        answer -> {
          assertThat(answer.orElseThrow().length()).isLessThanOrEqualTo(512);
          return answer;
        };
    assertThat(criticalAfter(ofSeconds(31))).hasSize(256);
  }

  @Test
  void keepsAResultThatTheAgentHasWrittenSinceTheQuery() {
    fail("disk");
    inTransit =
        answer -> {
          failures.clear();
          write("disk", "recovered");
          return answer;
        };
    assertThat(criticalAfter(ofMinutes(1))).isEmpty();
  }

  @Test
  void ignoresAnAnswerToAnEarlierLeadership() {
    fail("disk");
    inTransit =
        answer -> {
          failures.clear();
          duty.stop();
          duty.start();
          return answer;
        };
    assertThat(criticalAfter(ofMinutes(2))).isEmpty();
  }

  @Test
  void asksAgainAfterALostAnswerAndAfterADelayedWrite() {
    fail("disk");
    inTransit = answer -> answer.filter(_ -> queries > 2);
    assertThat(criticalAfter(ofSeconds(35))).hasSize(1);

    write("disk", "from before the failure");
    assertThat(criticalAfter(ofSeconds(2))).hasSize(1);
  }

  @Test
  void aLostPresenceKeepsItsOutputUntilTheTtlExpires() {
    Check check = write("ttl", "fine");
    failures.add(FailureIds.of(check.withResult(CRITICAL, PresenceOutput.LOST)));
    assertThat(criticalAfter(ofSeconds(31)))
        .extracting(Check::output)
        .containsExactly(PresenceOutput.LOST);

    failures.clear();
    failures.add(FailureIds.of(check.withResult(CRITICAL, "TTL expired")));
    members.set(0, new Announcement("web1", ID, "2"));
    assertThat(criticalAfter(ofSeconds(2)))
        .extracting(Check::output)
        .containsExactly(NodeChecks.FAILED);
  }

  @Test
  void doesNotAskAMemberThatOnlyHasTheNameOfTheNode() {
    fail("disk");
    members.set(0, new Announcement("web1", "99999999-2222-3333-4444-555555555555", "1"));
    members.add(new Announcement(Node.AGENTLESS, "", "1"));
    members.add(new Announcement("", "", "1"));
    assertThat(criticalAfter(ofMinutes(1))).isEmpty();
    assertThat(queries).isZero();
  }

  @Test
  void ignoresAMalformedAnswer() {
    fail("disk");
    inTransit = answer -> answer.map(it -> it.concat(Bytes.utf8("x")));
    assertThat(criticalAfter(ofMinutes(1))).isEmpty();
  }
}
