package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

class StateVersionTest {
  @Test
  void startsAtTheFirstAndNeverDecreases() {
    var second = new TestStore(2);
    Store store = new Store();
    assertThat(store.snapshot().version()).isOne();

    second.apply(new Command.RaiseVersion(1));

    assertThat(second.store.snapshot().version()).isEqualTo(2);
  }

  @Test
  void takesNoIndexWhenItIsRaised() {
    var first = new TestStore(1);
    first.put("a", "1");
    long index = first.index();

    assertThat(first.apply(new Command.RaiseVersion(2))).isEqualTo(new Outcome.VersionRaised());

    assertThat(first.index()).isEqualTo(index);
    assertThat(first.store.snapshot().version()).isEqualTo(2);
  }

  @Test
  void stopsAServerThatDoesNotSupportIt() {
    var second = new TestStore(2);
    assertThatThrownBy(() -> second.apply(new Command.RaiseVersion(StateVersion.latest() + 1)))
        .isInstanceOf(Invariant.Broken.class)
        .hasMessageContaining("later release");
  }

  @Test
  void isKeptInSnapshots() throws IOException {
    var first = new TestStore(1);
    var second = new TestStore(2);
    second.put("a", "1");
    assertThat(StateImage.version(new ByteArrayInputStream(second.image()))).isEqualTo(2);

    first.restore(second.image());

    assertThat(first.store.snapshot().version()).isEqualTo(2);
  }

  /// All commands of a leader have a stamp while the history is enabled.
  @Test
  void raisesTheVersionWithAStampedCommand() {
    Bytes command = CommandCodec.encode(new Command.RaiseVersion(1), new Stamp(1, "", null));

    assertThat(new Store().apply(List.of(command))).containsExactly(new Outcome.VersionRaised());
  }
}
