package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.routing.router.Router;
import org.consulkv.server.discovery.removal.RemovalOperations.Held;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The answer of [NodeCatalog#held] on a client agent whose servers do not answer its call.
class RemovalFallbackTest {
  private final FakeCluster cluster = new FakeCluster();
  private final Router router = cluster.router(1, 100);

  RemovalFallbackTest() {
    cluster.server("s1", "dc1");
    cluster.server("s2", "dc1");
    cluster.fails("s2", RpcException.Reason.UNREACHABLE);
  }

  private CompletableFuture<Held> held() {
    var answer =
        RegistryOperations.catalog(
                RegistryOperations.operations(router, Optional.empty(), new RpcMethods()))
            .held(List.of("web"));
    cluster.time.advance(FakeCluster.HOLD);
    return answer;
  }

  @ParameterizedTest
  @EnumSource(RpcException.Reason.class)
  void noFailurePermitsADeregistration(RpcException.Reason reason) {
    cluster.fails("s1", reason);
    assertThat(held()).isCompletedExceptionally();
  }
}
