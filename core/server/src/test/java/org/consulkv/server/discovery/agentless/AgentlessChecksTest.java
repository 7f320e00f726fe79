package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.discovery.agentless.AgentlessServer.TTL;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateImage;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentlessChecksTest {
  private static final Duration SLACK = Duration.ofMillis(250);

  private final AgentlessServer web = new AgentlessServer();
  private final TestServer node = web.node;

  private void assertExpiresAfter(Duration time) {
    node.time.advance(time.minusNanos(1));
    assertThat(web.status("a")).contains(PASSING);
    node.time.advance(SLACK);
    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void logsNoSteadyHeartbeatAndOneExpiry() {
    web.start("a", ZERO);
    long index = web.state().index();
    for (int i = 0; i < 20; i++) {
      node.time.advance(ofSeconds(9));
      web.send("a", Beat.of(PASSING, ""));
    }
    assertThat(web.state().index()).isEqualTo(index);
    assertExpiresAfter(TTL);
    node.time.advance(ofMinutes(2));
    assertThat(web.state().index()).isEqualTo(index + 1);
    web.send("a", Beat.of(PASSING, ""));
    assertExpiresAfter(TTL);
  }

  @Test
  void anExpiryKeepsTheLastOutputOrTheLossOfPresence() {
    web.start("a", ZERO);
    web.start("b", ZERO);
    web.send("a", Beat.of(PASSING, "at work"));
    web.send("b", Beat.loss("", ZERO));
    node.time.advance(ofMinutes(3));
    assertThat(web.state().all(CatalogTables.CHECK_STATUS, CRITICAL, WatchSet.NONE).toList())
        .map(check -> check.output())
        .containsExactly(
            "TTL expired (last output before timeout follows): at work",
            "TTL expired (Presence lost: the client closed its connection)");
  }

  @Test
  void aNewLeaderGrantsAFullTtlToMoreChecksThanOneRoundReads() {
    for (int i = 0; i < 450; i++) {
      web.start("0" + i, ZERO);
    }
    web.start("a", ZERO);
    node.time.advance(ofSeconds(9));
    node.log.lead(false);
    node.time.advance(ofMinutes(1));
    node.log.lead(true);
    assertExpiresAfter(TTL);
    assertThat(web.state().all(CatalogTables.CHECK_STATUS, CRITICAL, WatchSet.NONE).count())
        .isEqualTo(451);
  }

  @Test
  void aResultThatPassedTheTimersDoesNotLeaveADeadInstancePassing() {
    web.start("a", ZERO);
    node.time.advance(ofMinutes(5));
    web.report("a", PASSING); // as a heartbeat that was accepted just before this leadership
    node.time.advance(ofMinutes(1).plus(SLACK));
    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void ignoresTheLossOfARequestThatALaterOneHasReplaced() {
    web.start("a", ZERO);
    web.send("a", Beat.of(PASSING, "").opening("first"));
    web.send("a", Beat.of(PASSING, "").opening("second"));
    web.send("a", Beat.of(PASSING, ""));
    web.send("a", Beat.loss("first", ZERO));
    assertThat(web.status("a")).contains(PASSING);
    web.send("a", Beat.loss("second", ZERO));
    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void countsTheLossOfAnEarlierRequestOnceTheLatestHasEnded() {
    web.start("a", ZERO);
    web.send("a", Beat.of(PASSING, "").opening("living"));
    web.send("a", Beat.of(PASSING, "").opening("late"));
    web.send("a", Beat.loss("late", ZERO));
    web.send("a", Beat.of(PASSING, ""));

    web.send("a", Beat.loss("living", ZERO));

    assertThat(web.status("a")).contains(CRITICAL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesAnOpeningThatAnotherOneHasOvertaken(boolean elects) {
    web.start("a", ZERO);
    Beat late = opening("late");
    web.send("a", opening("living"));
    if (elects) {
      node.log.lead(false);
      node.log.lead(true);
    }

    assertThatThrownBy(() -> web.send("a", late)).hasMessageContaining("opened meanwhile");

    web.send("a", opening("newest"));
    web.send("a", Beat.loss("living", ZERO));
    assertThat(web.status("a")).contains(PASSING);
  }

  @Test
  void ordersDelayedHeartbeatsByTheirArrivalAtAnAgent() {
    web.start("a", ZERO);
    node.time.advance(ofSeconds(5));
    web.send("a", Beat.of(PASSING, "").withAge(ofSeconds(4)));
    web.send("a", Beat.of(CRITICAL, "").withAge(ofSeconds(2)));
    web.send("a", Beat.of(PASSING, "").withAge(ofSeconds(3)));

    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void anAbandonedHeartbeatThatHasWaitedForATtlRevivesNothing() {
    web.start("a", ZERO);
    node.time.advance(ofMinutes(1));

    web.send("a", Beat.of(PASSING, "").asAbandoned().withAge(TTL));

    assertThat(web.status("a")).contains(CRITICAL);
  }

  /// So its agent needs no attempt without a condition, which could arrive after newer openings.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpeningSucceedsAfterItsConflictWithOneThatWasNotYetApplied(boolean isApplied) {
    web.start("a", ZERO);
    var commit = new CompletableFuture<Void>();
    node.log.holdNext(commit);
    var _ = node.run(new AgentlessOperations.Heartbeat("a", "", opening("first"), 0, ""));
    var conflict = node.run(new AgentlessOperations.Heartbeat("a", "", opening("second"), 0, ""));
    assertThat(conflict).isNotDone();

    if (isApplied) {
      commit.complete(null);
    } else {
      commit.completeExceptionally(new IllegalStateException("lost"));
    }

    assertThatThrownBy(conflict::join).hasMessageContaining("opened meanwhile");
    web.send("a", opening("second"));
    web.send("a", Beat.loss("first", ZERO));
    assertThat(web.status("a")).contains(PASSING);
  }

  private Beat opening(String request) {
    var read = new AgentlessOperations.TtlRegistration("a");
    long index =
        node.server.gateway().read(Envelope.ofSystem(), read, QueryOptions.DEFAULT).join().index();
    return Beat.of(PASSING, "").opening(request).unlessOpenedAfter(index);
  }

  @Test
  void countsAnAbandonedHeartbeatUnlessThePresenceWasLost() {
    web.start("a", ZERO);
    web.send("a", Beat.of(CRITICAL, "broken"));
    Beat abandoned = Beat.of(PASSING, "").asAbandoned();
    web.send("a", abandoned);
    assertThat(web.status("a")).contains(PASSING);

    web.send("a", Beat.loss("", ZERO));

    assertThatThrownBy(() -> web.send("a", abandoned)).hasMessageContaining("was lost");
    assertThat(web.status("a")).contains(CRITICAL);
  }

  /// A server without memory refuses a command in the same way.
  @Test
  void aFailureThatCannotBeStoredDoesNotKeepTheCheckPassing() {
    web.start("a", ZERO);
    node.server.writes().pauseWhile(() -> true, "paused");
    node.time.advance(ofSeconds(6));
    assertThatThrownBy(() -> web.send("a", Beat.of(CRITICAL, "broken")))
        .hasMessageContaining("paused");
    assertExpiresAfter(TTL.minusSeconds(6));
  }

  @Test
  void aNewLeaderKnowsWhichRequestIsTheLatest() {
    web.start("a", ZERO);
    web.send("a", Beat.of(PASSING, "").opening("first"));
    web.send("a", Beat.of(PASSING, "").opening("second"));
    web.send("a", Beat.of(PASSING, "a new output"));
    node.log.lead(false);
    node.log.lead(true);
    web.send("a", Beat.loss("first", ZERO));
    assertThat(web.status("a")).contains(PASSING);
    web.send("a", Beat.loss("second", ZERO));
    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void aNewLeaderRemembersWhatItAcceptedBeforeItsTasksStarted() {
    web.start("a", ZERO);
    node.log.lead(false);
    node.log.leadAfter(() -> web.send("a", Beat.of(PASSING, "")));
    node.time.advance(ofSeconds(1));

    web.send("a", Beat.loss("", ofSeconds(2)));

    assertThat(web.status("a")).contains(PASSING);
  }

  @Test
  void aNewLeaderForgetsWhatItAcceptedInAnEarlierTerm() {
    web.start("a", ZERO);
    node.log.lead(false);
    node.log.leadAfter(() -> {
      web.send("a", Beat.of(PASSING, ""));
      node.time.advance(ofSeconds(9));
      node.log.lead(true);
    });
    assertExpiresAfter(TTL);
  }

  @Test
  void refusesTheLossOfAnEarlierRegistration() {
    web.start("a", ZERO);
    var loss =
        new AgentlessOperations.Heartbeat("a", web.registration("a"), Beat.loss("r", ZERO), 0, "");
    web.register(AgentlessServer.ttl("a", ZERO), "10.0.0.1");
    assertThatThrownBy(node.run(loss)::join).hasMessageContaining("replaced");
    assertExpiresAfter(TTL);
  }

  @Test
  void anInstanceAtAnotherAddressDoesNotInheritTheStatus() {
    var process = new Registrant(1, false);
    web.register(AgentlessServer.ttl("a", ZERO), "10.0.0.1", process);
    web.send("a", Beat.of(PASSING, ""));

    web.register(AgentlessServer.ttl("a", ZERO), "10.0.0.2", process);

    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void aRestoredCheckExpiresThoughItsRowIsOld() throws IOException {
    web.start("a", ZERO);
    var image = new ByteArrayOutputStream();
    StateImage.write(web.state(), 0, image);
    node.time.advance(ofMinutes(1));
    for (RestoreCommand step :
        List.of(
            new RestoreCommand.Begin(1),
            new RestoreCommand.Chunk(1, 0, Bytes.owning(image.toByteArray())),
            new RestoreCommand.Commit(1, 1, null))) {
      node.server.writes().propose(step).join();
    }
    assertExpiresAfter(TTL);
  }

  @Test
  void anEqualProbeKeepsItsRegistrationAndItsResult() {
    web.register(AgentlessServer.probe("a"), "10.0.0.1");
    String id = web.registration("a");
    web.report("a", PASSING);
    web.register(AgentlessServer.probe("a"), "10.0.0.1");
    assertThat(web.registration("a")).isEqualTo(id);
    assertThat(web.status("a")).contains(PASSING);
  }

  @Test
  void refusesAProbeBeyondTheBudgetUntilAnotherOneIsRemoved() {
    assertThat(registerWithRoomForOne("a")).isEqualTo(AgentlessOutcome.DONE);
    assertThat(registerWithRoomForOne("b")).isInstanceOf(AgentlessOutcome.TooManyProbes.class);
    assertThat(web.status("b")).isEmpty();
    node.run(new AgentlessOperations.Deregister("a", "", 0, Duration.ZERO, "")).join();
    assertThat(registerWithRoomForOne("b")).isEqualTo(AgentlessOutcome.DONE);
  }

  private Outcome registerWithRoomForOne(String id) {
    var register =
        new AgentlessCommand.Register(
            "dc1",
            Optional.of(AgentlessServer.instance(id, "10.0.0.1")),
            List.of(AgentlessServer.probe(id)),
            false,
            OwnCheck.PROBE_BYTES,
            Registrant.UNKNOWN);
    return node.server.writes().propose(register).join();
  }

  @Test
  void theLeaderListsTheProbesOfInstancesAndKeysInPages() {
    List<String> expected = new ArrayList<>();
    Bytes large = Bytes.utf8("x".repeat(300_000));
    var own = new OwnCheck(OwnCheck.SERVERS, "tcp", "", large, ZERO, CRITICAL);
    for (String id : List.of("a", "b", "c")) {
      var check = new AgentlessCheck.Definition(id, id, "", id, "", "", own, ZERO, 0);
      node.server
          .writes()
          .propose(
              new AgentlessCommand.Register(
                  "dc1",
                  Optional.of(AgentlessServer.instance(id, "10.0.0.1")),
                  List.of(check),
                  false,
                  Long.MAX_VALUE,
                  Registrant.UNKNOWN))
          .join();
      node.server
          .writes()
          .propose(
              new ExtendedKvCommand.Write(
                  new KvCommand.Set(Key.of(id), Bytes.EMPTY, 0),
                  ZERO,
                  new Binding(List.of(), own, ZERO)))
          .join();
      expected.add(web.registration(id));
      expected.add(
          web.state().first(BindingTables.ID, Key.of(id), WatchSet.NONE).orElseThrow().ownId());
    }
    List<ServerProbes.Term> terms = new ArrayList<>();
    node.server
        .serverProbes()
        .runWith(term -> {
          terms.add(term);
          return () -> {};
        });
    List<String> listed = new ArrayList<>();
    String from = "";
    do {
      AssignmentPage page = terms.getFirst().awaitAssigned(0, from).join();
      page.checks().forEach(check -> listed.add(check.id()));
      from = page.next();
    } while (!from.isEmpty());
    assertThat(listed).containsExactlyInAnyOrderElementsOf(expected);
  }
}
