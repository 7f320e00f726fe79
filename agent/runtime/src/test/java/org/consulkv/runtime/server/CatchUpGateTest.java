package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpGateTest {
  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final RequestGate gate = new RequestGate("not yet");
  private final RpcMethods services = new RpcMethods();

  private void start() {
    start(RatisLogConfig.maxElectionTimeout(5));
  }

  private void start(Duration maxElectionTimeout) {
    ServerConfig config =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1");
    Server server = Server.start(log, store, time, time, new SeededRandomSource(1), config);
    RpcMethods _ = services.behind(gate).on("ask", CompletableFuture::completedFuture);
    CatchUpGate.start(server, gate, time, maxElectionTimeout);
  }

  private boolean acceptsRequests() {
    try {
      return services.handler("ask").orElseThrow().answer(Bytes.EMPTY).isDone();
    } catch (RpcException refused) {
      return false;
    }
  }

  @Test
  void acceptsRequestsAtOnceIfItIsUpToDate() {
    log.lead(true);
    start();
    assertThat(acceptsRequests()).isTrue();
  }

  @Test
  void acceptsRequestsOnceItHasCaughtUp() {
    log.lead(true);
    log.failWith(Reason.NO_LEADER); // a leader is known, reads are not possible yet
    start();
    time.advance(Duration.ofSeconds(30));
    assertThat(acceptsRequests()).isFalse();
    log.failWith(null);
    time.advance(Duration.ofSeconds(1));
    assertThat(acceptsRequests()).isTrue();
  }

  @Test
  void acceptsRequestsSoonWithoutALeader() {
    start();
    time.advance(Duration.ofMillis(2_900));
    assertThat(acceptsRequests()).isFalse();
    time.advance(Duration.ofMillis(200));
    assertThat(acceptsRequests()).isTrue();
  }

  @Test
  void acceptsRequestsIfTheLeaderIsLostBeforeItHasCaughtUp() {
    log.lead(true);
    log.failWith(Reason.NO_LEADER);
    start();
    time.advance(Duration.ofSeconds(10));
    assertThat(acceptsRequests()).isFalse();
    log.lead(false);
    time.advance(Duration.ofSeconds(4));
    assertThat(acceptsRequests()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, 1100", "5, 1900", "10, 2900"})
  void waitsLongerThanTheElectionTimeoutForANewLeader(int raftMultiplier, long waitMillis) {
    log.lead(true);
    log.failWith(Reason.NO_LEADER);
    start(RatisLogConfig.maxElectionTimeout(raftMultiplier));
    time.advance(Duration.ofMillis(5_999));
    log.lead(false);
    time.advance(Duration.ofMillis(1)); // the second check finds no leader

    time.advance(Duration.ofMillis(waitMillis - 1));
    assertThat(acceptsRequests()).isFalse();
    time.advance(Duration.ofMillis(1));
    assertThat(acceptsRequests()).isTrue();
  }
}
