package org.consulkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.operation.WriteSubject.instance;
import static org.consulkv.server.engine.operation.WriteSubject.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.Test;

class WriteOrderTest {
  private static final WriteSubject WEB = instance("n", "web");

  private final WriteOrder order = new WriteOrder();

  private WriteOrder.Turn enter(String token, WriteSubject subject) {
    return enter(token, List.of(subject), 0);
  }

  private WriteOrder.Turn enter(String token, List<WriteSubject> subjects, long bodyBytes) {
    boolean givesUp = subjects.stream().anyMatch(WriteSubject::isGivenUp);
    return order.enter(token, givesUp, 0, () -> subjects, () -> CallerId.ofToken(token), bodyBytes);
  }

  @Test
  void otherTokensOtherSubjectsAndOrdinaryWritesDoNotWait() {
    enter("a", WEB);

    assertThat(enter("a", WEB).start()).isCompleted();
    assertThat(enter("b", WEB.givenUp()).start()).isCompleted();
    assertThat(enter("a", instance("n", "web2").givenUp()).start()).isCompleted();
    assertThat(enter("a", instance("n", "we").givenUp()).start()).isCompleted();
  }

  @Test
  void theRemovalOfANodeStaysBetweenTheWritesOfItsInstances() {
    WriteOrder.Turn before = enter("a", WEB);
    WriteOrder.Turn removal = enter("a", node("N").givenUp());
    CompletableFuture<Void> removes = removal.start();
    WriteOrder.Turn after = enter("a", WEB);
    CompletableFuture<Void> registers = after.start();
    assertThat(removes).isNotDone();

    before.end();
    assertThat(removes).isCompleted();
    assertThat(registers).isNotDone();

    removal.end();
    assertThat(registers).isCompleted();
    after.end();
    assertThat(enter("a", WEB.givenUp()).start()).isCompleted();
  }

  @Test
  void boundsTheWritesThatWait() {
    enter("a", WEB);
    assertThat(enter("a", WEB.givenUp()).start()).isNotDone();

    assertThat(enter("a", List.of(WEB.givenUp()), 1L << 30).start()).isCompletedExceptionally();
  }

  @Test
  void aRefusedWriteLeavesTheOrderAsItIs() {
    enter("a", WEB);
    assertThat(enter("a", WEB.givenUp()).start()).isNotDone();
    WriteOrder.Turn refused = enter("a", List.of(WEB.givenUp()), 1L << 30);
    assertThat(refused.start()).isCompletedExceptionally();
    refused.end();

    assertThat(enter("a", WEB).start()).isNotDone();
  }

  @Test
  void aReleaseWaitsForPutsOfItsKeyButNotForOtherContenders() {
    Key key = Key.of("lock");
    enter("a", WriteSubject.release(key, "first"), 0);
    enter("a", WriteSubject.acquisition(key, "second"));
    assertThat(enter("a", WriteSubject.release(key, "third"), 0).start()).isCompleted();

    enter("b", WriteSubject.key(key));
    assertThat(enter("b", WriteSubject.release(key, "first"), 0).start()).isNotDone();
  }
}
