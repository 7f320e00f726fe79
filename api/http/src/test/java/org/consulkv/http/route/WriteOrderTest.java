package org.consulkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.operation.WriteSubject.instance;
import static org.consulkv.server.engine.operation.WriteSubject.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.operation.WriteSubject;
import org.junit.jupiter.api.Test;

class WriteOrderTest {
  private static final WriteSubject WEB = instance("n", "web");

  private final WriteOrder order = new WriteOrder();

  private WriteOrder.Turn enter(String token, WriteSubject subject) {
    return order.enter(token, subject.isGivenUp(), () -> List.of(subject));
  }

  private static CompletableFuture<Void> start(WriteOrder.Turn turn) {
    return turn.await(CallerId.ofToken("a"), 0);
  }

  @Test
  void otherTokensOtherSubjectsAndOrdinaryWritesDoNotWait() {
    enter("a", WEB);

    assertThat(enter("a", WEB).waits()).isFalse();
    assertThat(enter("b", WEB.givenUp()).waits()).isFalse();
    assertThat(enter("a", instance("n", "web2").givenUp()).waits()).isFalse();
    assertThat(enter("a", instance("n", "we").givenUp()).waits()).isFalse();
  }

  @Test
  void theRemovalOfANodeStaysBetweenTheWritesOfItsInstances() {
    WriteOrder.Turn before = enter("a", WEB);
    WriteOrder.Turn removal = enter("a", node("N").givenUp());
    CompletableFuture<Void> removes = start(removal);
    WriteOrder.Turn after = enter("a", WEB);
    CompletableFuture<Void> registers = start(after);
    assertThat(removes).isNotDone();

    before.end();
    assertThat(removes).isCompleted();
    assertThat(registers).isNotDone();

    removal.end();
    assertThat(registers).isCompleted();
    after.end();
    assertThat(enter("a", WEB.givenUp()).waits()).isFalse();
  }

  @Test
  void boundsTheWritesThatWait() {
    enter("a", WEB);
    assertThat(start(enter("a", WEB.givenUp()))).isNotDone();

    assertThat(enter("a", WEB.givenUp()).await(CallerId.ofToken("a"), 1L << 30))
        .isCompletedExceptionally();
  }
}
