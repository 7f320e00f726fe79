package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InstanceHistoryTest {
  private static final Duration GRACE = Duration.ofSeconds(30);
  private static final ServiceInstance A = ServiceInstance.of("web", "a", 1);
  private static final ServiceInstance B = ServiceInstance.of("web", "b", 1);
  private static final ServiceInstance C = ServiceInstance.of("web", "c", 1);

  private InstanceHistory history = InstanceHistory.EMPTY;

  private void update(long millis, ServiceInstance... healthy) {
    history =
        history.then(
            Stream.of(healthy).map(it -> new ListedInstance(it, "n", true)).toList(),
            millis * 1_000_000);
  }

  private List<ServiceInstance> candidatesAt(long millis) {
    return history.candidates(GRACE, millis * 1_000_000);
  }

  @Test
  void keepsTheFormerListForTheGracePeriodWhichNoEmptyUpdateExtends() {
    update(0, A, B);
    update(100_000);
    update(120_000);

    assertThat(candidatesAt(129_999)).containsExactly(A, B);
    assertThat(candidatesAt(130_000)).isEmpty();
    assertThat(history.candidates(Duration.ZERO, 100_000_000_000L)).isEmpty();
  }

  @Test
  void keepsAllInstancesThatLeftTogetherButNoEarlierOne() {
    update(0, A, B, C);
    update(5000, B, C);
    update(9000, C);
    assertThat(candidatesAt(9000)).containsExactly(C);
    update(9010);

    assertThat(candidatesAt(9010)).containsExactly(B, C);
  }

  @Test
  void oneHealthyInstanceEndsTheGracePeriod() {
    update(0, A, B);
    update(1000);
    update(1100, A.withWeight(2));
    assertThat(candidatesAt(1100)).containsExactly(A.withWeight(2));

    update(1200);
    assertThat(candidatesAt(1200)).containsExactly(B, A.withWeight(2));
  }
}
