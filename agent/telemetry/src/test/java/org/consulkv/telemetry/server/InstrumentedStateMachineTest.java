package org.consulkv.telemetry.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.StateMachine;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class InstrumentedStateMachineTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics meters = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
  private final Text text = new Text();
  private final StateMachine<Integer> measured = new InstrumentedStateMachine<>(text, meters);

  @Test
  void measuresCommandsByKindAndWholeEntries() {
    Bytes set = CommandCodec.encode(new KvCommand.Set(Key.of("a"), Bytes.utf8("1"), 0));
    Bytes delete = CommandCodec.encode(new KvCommand.Delete(Key.of("a")));

    assertThat(measured.apply(List.of(set, bytes("no command"), delete, set))).hasSize(4);
    assertThat(measured.apply(List.of(set))).hasSize(1);
    assertThat(measured.apply(List.of())).isEmpty();

    assertThat(meters.dump().samples())
        .extracting(
            MetricsDump.Summary::name, MetricsDump.Summary::labels, summary -> summary.count())
        .containsExactlyInAnyOrder(
            tuple("consul.raft.fsm.apply", Map.of(), 3L),
            tuple("consul.fsm.kvs", Map.of("op", "set"), 3L),
            tuple("consul.fsm.kvs", Map.of("op", "delete"), 1L));
    assertThat(meters.dump().gauges())
        .anyMatch(gauge -> gauge.name().equals("consul.raft.commitNumLogs") && gauge.value() == 0);
  }

  @Test
  void measuresSnapshotsWithoutChangingThem() throws IOException {
    measured.apply(List.of(bytes("a")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    measured.capture().writeTo(out);
    measured.apply(List.of(bytes("b")));
    measured.restore(new ByteArrayInputStream(out.toByteArray()));

    assertThat(text.content).hasToString("a");
    assertThat(meters.dump().samples().stream().map(MetricsDump.Summary::name))
        .containsExactly(
            "consul.fsm.persist",
            "consul.raft.fsm.apply",
            "consul.raft.fsm.restore",
            "consul.raft.fsm.snapshot",
            "consul.raft.snapshot.persist");
  }

  private static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  /// Appends each command and returns the length of the text.
  private static final class Text implements StateMachine<Integer> {
    private StringBuilder content = new StringBuilder();

    @Override
    public List<Integer> apply(List<Bytes> commands) {
      return commands.stream().map(one -> content.append(one.toUtf8()).length()).toList();
    }

    @Override
    public SnapshotImage capture() {
      byte[] now = content.toString().getBytes(UTF_8);
      return out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      content = new StringBuilder(new String(in.readAllBytes(), UTF_8));
    }
  }
}
