package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientHistoryTest {
  private final ClientHistory history = new ClientHistory();

  @Test
  void acceptsLaggingServersAndCommandsWithoutAResult() {
    history.acknowledged("b", 2, 0);
    history.applied("n0", List.of("a"));
    history.read("n1", List.of("a", "b", "c"), history.visible());

    assertThat(history.visible()).isEqualTo(3);
  }

  @Test
  void refusesServersThatApplyDifferentCommands() {
    history.applied("n0", List.of("a", "b"));

    assertThatThrownBy(() -> history.applied("n1", List.of("a", "c")))
        .hasMessage("n1 applied c where another server applied b");
  }

  @Test
  void refusesACommandThatIsAppliedTwice() {
    assertThatThrownBy(() -> history.applied("n0", List.of("a", "a")))
        .hasMessage("a was applied twice");
  }

  @Test
  void refusesTheLossOfAnAcknowledgedCommandInEitherOrder() {
    history.acknowledged("a", 1, 0);

    assertThatThrownBy(() -> history.applied("n0", List.of("b")))
        .hasMessage("a was acknowledged but is lost");

    history.applied("n0", List.of("b", "c"));
    assertThatThrownBy(() -> history.acknowledged("d", 2, 0))
        .hasMessage("d was acknowledged but is lost");
  }

  @Test
  void refusesTwoAcknowledgementsOfOnePosition() {
    history.acknowledged("a", 1, 0);

    assertThatThrownBy(() -> history.acknowledged("b", 1, 0)).hasMessage("b has the position of a");
  }

  @Test
  void refusesAWriteThatIsOrderedBeforeACompletedOne() {
    history.acknowledged("a", 2, 0);

    assertThatThrownBy(() -> history.acknowledged("b", 1, history.visible()))
        .hasMessageContaining("b precedes");
  }

  @Test
  void refusesAReadThatMissesACompletedWrite() {
    history.acknowledged("a", 1, 0);

    assertThatThrownBy(() -> history.read("n0", List.of(), history.visible()))
        .hasMessageContaining("stale read");
  }

  @Test
  void refusesToApplyARefusedCommandInEitherOrder() {
    history.refused("a");
    assertThatThrownBy(() -> history.applied("n0", List.of("a")))
        .hasMessage("a was refused but applied");

    history.applied("n0", List.of("a", "b"));
    assertThatThrownBy(() -> history.refused("b")).hasMessage("b was refused but applied");
  }
}
