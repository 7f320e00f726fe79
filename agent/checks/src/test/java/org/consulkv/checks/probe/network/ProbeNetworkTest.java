package org.consulkv.checks.probe.network;

import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.consulkv.checks.definition.HttpExpectations;
import org.consulkv.checks.result.BodySample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProbeNetworkTest {
  @Test
  void anExpensiveSearchDoesNotDelayACheapOne() throws InterruptedException {
    var expensiveMayEnd = new Semaphore(0);
    var cheapHasEnded = new Semaphore(0);
    try (var network = new ProbeNetwork(() -> CheckTls.SYSTEM, System.getenv(), false)) {
      BodySample body = network.newSample();
      var _ = body.write(Unpooled.wrappedBuffer(new byte[100_000]));
      var _ = network.search(work(".{200}x", body), expensiveMayEnd::acquireUninterruptibly);
      var _ = network.search(work("status: ok", body), cheapHasEnded::release);
      cheapHasEnded.acquire();
    } finally {
      expensiveMayEnd.release();
    }
  }

  private static long work(String pattern, BodySample body) {
    return new HttpExpectations(List.of(), pattern, "", 0).searchWork(body);
  }
}
