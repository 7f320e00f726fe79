package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.junit.jupiter.api.Test;

class SlowCommandsTest {
  private static final Command SLOW = new ConfigCommand.Delete("service-resolver", "web");
  private static final Command QUICK = new KvCommand.Delete(Key.of("a"));

  private final SlowCommands commands = new SlowCommands();
  private final CompletableFuture<Outcome> first = new CompletableFuture<>();

  @Test
  void letsOtherCommandsPassThoseThatWait() {
    var _ = commands.inTurn(SLOW, () -> first);
    assertThat(propose(SLOW)).isNotDone();
    assertThat(propose(QUICK)).isCompleted();
  }

  @Test
  void proposesAllThatWaitAfterAFailure() {
    CompletableFuture<Outcome> last = commands.inTurn(SLOW, () -> first);
    for (int i = 0; i < 100_000; i++) {
      last = propose(SLOW);
    }
    first.completeExceptionally(new IllegalStateException("no leader"));
    assertThat(last).isCompleted();
  }

  private CompletableFuture<Outcome> propose(Command command) {
    return commands.inTurn(
        command, () -> CompletableFuture.completedFuture(new Outcome.Failed("")));
  }
}
