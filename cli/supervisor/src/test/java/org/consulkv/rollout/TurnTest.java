package org.consulkv.rollout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Instance.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnTest {
  private static final Revision OLD = new Revision("a", 1);
  private static final Revision CHANGE = new Revision("b", 2);
  private static final Duration BAKE = Duration.ofNanos(10);

  private final Turn second = new Turn(proven(2), CHANGE, BAKE);

  @Test
  void thePatienceStartsAgainAfterTheClusterWasLost() {
    List<Instance> list = list(State.MAINTENANCE, proven(1).loading(CHANGE, Waves.CANARY));
    long patience = Turn.PATIENCE.plus(BAKE).toNanos();
    assertThat(second.observe(list, 0)).isInstanceOf(Turn.Wait.class);

    second.loseSight();

    assertThat(second.observe(list, patience)).isInstanceOf(Turn.Wait.class);
    assertThat(afterClaim(second, list, 2 * patience)).isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void anInstanceThatFailedBeforeGatesNothingEvenIfItWasFirstSeenRestarting() {
    assertThat(second.observe(list(State.STARTING, proven(1)), 0)).isInstanceOf(Turn.Wait.class);

    assertThat(afterClaim(second, list(State.FAILING, proven(1).loading(CHANGE, Waves.NONE)), 1))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void theNextInstanceReplacesACanaryThatHasDisappeared() {
    var stop =
        new Publication.Stop(CHANGE.version(), CHANGE.index(), "web0 has disappeared", false);

    assertThat(afterClaim(second, list(State.PASSING, proven(1).stopping(stop)), 0))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void anAdoptedRefusalHoldsInAnotherClusterUntilARetry() {
    Publication peer =
        proven(1).inCluster("lost").adopting(List.of(new Revision(CHANGE.version(), 900)));
    List<Instance> list = list(State.FAILING, peer);
    Publication own = proven(2).inCluster("restored");

    assertThat(new Turn(own, CHANGE, BAKE).observe(list, 0)).isInstanceOf(Turn.Halt.class);
    assertThat(afterClaim(new Turn(own, CHANGE, CHANGE, BAKE), list, 0))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void aRepairArrivesAtOnceWhenAllAreDown() {
    List<Instance> list =
        List.of(instance(1, State.FAILING, proven(1)), instance(2, State.FAILING, harmed(2)));

    assertThat(afterClaim(new Turn(harmed(2), CHANGE, BAKE), list, 0))
        .isEqualTo(new Turn.Go(Waves.CANARY));
    assertThat(new Turn(proven(1), CHANGE, BAKE).observe(list, 0))
        .isEqualTo(new Turn.Go(Waves.NONE));
  }

  @ParameterizedTest
  @CsvSource({
    "serfHealth, '', Agent not live or unreachable",
    "service:web2, web2, TTL expired",
    "service:web2, web2, " + PresenceOutput.LOST
  })
  void anInstanceThatWasOnlyCutOffKeepsItsPlace(String check, String service, String output) {
    var turn = new Turn(proven(2), CHANGE, BAKE);
    Instance canary = instance(1, State.PASSING, proven(1).loading(CHANGE, Waves.CANARY));
    Instance cutOff = withCritical(check, service, proven(2), output);

    assertThat(turn.observe(List.of(canary, cutOff), 0)).isInstanceOf(Turn.Wait.class);
    assertThat(turn.observe(List.of(cutOff), 1)).isInstanceOf(Turn.Wait.class);
    assertThat(afterClaim(turn, List.of(instance(2, State.PASSING, proven(2))), 2))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @ParameterizedTest
  @CsvSource({
    "service:web2, web2, The program does not listen on port 80",
    "service:web2:2, web2, TTL expired",
    "disk, '', 99 % used"
  })
  void anInstanceThatFailsByItselfLoadsAtOnce(String check, String service, String output) {
    List<Instance> list = List.of(withCritical(check, service, proven(2), output));

    assertThat(new Turn(proven(2), CHANGE, BAKE).observe(list, 0))
        .isEqualTo(new Turn.Go(Waves.NONE));
  }

  @Test
  void aFailureThatBeganAfterTheChangeSkipsNoCanary() {
    Publication trying = proven(1).loading(CHANGE, Waves.CANARY);
    for (Instance first :
        List.of(
            instance(1, State.PASSING, proven(1)),
            instance(1, State.PASSING, trying),
            instance(1, State.FAILING, trying))) {
      assertThat(new Turn(proven(2), CHANGE, BAKE).observe(List.of(first, failingLate()), 0))
          .isInstanceOf(Turn.Wait.class);
    }
  }

  @Test
  void whenAllFailAfterTheChangeTheyTryItOneAtATime() {
    var turn = new Turn(proven(2), CHANGE, BAKE);
    Instance later = instance(3, State.FAILING, proven(3));
    Instance earlier = instance(1, State.FAILING, proven(1));

    assertThat(turn.observe(List.of(earlier, failingLate()), 0)).isInstanceOf(Turn.Wait.class);
    assertThat(turn.observe(List.of(failingLate(), later), 0)).isEqualTo(new Turn.Claim());
  }

  @Test
  void anInstanceThatFailsAfterTheChangeLoadsItWhenTheOthersHaveProvenIt() {
    Instance first =
        instance(1, State.PASSING, proven(1).loading(CHANGE, Waves.CANARY).proving(CHANGE));

    assertThat(new Turn(proven(2), CHANGE, BAKE).observe(List.of(first, failingLate()), 0))
        .isEqualTo(new Turn.Go(Waves.NONE));
  }

  @Test
  void losesItsTurnToALaterInstanceThatHasClaimedItUnlessThatIsAbsent() {
    Publication later = proven(3).claiming("1");
    Instance self = instance(2, State.PASSING, proven(2));
    var absent =
        new Instance("node", "web3", 3, State.FAILING, "", later, false, false, true, false, 0);
    assertThat(afterClaim(second, List.of(self, absent), 0)).isEqualTo(new Turn.Go(Waves.CANARY));

    List<Instance> list = List.of(withClaim(self, second), instance(3, State.FAILING, later));

    assertThat(second.observe(list, 1)).isInstanceOf(Turn.Wait.class);
    assertThat(second.claim()).isEmpty();
    assertThat(second.observe(List.of(list.getFirst()), 2)).isEqualTo(new Turn.Claim());
  }

  @Test
  void aRepairStartsWithOneOfTwoInstancesThatAreStuckInARestart() {
    var bad = new Revision("bad", 1);
    for (int wave : List.of(Waves.NONE, Waves.QUARTER)) {
      List<Instance> list =
          List.of(
              instance(1, State.PASSING, proven(1)),
              restarting(2, proven(2).loading(bad, wave)),
              restarting(3, proven(3).loading(bad, wave)));

      assertThat(afterClaim(second, list, 0)).isEqualTo(new Turn.Go(Waves.CANARY));
      assertThat(new Turn(proven(1), CHANGE, BAKE).observe(list, 0)).isInstanceOf(Turn.Wait.class);
      assertThat(new Turn(proven(3), CHANGE, BAKE).observe(list, 0)).isInstanceOf(Turn.Wait.class);
    }
  }

  @Test
  void aProcessWhoseProbeHasNoVerdictYetWaitsForItsTurn() {
    Instance canary = instance(1, State.STARTING, proven(1).loading(CHANGE, Waves.CANARY));
    for (String output : List.of("", GraceOutput.of("connection refused"))) {
      var turn = new Turn(proven(2), CHANGE, BAKE);
      List<Instance> list = List.of(canary, withCriticalProbe(proven(2), output));
      Instance newcomer = withCriticalProbe(proven(2).proving(Revision.NONE), output);

      assertThat(turn.observe(List.of(canary, newcomer), 0)).isInstanceOf(Turn.Wait.class);
      assertThat(turn.observe(list, 0)).isInstanceOf(Turn.Wait.class);
      assertThat(turn.observe(list, Turn.PATIENCE.plus(BAKE).toNanos()))
          .isEqualTo(new Turn.Go(Waves.NONE));
    }
    assertThat(second.observe(List.of(canary, withCriticalProbe(proven(2), "500")), 0))
        .isEqualTo(new Turn.Go(Waves.NONE));
  }

  @Test
  void aFailureAfterTheRecoveryHoldsNobodyUp() {
    assertThat(second.observe(list(State.FAILING, harmed(1)), 0)).isInstanceOf(Turn.Wait.class);
    assertThat(afterClaim(second, list(State.FAILING, harmed(1).recovering()), 0))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void aProofFromBeforeARetryOpensNoWave() {
    var retry = new Revision(CHANGE.version(), 5);
    Publication first = proven(1).loading(CHANGE, Waves.CANARY).proving(CHANGE);

    assertThat(afterClaim(new Turn(proven(2), retry, retry, BAKE), list(State.PASSING, first), 0))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void namesTheInstanceForWhichItWaits() {
    assertThat(second.observe(list(State.PASSING, proven(1)), 0).toString())
        .contains("web1 on node");
  }

  @Test
  void waitsWhileItCannotSeeItself() {
    assertThat(second.observe(List.of(), 0).toString()).contains("Wait", "node:read");
  }

  /// Returns the decision on a list in which the claim has arrived.
  private static Turn.Decision afterClaim(Turn turn, List<Instance> list, long nowNanos) {
    assertThat(turn.observe(list, nowNanos)).isEqualTo(new Turn.Claim());
    return turn.observe(list.stream().map(it -> withClaim(it, turn)).toList(), nowNanos);
  }

  private static Instance withClaim(Instance listed, Turn turn) {
    Publication published = requireNonNull(listed.publication());
    return !published.process().equals("p2")
        ? listed
        : new Instance(
            listed.node(),
            listed.id(),
            listed.createIndex(),
            listed.state(),
            "",
            published.claiming(turn.claim()),
            listed.isRestarting(),
            false,
            false,
            false,
            0);
  }

  private static List<Instance> list(State stateOfFirst, Publication first) {
    return List.of(instance(1, stateOfFirst, first), instance(2, State.PASSING, proven(2)));
  }

  private static Instance instance(int number, State state, Publication published) {
    return new Instance("node", "web" + number, number, state, "", published);
  }

  private static Instance restarting(int number, Publication published) {
    return new Instance(
        "node",
        "web" + number,
        number,
        State.STARTING,
        "",
        published,
        true,
        false,
        false,
        false,
        0);
  }

  private static Instance withCriticalProbe(Publication published, String output) {
    return withCritical("service:web2:2", "web2", published, output);
  }

  private static Instance failingLate() {
    return withCritical("service:web2:2", "web2", proven(2), "500", CHANGE.index() + 1);
  }

  private static Instance withCritical(
      String check, String service, Publication published, String output) {
    return withCritical(check, service, published, output, OLD.index());
  }

  private static Instance withCritical(
      String check, String service, Publication published, String output, long index) {
    JsonObject critical =
        new JsonObject()
            .put("ModifyIndex", index)
            .put("CheckID", check)
            .put("ServiceID", service)
            .put("Status", "critical")
            .put("Output", output);
    JsonObject configuration =
        new JsonObject()
            .put("CheckID", Registrant.carrierId("web2"))
            .put("Status", "passing")
            .put("Notes", published.toNotes());
    return Instance.of(
        new JsonObject()
            .put("Node", new JsonObject().put("Node", "node"))
            .put("Service", new JsonObject().put("ID", "web2").put("CreateIndex", 2L))
            .put("Checks", List.of(critical, configuration)));
  }

  private static Publication harmed(int process) {
    return proven(process)
        .refusing(new Publication.Refusal(new Revision("bad", 1), Waves.CANARY, "fails"));
  }

  private static Publication proven(int process) {
    return Publication.of("config/", "p" + process, true, OLD, Waves.NONE).proving(OLD);
  }
}
