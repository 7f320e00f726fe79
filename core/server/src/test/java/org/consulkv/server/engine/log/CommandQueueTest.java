package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId MODEST = CallerId.ofToken("modest");
  private static final Outcome DONE = new Outcome.Failed("");

  private final VirtualTime time = new VirtualTime();
  private final List<String> log = new ArrayList<>();
  private final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
  private final CommandQueue queue =
      new CommandQueue(this::append, new Account(1 << 20), time, time);

  private CompletableFuture<Outcome> append(Bytes command) {
    log.add(command.toUtf8());
    outcomes.add(new CompletableFuture<>());
    return outcomes.getLast();
  }

  private List<CompletableFuture<Outcome>> propose(
      int count, CallerId caller, int cost, String name) {
    return IntStream.range(0, count)
        .mapToObj(
            _ -> queue.propose(caller, cost, new KvCommand.Delete(Key.of(name)), Bytes.utf8(name)))
        .toList();
  }

  @Test
  void aWriteWaitsForOneOfAHundredRollbacks() {
    var _ = propose(100, NOISY, CommandCost.COSTLY, "rollback");
    var _ = propose(1, MODEST, CommandCost.COSTLY, "tree");
    var _ = propose(1, MODEST, 1, "put");
    outcomes.getFirst().complete(DONE);
    assertThat(log).containsExactly("rollback", "put", "tree");
  }

  @Test
  void aLargeSyncDoesNotWaitForTheBacklogOfAnotherCallerThatSyncs() {
    var _ = propose(100, NOISY, CommandCost.COSTLY, "entry");
    proposeLargeSync(NOISY);
    proposeLargeSync(MODEST);
    for (int i = 0; i < 3; i++) {
      outcomes.getLast().complete(DONE);
    }

    assertThat(log).containsExactly("entry", "entry", "noisy", "modest");
  }

  @Test
  void aCostlyWriteWaitsForOneCommandOfACallerThatAlsoSyncs() {
    var _ = propose(100, NOISY, CommandCost.COSTLY, "entry");
    proposeLargeSync(NOISY);
    var _ = propose(1, MODEST, CommandCost.COSTLY, "tree");

    outcomes.getFirst().complete(DONE);

    assertThat(log).containsExactly("entry", "tree");
  }

  @Test
  void allWritesToReservedKeysEnterTheLogBeforeTheNextLargeSync() {
    proposeLargeSync(NOISY);
    proposeLargeSync(NOISY);
    var _ = propose(3, MODEST, 1, "noisy/a");
    assertThat(log).containsExactly("noisy");

    outcomes.getFirst().complete(DONE);

    assertThat(log).containsExactly("noisy", "noisy/a", "noisy/a", "noisy/a", "noisy");
  }

  @Test
  void aWriteWhoseKeysAreReservedWhileItWaitsLetsOthersPass() {
    var _ = propose(CommandQueue.WINDOW, NOISY, 1, "flood");
    var write = propose(1, NOISY, 1, "noisy/a").getFirst();
    proposeLargeSync(NOISY);
    CompletableFuture<Outcome> sync = outcomes.getLast();
    outcomes.getFirst().complete(DONE);
    var _ = propose(1, MODEST, 1, "put");
    assertThat(log).endsWith("flood", "noisy", "put");

    outcomes.getLast().complete(DONE);
    sync.complete(DONE);
    outcomes.getLast().complete(DONE);
    assertThat(log).endsWith("put", "noisy/a");
    assertThat(write).isCompletedWithValue(DONE);
  }

  @Test
  void aCostlyWriteToReservedKeysWaitsForOneLargeSyncAndLetsOthersPass() {
    var background = new CompletableFuture<Outcome>();
    Outcome.Pending pending =
        action -> {
          var _ = background.thenAccept(action);
        };
    proposeLargeSync(NOISY);
    outcomes.getFirst().complete(pending);
    var write = propose(1, MODEST, CommandCost.COSTLY, "noisy/tree").getFirst();
    proposeLargeSync(NOISY);
    var _ = propose(1, MODEST, CommandCost.COSTLY, "other");
    outcomes.getLast().complete(DONE);
    assertThat(log).containsExactly("noisy", "other");

    background.complete(DONE);
    assertThat(log).containsExactly("noisy", "other", "noisy/tree");

    outcomes.getLast().complete(DONE);
    assertThat(write).isCompletedWithValue(DONE);
    assertThat(log).containsExactly("noisy", "other", "noisy/tree", "noisy");
  }

  @Test
  void freesTheKeysOfALargeSyncThatHasFailed() {
    proposeLargeSync(NOISY);
    var _ = propose(1, MODEST, 1, "noisy/cheap");

    outcomes.getFirst().completeExceptionally(new IllegalStateException("no leader"));
    var _ = propose(1, MODEST, CommandCost.COSTLY, "noisy/costly");

    assertThat(log).containsExactly("noisy", "noisy/cheap", "noisy/costly");
  }

  private void proposeLargeSync(CallerId caller) {
    var sync =
        new SyncCommand.Commit(
            1, 1, List.of(), Key.of(caller.name()), false, 0, "", false, null, false);
    var _ = queue.propose(caller, CommandCost.COSTLY, sync, Bytes.utf8(caller.name()));
  }

  @Test
  void pausesAfterACommandThatTookLongButAnswersAtOnce() {
    var rollbacks = propose(2, NOISY, CommandCost.COSTLY, "rollback");
    time.advance(Duration.ofMillis(400));
    outcomes.getFirst().complete(DONE);
    assertThat(rollbacks.getFirst()).isCompleted();
    assertThat(log).hasSize(1);
    time.advance(Duration.ofMillis(100));
    assertThat(log).hasSize(2);
  }

  @Test
  void continuesAfterACostlyCommandHasFailed() {
    var rollbacks = propose(2, NOISY, CommandCost.COSTLY, "rollback");
    outcomes.getFirst().completeExceptionally(new IllegalStateException("no leader"));
    assertThat(rollbacks.getFirst()).isCompletedExceptionally();
    assertThat(log).hasSize(2);
  }

  @Test
  void aFloodOfCheapWritesIsRefusedWhileOthersAndTheServerGoOn() {
    var flood = propose(2 * CommandQueue.WINDOW, NOISY, 1, "flood");
    assertThat(LogErrors.translate(flood.getLast().exceptionNow()).kind())
        .isEqualTo(ErrorKind.TOO_MANY_REQUESTS);
    var _ = propose(1, MODEST, 1, "put");
    var _ = propose(1, CallerId.SYSTEM, 1, "expiry");
    outcomes.getFirst().complete(DONE);
    assertThat(log.subList(CommandQueue.WINDOW, log.size())).containsExactly("expiry", "put");
  }
}
