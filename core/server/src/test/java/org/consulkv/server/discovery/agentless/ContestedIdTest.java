package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two hosts with one ID and one token, which only their source addresses tell apart.
class ContestedIdTest {
  private static final String FIRST = "10.0.0.1";
  private static final String SECOND = "10.0.0.2";
  private static final String OTHER_HOST = "another host has the service ID";

  private final AgentlessServer web = new AgentlessServer();

  private CompletableFuture<?> register(String address, String source) {
    return web.node.run(
        new AgentlessRegistration(
            Optional.of(AgentlessServer.instance("a", address)),
            List.of(AgentlessServer.ttl("a", ZERO)),
            false,
            Registrant.UNKNOWN,
            ZERO,
            source,
            ""));
  }

  private CompletableFuture<?> send(String status, String source) {
    return web.node.run(new AgentlessOperations.Heartbeat("a", "", Beat.of(status, ""), 0, source));
  }

  private CompletableFuture<?> deregister(String source) {
    return web.node.run(new AgentlessOperations.Deregister("a", "", 0, ZERO, source));
  }

  private void refuseTheSecond(String firstSource, String secondSource) {
    register(FIRST, firstSource).join();
    send(Check.PASSING, firstSource).join();
    assertThatThrownBy(register(SECOND, secondSource)::join).hasMessageContaining(FIRST);
  }

  @Test
  void aRefusedHostStaysRefusedAfterAnElection() {
    refuseTheSecond(FIRST, SECOND);
    web.node.log.lead(false);
    web.node.log.lead(true);

    assertThatThrownBy(send(Check.PASSING, SECOND)::join).hasMessageContaining(OTHER_HOST);
    assertThatThrownBy(deregister(SECOND)::join).hasMessageContaining(OTHER_HOST);

    deregister("10.0.0.3").join();
    assertThat(web.state().rows(Claim.TABLE).toList()).isEmpty();
  }

  @Test
  void theFirstKeepsItsHeartbeatsThroughEachAddressOfABalancer() {
    refuseTheSecond("10.1.0.1", "10.1.0.2");

    send(Check.PASSING, "10.1.0.2").join();

    assertThatThrownBy(send(Check.CRITICAL, "10.1.0.2")::join).hasMessageContaining(OTHER_HOST);
    assertThatThrownBy(deregister("10.1.0.2")::join).hasMessageContaining(OTHER_HOST);
  }

  private CompletableFuture<?> passThroughProxy(String source) {
    return web.node.run(
        new AgentlessOperations.Heartbeat("a", "", Beat.of(Check.PASSING, ""), 0, source, true));
  }

  private void saveAndRestore(Path spool) throws IOException {
    var archive = new ByteArrayOutputStream();
    web.node.server.capability(SnapshotOperations.class).save().writeTo(archive);
    var saved = new ByteArrayInputStream(archive.toByteArray());
    web.node.run(new SnapshotOperations.Restore(saved, spool, false)).join();
  }

  @Test
  void aRivalThatABalancerNamesCannotKeepTheFirstPassing() {
    refuseTheSecond("10.1.0.1", "10.1.0.2");

    assertThatThrownBy(passThroughProxy("10.1.0.2")::join).hasMessageContaining(OTHER_HOST);
    passThroughProxy("10.1.0.1").join();
  }

  @Test
  void aRestoredInstanceTakesHeartbeatsFromElsewhereOnlyAfterARegistration(@TempDir Path spool)
      throws IOException {
    register(FIRST, FIRST).join();
    send(Check.PASSING, SECOND).join();
    saveAndRestore(spool);

    assertThatThrownBy(send(Check.PASSING, SECOND)::join).hasMessageContaining("register again");
    send(Check.PASSING, FIRST).join();
    register(FIRST, FIRST).join();
    send(Check.PASSING, SECOND).join();
  }

  @Test
  void aRestoredInstanceKeepsItsHeartbeatsBehindAPlainBalancerAndFromItsOwnAddress(
      @TempDir Path spool) throws IOException {
    register(FIRST, "10.1.0.1").join();
    saveAndRestore(spool);

    send(Check.PASSING, "10.1.0.2").join();
    passThroughProxy(FIRST).join();
    assertThatThrownBy(passThroughProxy(SECOND)::join).hasMessageContaining("register again");
  }

  @Test
  void theLogDecidesBetweenCommandsThatWereProposedConcurrently() {
    register(FIRST, FIRST).join();
    send(Check.PASSING, FIRST).join();
    var second = new Claim.Host(SECOND, "", true);
    var moved = Optional.of(AgentlessServer.instance("a", SECOND));
    var writes = web.node.server.writes();

    assertThat(
            writes
                .propose(
                    new AgentlessCommand.Register(
                        "dc1", moved, List.of(), false, 0, Registrant.UNKNOWN, second))
                .join())
        .isEqualTo(new AgentlessOutcome.Taken("a", FIRST));
    writes.propose(new AgentlessCommand.Deregister("a", "web", 0, second)).join();

    assertThat(web.status("a")).contains(Check.PASSING);
  }
}
