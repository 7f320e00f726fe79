package org.consulkv.client;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.consulkv.client.LoadBalancer.Options;
import org.junit.jupiter.api.Test;

class InstanceSelectorTest {
  private static final ServiceInstance A = instance("a");
  private static final ServiceInstance B = instance("b");
  private static final ServiceInstance C = instance("c");
  private static final Options SLOW = Options.DEFAULT.withSlowStart(Duration.ofSeconds(100));

  private long nowNanos = -1_000_000_000;
  private InstanceSelector selector = selector(Options.DEFAULT, A, B, C);

  @Test
  void sharesCallsByWeight() {
    selector.update(List.of(A, B.withWeight(3), C.withWeight(6)));
    assertThat(calls("a")).isBetween(99L, 101L);
    assertThat(calls("c")).isBetween(599L, 601L);
  }

  @Test
  void prefersTheOwnZoneWhileOneOfItsInstancesIsUsable() {
    ServiceInstance near = B.withMeta(Map.of("zone", "1"));
    selector = selector(Options.DEFAULT.withZone("1"), A.withLocality("eu", "1"), near, C);
    assertThat(hosts()).containsOnlyKeys("a", "b");
    fail(A, 3);
    assertThat(hosts()).containsOnlyKeys("b");
    fail(B, 3);
    assertThat(hosts()).containsOnlyKeys("c");
  }

  @Test
  void onlyConsecutiveFailuresEject() {
    fail(A, 2);
    selector.record(A, true);
    fail(A, 2);
    assertThat(hosts()).containsKey("a");
    fail(A, 1);
    selector.update(List.of(A.withTags("changed"), B, C));
    assertThat(hosts()).containsOnlyKeys("b", "c");
  }

  @Test
  void theEjectionGrowsToItsLimitUntilACallSucceeds() {
    for (int seconds : List.of(5, 10, 20, 40, 60, 60)) {
      assertEjectedFor(seconds);
    }
    selector.record(A, true);
    assertEjectedFor(5);
  }

  @Test
  void neverEjectsAll() {
    fail(A, 3);
    fail(B, 3);
    fail(C, 3);
    assertThat(hosts()).containsOnlyKeys("a", "b", "c");
    fail(A, 3);
    selector.update(List.of(A));
    assertThat(hosts()).containsOnlyKeys("a");
  }

  @Test
  void aLimitOfZeroEjectsNothing() {
    selector = selector(Options.DEFAULT.withFailureLimit(0), A, B);
    fail(A, 10);
    assertThat(hosts()).containsKey("a");
  }

  @Test
  void onlyAnInstanceThatAppearsLaterStartsSlowly() {
    selector = selector(SLOW, A);
    selector.update(List.of(A, B));
    assertThat(calls("b")).isBetween(89L, 93L);
    advance(50);
    assertThat(calls("b")).isBetween(353L, 357L);
    advance(50);
    assertThat(calls("b")).isEqualTo(500);
  }

  @Test
  void aRollingRestartGivesTheLastOldInstanceNoMoreThanTheLossOfOne() {
    selector = selector(SLOW, A, B, C);
    selector.update(List.of(instance("d"), instance("e"), C));
    assertThat(calls("c")).isBetween(498L, 502L);
  }

  @Test
  void aRetryGetsOnlyInstancesThatWereNotTried() {
    fail(C, 3);
    assertThat(selector.next(List.of(A, B))).contains(C);
    assertThat(selector.next(List.of(A, B, C))).isEmpty();
  }

  private void assertEjectedFor(int seconds) {
    fail(A, 10);
    advance(seconds - 1);
    assertThat(hosts()).doesNotContainKey("a");
    advance(1);
    assertThat(hosts()).containsKey("a");
  }

  private InstanceSelector selector(Options options, ServiceInstance... instances) {
    var created = new InstanceSelector(options, () -> nowNanos, new Random(1)::nextDouble);
    created.update(List.of(instances));
    return created;
  }

  private void advance(int seconds) {
    nowNanos += Duration.ofSeconds(seconds).toNanos();
  }

  private void fail(ServiceInstance instance, int times) {
    for (int i = 0; i < times; i++) {
      selector.record(instance, false);
    }
  }

  private long calls(String host) {
    return hosts().getOrDefault(host, 0L);
  }

  /// The number of 1,000 calls that each host gets.
  private Map<String, Long> hosts() {
    return Stream.generate(() -> selector.next(List.of()).orElseThrow())
        .limit(1000)
        .collect(groupingBy(ServiceInstance::host, counting()));
  }

  /// All have the same id, as instances on different nodes may.
  private static ServiceInstance instance(String host) {
    return ServiceInstance.of("web", host, 80).withId("web");
  }
}
