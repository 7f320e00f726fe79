package org.consulkv.server.keyvalue.keycheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.consulkv.state.kv.Binding;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class KeyHealthLogTest {
  private final BoundKeys keys = new BoundKeys();
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();

  @BeforeEach
  void start() {
    var logger = new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    new KeyHealthLog(keys.node.store::snapshot, keys.node.time, logger).start();
  }

  private List<String> newLines() {
    keys.node.time.advance(Duration.ofSeconds(3));
    List<String> lines = events.stream().map(SubstituteLoggingEvent::getMessage).toList();
    events.clear();
    return lines;
  }

  @Test
  void namesAKeyOnceWhenItFailsAndWhenItRecovers() {
    keys.put("backends/b", BoundKeys.tcp("{}"));
    assertThat(newLines()).isEmpty();
    keys.report("backends/b", CRITICAL, "refused");
    assertThat(newLines()).containsExactly("key=backends/b status=critical key is failing");
    keys.put("other", BoundKeys.tcp("{}"));
    assertThat(newLines()).isEmpty();
    keys.report("backends/b", PASSING, "");
    assertThat(newLines()).containsExactly("key=backends/b key is passing again");
  }

  @Test
  void countsWhatExceedsTheLinesOfOnePass() {
    keys.check("db", "", PASSING, "");
    var binding =
        new Binding(List.of(new Binding.CheckRef(BoundKeys.NODE, "db")), null, Duration.ZERO);
    for (int i = 0; i < 600; i++) {
      keys.put("k" + i, binding);
    }
    assertThat(newLines()).isEmpty();
    keys.check("db", "", CRITICAL, "");
    assertThat(newLines()).hasSize(101).last().asString().startsWith("keys=500 ");
  }
}
