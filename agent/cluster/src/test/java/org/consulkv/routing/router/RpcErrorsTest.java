package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RunningCall;
import org.junit.jupiter.api.Test;

/// Which calls count against the limit of running calls.
class RpcErrorsTest {
  private final AtomicBoolean idle = new AtomicBoolean();

  private RunningCall observe(RunningCall call) {
    call.whenIdle(() -> idle.set(true));
    return call;
  }

  @Test
  void aCancelledCallRunsUntilItsWorkHasEnded() {
    var work = new CompletableFuture<Bytes>();
    RunningCall call = observe(RpcErrors.translate(() -> work));

    call.cancel(false);
    assertThat(idle).isFalse();

    work.complete(Bytes.EMPTY);
    assertThat(idle).isTrue();
  }

  @Test
  void aCallWhoseWaitCannotBeEndedStopsRunningButStaysOpen() {
    RunningCall call = observe(RpcErrors.translate(CompletableFuture::new));

    call.beginUncancellableWait();
    call.cancel(false);

    assertThat(idle).isTrue();
    assertThat(call).isNotDone();
  }
}
