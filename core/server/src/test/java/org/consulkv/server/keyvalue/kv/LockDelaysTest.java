package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.kv.Key;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class LockDelaysTest {
  private static final Key A = Key.of("a");
  private static final Key B = Key.of("b");

  private final VirtualTime time = new VirtualTime();
  private final LockDelays delays = new LockDelays(time, 2);

  @Test
  void preventLockingUntilTheyEnd() {
    delays.start(A, Duration.ofSeconds(15));
    time.advance(Duration.ofSeconds(15).minusNanos(1));
    assertThat(delays.isActive(A)).isTrue();
    assertThat(delays.isActive(B)).isFalse();
    time.advance(Duration.ofNanos(1));
    assertThat(delays.isActive(A)).isFalse();
  }

  @Test
  void startAgainWhenTheKeyLosesItsLockAgain() {
    delays.start(A, Duration.ofSeconds(15));
    time.advance(Duration.ofSeconds(10));
    delays.start(A, Duration.ofSeconds(15));
    time.advance(Duration.ofSeconds(10));
    assertThat(delays.isActive(A)).isTrue();
    time.advance(Duration.ofSeconds(5));
    assertThat(delays.isActive(A)).isFalse();
  }

  @Test
  void haveNoEffectIfTheyAreZero() {
    delays.start(A, Duration.ZERO);
    assertThat(delays.isActive(A)).isFalse();
  }

  @Test
  void neverEndEarlyWhenThereAreTooMany() {
    delays.start(A, Duration.ofSeconds(1));
    for (int i = 0; i < 100; i++) {
      delays.start(Key.of("many/" + i), Duration.ofSeconds(60));
    }
    assertThat(delays.isActive(A)).isTrue();
    assertThat(delays.isActive(B)).isFalse();
    assertThat(delays.isActive(Key.of("other"))).isFalse();
    time.advance(Duration.ofSeconds(59));
    assertThat(delays.isActive(A)).isFalse();
    for (int i = 0; i < 100; i++) {
      assertThat(delays.isActive(Key.of("many/" + i))).isTrue();
    }
    time.advance(Duration.ofSeconds(1));
    assertThat(delays.isActive(Key.of("many/50"))).isFalse();
  }

  @Test
  void distinguishLongKeysWithTheSameBeginning() {
    String start = "a".repeat(100_000);
    delays.start(Key.of(start + "1"), Duration.ofSeconds(15));
    assertThat(delays.isActive(Key.of(start + "1"))).isTrue();
    assertThat(delays.isActive(Key.of(start + "2"))).isFalse();
  }

  @SeededTest(runs = 30)
  void endExactlyOnTimeBelowTheLimitAndNeverEarlyAboveIt(Gen gen) {
    var clock = new VirtualTime();
    int limit = gen.oneOf(3, 8);
    var tested = new LockDelays(clock, limit);
    List<Key> keys = "abcdefgh".chars().mapToObj(Character::toString).map(Key::of).toList();
    Map<Key, Long> untilNanos = new HashMap<>();
    for (int i = 0; i < 200; i++) {
      Key started = gen.oneOf(keys);
      Duration delay = Duration.ofSeconds(1L + gen.below(30));
      tested.start(started, delay);
      untilNanos.merge(started, clock.nanos() + delay.toNanos(), Math::max);
      clock.advance(Duration.ofSeconds(gen.below(3)));
      untilNanos.forEach((key, until) -> {
        boolean isDelayed = until > clock.nanos();
        if (isDelayed || limit == keys.size()) {
          assertThat(tested.isActive(key)).isEqualTo(isDelayed);
        }
      });
    }
  }
}
