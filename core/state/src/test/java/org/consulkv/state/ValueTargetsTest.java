package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.store.ProbeGuard;
import org.junit.jupiter.api.Test;

class ValueTargetsTest {
  private static final Key KEY = Key.of("k");
  private static final Binding.OwnCheck CHECK =
      new Binding.OwnCheck(
          "n", "tcp", "{value}", Bytes.utf8("{\"TCP\":\"{value}\"}"), Duration.ZERO, "passing");
  private static final Command BIND =
      new ExtendedKvCommand.Bind(KEY, new Binding(List.of(), CHECK, Duration.ZERO));

  private final TestStore state = new TestStore(StateVersion.FIRST);

  @Test
  void aPlaceholderOfTheFirstVersionStaysLiteralUntilItIsBoundAgain() {
    state.put("k", "h:1");
    state.apply(BIND, new Command.RaiseVersion(StateVersion.KEY_PROBES));
    assertThat(definition()).contains("{value}");
    assertThat(ValueTargets.isLiteral(bound())).isTrue();

    assertThat(state.apply(BIND)).isInstanceOf(ProbeGuard.Unauthorized.class);
    applyWithGrant(BIND);

    assertThat(definition()).contains("h:1");
    assertThat(ValueTargets.isLiteral(bound())).isFalse();
  }

  @Test
  void aChangedValueThatFailsInTheGracePeriodIsCritical() {
    state.apply(new Command.RaiseVersion(StateVersion.KEY_PROBES));
    state.put("k", "h:1");
    applyWithGrant(BIND);
    applyWithGrant(new KvCommand.Set(KEY, Bytes.utf8("dead:1"), 0));

    var inGrace = new ExtendedKvCommand.CheckResult(bound().ownId(), "", "refused");
    state.apply(new ExtendedKvCommand.Report("n", List.of(inGrace)));

    assertThat(
            state
                .store
                .snapshot()
                .first(BindingTables.STATUS_ID, KEY, WatchSet.NONE)
                .map(row -> row.history().status()))
        .contains("critical");
  }

  private void applyWithGrant(Command command) {
    state.apply(new AuthorizedCommand(command, List.of(Ownership.ofProbes("n"))));
  }

  private String definition() {
    return ValueTargets.definition(state.store.snapshot(), bound()).toUtf8();
  }

  private BoundKey bound() {
    return state.store.snapshot().first(BindingTables.ID, KEY, WatchSet.NONE).orElseThrow();
  }
}
