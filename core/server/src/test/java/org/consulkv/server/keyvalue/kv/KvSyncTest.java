package org.consulkv.server.keyvalue.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogException;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.kv.SyncCommand.Edit;
import org.consulkv.state.kv.SyncTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvSyncTest {
  private final TestServer node = new TestServer();

  @AfterEach
  void close() {
    node.server.close();
  }

  private KvOutcome.Synced sync(String body) {
    var in = new ByteArrayInputStream(body.replace('\'', '"').getBytes(UTF_8));
    return node.run(
            new KvSync(Key.of("p/"), OptionalLong.empty(), "", in, 3000, false, false, null))
        .join()
        .result();
  }

  private static String sets(int count, int valueBytes) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{'Key':'p/" + i + "','Value':'" + "AAAA".repeat(valueBytes / 3) + "'}")
        .collect(Collectors.joining(",", "{'Set':[", "]}"));
  }

  private void assertFails(String body, ErrorKind kind) {
    assertThatThrownBy(() -> sync(body))
        .cause()
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    assertThat(node.store.keys()).isZero();
  }

  private Optional<Long> staged() {
    return SyncTable.upload(node.store.snapshot(), WatchSet.NONE);
  }

  @Test
  void writesTenThousandKeysAtOneIndex() {
    KvOutcome.Synced synced = sync(sets(10_000, 300));
    assertThat(synced.written()).isEqualTo(10_000);
    assertThat(node.store.snapshot().rows(KvTable.TABLE).toList())
        .hasSize(10_000)
        .allMatch(entry -> entry.modifyIndex() == synced.index());
    assertThat(staged()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{'Set':[{'Key':'p/a'}",
        "{'Set':[{'Key':'p/a'}]} {}",
        "{'Set':[{'Key':'p/a'}],'Deletes':[]}",
        "{'Set':[{'Key':'p/a'}],'Delete':['p/a']}",
        "{'Set':[{'Key':'p/a'}],'Delete':['q/a']}",
        "{'Set':[{'Key':'p/a'},{}]}",
        "{'Set':[{'Key':'p/a','TTL':'soon'}]}",
        "{'Set':[{'Key':'p/a','Session':'s'}]}",
        "{'Set':[{'Key':'p/a','Value':'*'}]}",
        "{'Set':[{'Key':'p/a','Flags':-1}]}",
        "{'Set':[{'Key':'p/\\ud800'}]}",
        "{'Set':{'Key':'p/a'}}"
      })
  void refusesAMalformedBodyAsAWhole(String body) {
    assertFails(body, ErrorKind.BAD_REQUEST);
  }

  @Test
  void refusesTooLargeValuesAndTooManyKeys() {
    assertFails(sets(1, 3003), ErrorKind.TOO_LARGE);
    assertFails(sets(1, 300_000), ErrorKind.TOO_LARGE);
    assertFails(sets(100_001, 0), ErrorKind.TOO_LARGE);
  }

  @Test
  void reportsThatNothingChangedAndCleansUpIfAPartIsLost() {
    node.store.observe(_ -> node.log.failWith(LogException.Reason.UNKNOWN));
    assertFails(sets(300, 3000), ErrorKind.OVERLOADED);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(staged()).isPresent();

    node.store.observe(_ -> {});
    node.log.failWith(null);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(staged()).isEmpty();
    assertThat(sync(sets(300, 3000)).written()).isEqualTo(300);
  }

  @Test
  void aNewLeaderRemovesThePartsOfItsPredecessor() {
    node.log.lead(false);
    var stage = new SyncCommand.Stage(7, 0, List.of(Edit.set(Key.of("p/a"), Bytes.EMPTY, 0)));
    node.store.apply(List.of(CommandCodec.encode(stage)));
    assertThat(staged()).isPresent();
    node.log.lead(true);
    assertThat(staged()).isEmpty();
  }
}
