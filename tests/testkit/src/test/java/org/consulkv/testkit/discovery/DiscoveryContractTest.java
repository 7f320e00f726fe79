package org.consulkv.testkit.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.testkit.discovery.DiscoveryContract.wrongPorts;

import java.util.List;
import org.consulkv.testkit.discovery.DiscoveryContract.Expectation;
import org.consulkv.testkit.discovery.DiscoveryContract.Expected;
import org.junit.jupiter.api.Test;

class DiscoveryContractTest {
  private static final List<Expected> INSTANCES =
      List.of(
          new Expected(List.of(10, 11), Expectation.LISTED),
          new Expected(List.of(20), Expectation.OMITTED),
          new Expected(List.of(30, 31), Expectation.EITHER));

  @Test
  void acceptsAnyBackendOrNoneOfAnInstanceThatNobodyCanReport() {
    assertThat(wrongPorts(List.of(11), INSTANCES)).isEmpty();
    assertThat(wrongPorts(List.of(11, 30), INSTANCES)).isEmpty();
    assertThat(wrongPorts(List.of(31, 11), INSTANCES)).isEmpty();
  }

  @Test
  void findsDeadReplacedAndMissingBackends() {
    assertThat(wrongPorts(List.of(10, 20), INSTANCES)).containsExactlyInAnyOrder(10, 11, 20);
  }

  @Test
  void findsAnInstanceThatIsListedTwice() {
    assertThat(wrongPorts(List.of(11, 11, 30, 31), INSTANCES)).containsExactly(11, 31);
  }
}
