package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Deregister;
import org.consulkv.server.discovery.agentless.RecentRegistrations.Subject;
import org.consulkv.state.Outcome;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.catalog.Registrant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentRegistrationsTest {
  private static final Subject A = Subject.instance("a");

  private final AgentlessServer web = new AgentlessServer();
  private final RecentRegistrations recent = new RecentRegistrations(web.node.time);

  /// The second registration changes nothing in the state.
  @ParameterizedTest
  @CsvSource({"A, '', 0, true", "A, '', 3, false", "'', A, 0, true", "'', A, 3, false"})
  void aLateDeregistrationUndoesOnlyRegistrationsThatWereSentBeforeIt(
      String serviceId, String checkId, int registrationAgeSeconds, boolean stays) {
    register(ZERO);
    web.node.time.advance(ofSeconds(5));
    register(ofSeconds(registrationAgeSeconds));

    web.node.run(new Deregister(serviceId, checkId, 0, ofSeconds(2), "")).join();

    assertThat(web.status("a").isPresent()).isEqualTo(stays);
  }

  @Test
  void waitsForTheOutcomeOfAProposedRegistration() {
    var proposal = new CompletableFuture<Outcome>();
    recent.add(A, ZERO, proposal);

    CompletableFuture<Boolean> hasNewer = recent.hasNewer(A, ofSeconds(1));
    proposal.complete(AgentlessOutcome.DONE);

    assertThat(hasNewer).isCompletedWithValue(true);
  }

  @Test
  void countsOnlyTheNewestSuccessfulRegistration() {
    recent.add(A, ofSeconds(2), CompletableFuture.completedFuture(AgentlessOutcome.DONE));
    recent.add(A, ofSeconds(9), CompletableFuture.completedFuture(AgentlessOutcome.DONE));
    recent.add(A, ZERO, CompletableFuture.completedFuture(new AgentlessOutcome.Replaced("a")));
    recent.add(A, ZERO, CompletableFuture.failedFuture(new IllegalStateException("not leader")));

    assertThat(recent.hasNewer(A, ofSeconds(1))).isCompletedWithValue(false);
    assertThat(recent.hasNewer(A, ofSeconds(3))).isCompletedWithValue(true);
  }

  private void register(Duration age) {
    web.node
        .run(
            new AgentlessRegistration(
                Optional.of(AgentlessServer.instance("a", "10.0.0.1")),
                List.of(AgentlessServer.ttl("a", ZERO)),
                false,
                Registrant.UNKNOWN,
                age))
        .join();
  }
}
