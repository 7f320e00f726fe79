package org.consulkv.http.stream;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.stream.ProxyRestarts.STRAGGLERS;
import static org.consulkv.http.stream.ProxyRestarts.WAIT;
import static org.consulkv.http.stream.ProxyRestarts.WINDOW;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.consulkv.ports.Timers;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyRestartsTest {
  private static final String PROXY = "10.9.9.9";

  private final VirtualTime time = new VirtualTime();
  private final ProxyRestarts restarts = new ProxyRestarts(time, time);
  private final long beforeNanos = time.nanos() - 1;

  /// The ages of the reported losses, by name.
  private final Map<String, Duration> reported = new LinkedHashMap<>();

  @CanIgnoreReturnValue
  private Timers.Scheduled lose(String name, String peer, String address, long openedNanos) {
    return restarts.add(
        new ProxyRestarts.Loss(peer, address, openedNanos, age -> reported.put(name, age)));
  }

  @CanIgnoreReturnValue
  private Timers.Scheduled lose(String name, String address) {
    return lose(name, PROXY, address, beforeNanos);
  }

  private void restart() {
    lose("a", "10.0.0.1");
    lose("b", "10.0.0.2");
    time.advance(WINDOW);
  }

  @Test
  void reportsASingleLossWhenTheWindowEnds() {
    lose("a", "10.0.0.1");
    time.advance(WINDOW.minus(ofMillis(1)));
    assertThat(reported).isEmpty();

    time.advance(ofMillis(1));
    assertThat(reported).isEqualTo(Map.of("a", Duration.ZERO));
    assertThat(time.pending()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.1", "10.0.0.1, ''"})
  void doesNotWaitForOneMachine(String first, String second) {
    lose("a", first);
    lose("b", second);
    time.advance(WINDOW);

    assertThat(reported).containsOnlyKeys("a", "b");
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.2", "'', ''"})
  void waitsForAProxyAndThenReportsThoseThatHaveNotReturned(String first, String second) {
    lose("dead", first);
    lose("living", second).cancel();
    time.advance(WINDOW.plus(WAIT).minus(ofMillis(1)));
    assertThat(reported).isEmpty();

    time.advance(ofMillis(1));
    assertThat(reported).isEqualTo(Map.of("dead", WAIT));
    assertThat(time.pending()).isZero();
  }

  @Test
  void keepsPeersApart() {
    lose("a", "10.0.0.1", "10.0.0.1", beforeNanos);
    lose("b", "10.0.0.2", "10.0.0.2", beforeNanos);
    time.advance(WINDOW);

    assertThat(reported).containsOnlyKeys("a", "b");
  }

  @Test
  void doesNotCombineLossesOfDifferentWindows() {
    lose("a", "10.0.0.1");
    time.advance(WINDOW);
    lose("b", "10.0.0.2");
    time.advance(WINDOW);

    assertThat(reported).containsOnlyKeys("a", "b");
  }

  @Test
  void countsALateCloseOfAnOldRequestAsPartOfTheRestart() {
    restart();
    time.advance(STRAGGLERS.dividedBy(2));
    lose("late", "10.0.0.3");
    time.advance(STRAGGLERS);
    lose("unrelated", "10.0.0.4");
    time.advance(WINDOW);
    assertThat(reported).containsOnlyKeys("unrelated");

    time.advance(WAIT.minus(STRAGGLERS));
    assertThat(reported).containsOnlyKeys("unrelated", "a", "b", "late");
  }

  @Test
  void reportsASingleLossPromptlyRightAfterARestart() {
    restart();
    lose("reconnected", PROXY, "10.0.0.1", time.nanos());
    time.advance(WINDOW);

    assertThat(reported).containsOnlyKeys("reconnected");
  }

  @Test
  void aSecondRestartHasItsOwnWaitAndDoesNotExtendTheFirst() {
    restart();
    time.advance(WAIT.dividedBy(2));
    lose("c", PROXY, "10.0.0.3", time.nanos());
    lose("d", PROXY, "10.0.0.4", time.nanos());
    time.advance(WAIT.dividedBy(2));
    assertThat(reported).containsOnlyKeys("a", "b");

    time.advance(WAIT);
    assertThat(reported).containsOnlyKeys("a", "b", "c", "d");
  }
}
