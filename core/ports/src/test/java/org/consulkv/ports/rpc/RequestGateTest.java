package org.consulkv.ports.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.junit.jupiter.api.Test;

class RequestGateTest {
  private final RequestGate gate = new RequestGate("not yet");
  private final CompletableFuture<Bytes> answer = new CompletableFuture<>();
  private final RpcMethods all = new RpcMethods().on("always", _ -> answer);
  private final RpcMethods gated = all.behind(gate).on("gated", _ -> answer);

  private CompletableFuture<Bytes> call(String method) {
    return all.handler(method).orElseThrow().answer(Bytes.EMPTY);
  }

  private void assertRefused(String why) {
    assertThatThrownBy(() -> call("gated"))
        .isInstanceOfSatisfying(
            RpcException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(Reason.UNREACHABLE))
        .hasMessage(why);
  }

  @Test
  void refusesRequestsUntilItIsOpened() {
    assertRefused("not yet");
    assertThat(call("always")).isSameAs(answer);
    gate.open();
    assertThat(call("gated")).isSameAs(answer);
    assertThat(gated.gate()).isSameAs(gate);
  }

  @Test
  void waitsForRequestsInProgressWhenItStops() {
    gate.open();
    CompletableFuture<Bytes> call = call("gated");
    CompletableFuture<Void> drained = gate.stop();
    assertThat(drained).isNotDone();
    assertRefused("this server is stopping");
    assertThat(drained).isNotDone();
    answer.complete(Bytes.EMPTY);
    assertThat(call).isDone();
    assertThat(drained).isDone();
  }

  @Test
  void staysClosedOnceItHasStopped() {
    assertThat(gate.stop()).isDone();
    gate.open();
    assertRefused("this server is stopping");
    assertThat(gate.isStopping()).isTrue();
  }
}
