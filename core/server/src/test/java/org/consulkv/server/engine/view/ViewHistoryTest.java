package org.consulkv.server.engine.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.api.Test;

class ViewHistoryTest {
  private final TestServer test = new TestServer();
  private final ViewHistory history = new ViewHistory(() -> 16_384);

  private View<KvEntry> read(String prefix) {
    var read = new CurrentView<>(new KeySubject(Key.of(prefix), true), history);
    return test.server.gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join().value();
  }

  @Test
  void keepsAHistoryWhileCallersAskForNamesThatDoNotExist() {
    test.put("app/a", "1");
    Position first = read("app/").position();

    for (int i = 0; i < 1000; i++) {
      assertThat(read("typo" + i).rows()).isEmpty();
    }
    test.put("app/b", "1");

    assertThat(read("app/").changesSince(first).orElseThrow().changed()).hasSize(1);
  }
}
