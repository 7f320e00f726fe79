package org.consulkv.routing.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongConsumer;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.state.codec.MessageReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ReplyMemoryTest {
  private static final int TEXTS = 100_000;

  private final ReplyMemory memory = new ReplyMemory(QueryFailover.OPERATIONS.getFirst(), TEXTS);

  @AfterEach
  void end() {
    memory.end();
  }

  @Test
  void countsWhatIsDecodedFromAReply() {
    decode(memory::addDecoded);

    assertThat(MemoryBudget.INPUT.heldBytes()).isGreaterThan(40L * TEXTS);
  }

  @Test
  void stopsDecodingAtTheShareOfInputEvenWithoutOtherInput() {
    memory.addDecoded(HeapShare.INPUT.bytes() - 20L * TEXTS);

    assertThatThrownBy(() -> decode(memory::addDecoded))
        .hasMessageStartingWith("the result is too large for this agent");
  }

  /// Each zero is an empty text.
  private static void decode(LongConsumer meter) {
    MessageReader.metered(
        meter,
        () -> {
          var in = new MessageReader(new byte[TEXTS]);
          try {
            for (int i = 0; i < TEXTS; i++) {
              var _ = in.text();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
