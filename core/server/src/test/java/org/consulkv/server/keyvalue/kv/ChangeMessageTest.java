package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.consulkv.state.Command;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

class ChangeMessageTest {
  private final Store store = new Store();

  private void apply(Command command) {
    var _ = store.apply(List.of(CommandCodec.encode(command)));
  }

  @Test
  void refusesAMessageUntilTheUpgradeIsFinalized() {
    apply(new Command.RaiseVersion(2));
    apply(new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 1 << 20), 1));

    assertThat(ChangeMessage.storable("", store.snapshot())).isEmpty();
    assertThatThrownBy(() -> ChangeMessage.storable("why", store.snapshot()))
        .hasMessageContaining("upgrade finalize");
    apply(new Command.RaiseVersion(3));
    assertThat(ChangeMessage.storable("why", store.snapshot())).isEqualTo("why");
  }
}
