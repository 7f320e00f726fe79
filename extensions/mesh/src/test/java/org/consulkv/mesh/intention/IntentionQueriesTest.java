package org.consulkv.mesh.intention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.server.TestServer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class IntentionQueriesTest {
  private static final int SOURCES = 1_000;

  private final TestServer node = new TestServer();

  @Test
  void countsTheIntentionsThatAResultHoldsAndNotOnlyTheirEntry() {
    List<ConfigValue> sources =
        IntStream.range(0, SOURCES)
            .<ConfigValue>mapToObj(i -> Fields.NONE.with("Name", new Text("s" + i)))
            .toList();
    Fields data = Fields.NONE.with("Name", new Text("web")).with("Sources", new Items(sources));
    var entry = ConfigEntry.of(ConfigEntry.SERVICE_INTENTIONS, "web", data);
    node.run(new ConfigOperations.Put(entry, OptionalLong.empty())).join();

    assertThat(rows(state -> IntentionQueries.all(state, WatchSet.NONE))).isGreaterThan(SOURCES);
    assertThat(rows(state -> IntentionQueries.to(state, WatchSet.NONE, "web")))
        .isGreaterThan(SOURCES);
    assertThat(rows(state -> IntentionQueries.from(state, WatchSet.NONE, "s1"))).isLessThan(20);
    assertThat(rows(state -> IntentionQueries.deciding(state, WatchSet.NONE, "s1", "web")))
        .isLessThan(20);
  }

  private long rows(Function<Snapshot, Object> query) {
    var meter = new RowMeter(Long.MAX_VALUE);
    var _ = query.apply(node.server.reads().snapshot().metered(meter));
    return meter.stop();
  }
}
