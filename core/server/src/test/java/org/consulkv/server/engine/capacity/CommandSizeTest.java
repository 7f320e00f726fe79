package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

class CommandSizeTest {
  private static final Node NODE =
      new Node("", "n", "10.0.0.1", "", null, null, Locality.NONE, 0, 0);

  private final Store store = new Store();

  private static Register checks(int count) {
    Check check =
        new Check(
            "n", "c", "c", "", "", "", "web", "", null, "", "", "", 0, Check.Definition.NONE, 0, 0);
    return new Register(NODE, true, Optional.empty(), Collections.nCopies(count, check));
  }

  @Test
  void countsWhatChecksRepeatOfAStoredService() {
    Service tagged =
        Service.of("n", "web", "web", 1).toBuilder().tags(Collections.nCopies(10_000, "t")).build();
    store.apply(
        List.of(CommandCodec.encode(new Register(NODE, false, Optional.of(tagged), List.of()))));

    assertThat(CommandSize.of(checks(10), store.snapshot())).isGreaterThan(3_000_000);
    assertThatThrownBy(() -> CommandSize.of(checks(1000), store.snapshot()))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("split it");
  }

  @Test
  void coversWhatARegistrationOfSmallChecksStores() {
    List<Check> checks = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      checks.add(
          new Check(
              "n",
              "c" + i,
              "",
              "",
              "",
              "",
              "",
              "",
              null,
              "",
              "",
              "",
              0,
              Check.Definition.NONE,
              0,
              0));
    }
    var register = new Register(NODE, false, Optional.empty(), checks);
    long estimate = CommandSize.of(register, store.snapshot());

    store.apply(List.of(CommandCodec.encode(register)));

    assertThat(store.snapshot().rows(CheckHistory.TABLE).count()).isEqualTo(100);
    assertThat(estimate).isGreaterThan(store.bytes());
  }
}
