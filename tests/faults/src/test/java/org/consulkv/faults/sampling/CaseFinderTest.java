package org.consulkv.faults.sampling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Lists real fault tests. Their methods would fail here, because nothing starts their servers.
class CaseFinderTest {
  @Test
  void listsEachInvocationOfAParameterizedTest() {
    assertThat(names("ServerOutageTest"))
        .containsExactly(
            "ServerOutageTest#noKnownNameFailsAndTheCatalogIsRightAfterwards:1",
            "ServerOutageTest#noKnownNameFailsAndTheCatalogIsRightAfterwards:2");
  }

  @Test
  void listsATestAFactoryAndASeededTestOnceEach() {
    assertThat(names("BusyMachineTest"))
        .containsExactly("BusyMachineTest#heavyWritesCauseNoElection");
    assertThat(names("bounds.ConsulBoundsTest"))
        .containsExactly("ConsulBoundsTest#keepsAnsweringOthers");
    assertThat(names("fuzz.UnauthorizedConsulCallsTest"))
        .filteredOn(name -> name.contains("executesNoChangedCall"))
        .containsExactly("UnauthorizedConsulCallsTest#executesNoChangedCall");
  }

  @Test
  void omitsUnitTests() {
    assertThat(names("workload.FencingTest")).isEmpty();
  }

  private static Stream<String> names(String className) {
    return CaseFinder.find(selectClass("org.consulkv.faults." + className)).stream()
        .map(TestCase::name);
  }
}
