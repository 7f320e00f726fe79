package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;

class NameValidatorTest {
  private static final Key LONG = Key.of("k".repeat(4097));

  private static Snapshot stateOf(int version) {
    var store = new Store();
    var _ = store.apply(List.of(CommandCodec.encode(new Command.RaiseVersion(version))));
    return store.snapshot();
  }

  private static Stream<Command> locksAndChecksOf(Key key) {
    var own = new Binding.OwnCheck("n", "ttl", "", Bytes.EMPTY, Duration.ofHours(1), "critical");
    var binding = new Binding(List.of(), own, Duration.ZERO);
    var lock = new KvCommand.Lock(key, Bytes.EMPTY, 0, "s");
    return Stream.of(
        lock,
        new ExtendedKvCommand.Write(lock, Duration.ofHours(1)),
        new ExtendedKvCommand.Write(new KvCommand.Set(key, Bytes.EMPTY, 0), Duration.ZERO, binding),
        new ExtendedKvCommand.Bind(key, binding),
        new TxnCommand(List.of(new TxnOp.KvOp(KvVerb.LOCK, key, Bytes.EMPTY, 0, 0, "s"))),
        new TxnCommand(
            List.of(new TxnOp.KvOp(KvVerb.SET, key, Bytes.EMPTY, 0, 0, "").withBinding(binding))));
  }

  @Test
  void keepsLongKeysOutOfAnActivityLogThatEvictsByAge() {
    Snapshot state = stateOf(StateVersion.ACTIVITY);

    locksAndChecksOf(LONG)
        .forEach(command ->
            assertThatThrownBy(() -> NameValidator.require(command, state))
                .hasMessageContainingAll("4096 bytes", "finalize"));
  }

  @Test
  void acceptsShorterKeysPlainKeysAndAllAfterTheUpgrade() {
    Snapshot before = stateOf(StateVersion.ACTIVITY);
    Snapshot after = stateOf(StateVersion.FAIR_ACTIVITY);

    assertThatCode(
            () -> {
              locksAndChecksOf(Key.of("k".repeat(4096)))
                  .forEach(it -> NameValidator.require(it, before));
              NameValidator.require(new KvCommand.Set(LONG, Bytes.EMPTY, 0), before);
              locksAndChecksOf(LONG).forEach(it -> NameValidator.require(it, after));
            })
        .doesNotThrowAnyException();
  }
}
