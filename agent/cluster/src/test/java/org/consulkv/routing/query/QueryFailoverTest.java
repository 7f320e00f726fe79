package org.consulkv.routing.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class QueryFailoverTest {
  private final FakeCluster network = new FakeCluster();
  private final RemoteDatacenters datacenters = connect();

  private RemoteDatacenters connect() {
    var cluster =
        new Cluster(
            network.router(1, 100),
            Optional.empty(),
            new RpcMethods(),
            new CallWorkers(Runnable::run, new VirtualTime()),
            RequestLog.NO_WARNINGS);
    cluster.add(QueryFailover.OPERATIONS);
    network.server("s1", "dc1");
    return QueryFailover.through(cluster, CompletableFuture::new);
  }

  private CompletableFuture<?> read(String datacenter) {
    var query =
        new PreparedQuery(
            new QueryId(new UUID(0, 1)),
            "q",
            "",
            "",
            PreparedQuery.ServiceQuery.of("web"),
            "",
            PreparedQuery.Template.NONE,
            0,
            0);
    var read = new QueryOperations.ExecuteRemote(query, new ExecuteOptions(0, false, "", "", ""));
    return datacenters.sender().read(datacenter, read, "");
  }

  @Test
  void skipsOnlyTheDatacenterThatHasJustTimedOut() {
    var call = new CompletableFuture<Bytes>();
    network.answers.put("s1", () -> call);
    CompletableFuture<?> first = read("dc2");
    network.time.advance(Duration.ofSeconds(3));
    call.completeExceptionally(new RpcException(RpcException.Reason.LOST, "no heartbeat"));
    assertThat(first).isCompletedExceptionally();
    var probe = new CompletableFuture<Bytes>();
    network.answers.put("s1", () -> probe);

    assertThat(read("dc2")).isCompletedExceptionally();
    assertThat(read("dc2")).isCompletedExceptionally();
    assertThat(network.asked).as("the first call and one probe").hasSize(2);

    network.answers.put("s1", CompletableFuture::new);
    assertThat(read("dc3")).isNotDone();
    probe.completeExceptionally(new RpcException(RpcException.Reason.REFUSED, "an answer"));
    assertThat(read("dc2")).isNotDone();
  }
}
