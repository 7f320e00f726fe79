package org.consulkv.server.engine.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.api.Test;

class ViewHistoryTest {
  private final TestServer test = new TestServer();
  private final ViewHistory history = new ViewHistory(() -> 16_384);

  /// Like [CurrentView], with a history of its own.
  private record OwnView(KeySubject of, ViewHistory history) implements Read<View<KvEntry>> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<View<KvEntry>> filter() {
      return ResultFilter.whileReading(of::mayReadAll);
    }

    @Override
    public Indexed<View<KvEntry>> evaluate(ReadContext context) {
      View<KvEntry> view = history.view(of, context, View.MAX_ROWS);
      return new Indexed<>(view.index(), view);
    }
  }

  private View<KvEntry> read(String prefix) {
    var read = new OwnView(new KeySubject(Key.of(prefix), true), history);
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

  @Test
  void forgetsOldChangesBeforeItForgetsASubject() {
    var positions = new HashMap<String, Position>();
    for (int round = 0; round < 100; round++) {
      for (int subject = 0; subject < 8; subject++) {
        String prefix = "app" + subject + "/";
        test.put(prefix + "a", "" + round);
        View<KvEntry> view = read(prefix);
        Position before = positions.put(prefix, view.position());
        if (before != null) {
          assertThat(view.changesSince(before)).as(prefix + " in round " + round).isPresent();
        }
      }
    }
  }

  @Test
  void dropsASelectionWhenARepairLowersTheIndexOfItsRows() throws IOException {
    test.put("app/a", "1");
    var correct = new ByteArrayOutputStream();
    test.store.capture().writeTo(correct);
    test.put("app/diverged", "1");
    assertThat(selectAll(read("app/")).rows()).hasSize(2);

    test.store.restore(new ByteArrayInputStream(correct.toByteArray()));

    assertThat(selectAll(read("app/")).rows()).hasSize(1);
  }

  private View<KvEntry> selectAll(View<KvEntry> whole) {
    return history.selection(whole, 1, whole.subject()::id, whole::rows);
  }
}
