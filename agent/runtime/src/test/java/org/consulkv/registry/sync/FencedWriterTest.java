package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.keycheck.KeyCheckCalls;
import org.consulkv.registry.local.SimulatedAgent;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.state.catalog.CatalogCommand;
import org.junit.jupiter.api.Test;

class FencedWriterTest {
  private static final String RENEW = KeyCheckCalls.FENCE.name();

  private final SimulatedAgent leader = new SimulatedAgent();
  private final FakeCluster network = new FakeCluster();
  private final Cluster client =
      RegistryOperations.operations(network.router(1, 100), Optional.empty(), new RpcMethods());
  private final RpcMethods methods = new RpcMethods();
  private FencedWriter writer = new FencedWriter(client, "node1", () -> "");

  FencedWriterTest() {
    leader.log.lead(true);
    var own = new FakeCluster();
    own.leads = true;
    var _ = RegistryOperations.operations(own.router(1, 100), Optional.of(leader.server), methods);
    network.server("leader", "dc1", methods);
  }

  @Test
  void keepsItsFenceWhileWritesAreAnswered() {
    assertThat(write()).isCompleted();
    network.time.advance(Duration.ofDays(1));
    assertThat(write()).isCompleted();

    assertThat(network.called).containsOnlyOnce(RENEW);
  }

  @Test
  void renewsOnceForWritesThatFailTogether() {
    assertThat(writer.settled()).isCompleted();
    network.called.clear();
    network.delivery = new CompletableFuture<>();
    List<CompletableFuture<Void>> writes = Stream.generate(this::write).limit(64).toList();

    leader.log.lead(false);
    leader.log.lead(true);
    network.delivery.complete(null);

    assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    assertThat(network.called).hasSize(129).containsOnlyOnce(RENEW);
  }

  @Test
  void sendsNothingWhileNoServerAnswers() {
    network.real.clear();
    CompletableFuture<Void> failed = write();
    network.time.advance(FakeCluster.HOLD);
    assertThat(failed).isCompletedExceptionally();

    network.real.put("leader", methods);
    assertThat(write()).isCompleted();

    assertThat(network.called).containsExactly(RENEW, CatalogCalls.CHANGE.name());
  }

  @Test
  void writesWithoutAFenceForAWhileAfterADenial() {
    writer = new FencedWriter(client, "not-permitted", () -> "");
    assertThat(write()).isCompleted();
    assertThat(write()).isCompleted();
    assertThat(network.called).containsOnlyOnce(RENEW);

    network.called.clear();
    network.time.advance(Duration.ofSeconds(10));
    assertThat(write()).isCompleted();

    assertThat(network.called).containsOnlyOnce(RENEW);
    assertThat(client.router().writes()).as("so that the agent reads its writes").isEqualTo(3);
  }

  private CompletableFuture<Void> write() {
    return writer.write(
        new CatalogWrites.Change(new CatalogCommand.Deregister("node1", "web", ""), true), "");
  }
}
