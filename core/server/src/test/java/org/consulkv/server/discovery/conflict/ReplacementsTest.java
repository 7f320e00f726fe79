package org.consulkv.server.discovery.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ReplacementsTest {
  private final VirtualTime time = new VirtualTime();
  private final List<Replacements.Series> logged = new ArrayList<>();
  private final Replacements replacements = new Replacements(time, logged::add);

  private static Replacement of(String node, String id) {
    return new Replacement(node, id, "web", "web", "10.0.0.2:80", "10.0.0.1:80");
  }

  private void replace(String id) {
    replacements.add(of(AgentlessNode.NAME, id));
  }

  private List<String> contested() {
    return replacements.contested().stream().map(it -> it.last().id() + " " + it.count()).toList();
  }

  @Test
  void anIdIsContestedFromItsSecondReplacementUntilAWindowHasNone() {
    replace("web");
    assertThat(contested()).isEmpty();
    time.advance(Replacements.WINDOW);
    replace("WEB");
    assertThat(contested()).containsExactly("WEB 2");

    time.advance(Replacements.WINDOW.plusSeconds(1));
    assertThat(contested()).isEmpty();
    replace("web");
    assertThat(contested()).isEmpty();
  }

  @Test
  void theSameIdOnAnotherNodeIsAnotherInstance() {
    replacements.add(of("a", "web"));
    replacements.add(of("b", "web"));

    assertThat(contested()).isEmpty();
  }

  @Test
  void aRollingRestartEvictsOnlySingleReplacements() {
    replace("web");
    replace("web");
    for (int at = 0; at <= Replacements.MAX_SINGLE; at++) {
      replace("pod-" + at);
    }
    replace("pod-0");

    assertThat(contested()).containsExactly("web 2");
  }

  @Test
  void keepsOnlyTheLatestContestedIds() {
    for (int at = 0; at <= Replacements.MAX_CONTESTED; at++) {
      replace("web-" + at);
      replace("web-" + at);
    }

    assertThat(contested()).hasSize(Replacements.MAX_CONTESTED).endsWith("web-1 2");
  }

  @Test
  void logsTheFirstReplacementsOfAnIdAndThenOneAMinute() {
    for (int second = 0; second < 100; second++) {
      replace("web");
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(logged)
        .extracting(Replacements.Series::count)
        .containsExactly(1L, 2L, 3L, 4L, 5L, 65L);
  }
}
