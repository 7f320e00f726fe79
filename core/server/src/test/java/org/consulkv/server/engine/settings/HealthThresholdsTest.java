package org.consulkv.server.engine.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.consulkv.server.engine.settings.HealthThresholds.Share;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthThresholdsTest {
  private final HealthThresholds thresholds =
      new HealthThresholds(
          Map.of("*", 10, "We*", 20, "web*", 30, "WEB", 40, "web-old", 0),
          Map.of(Key.of("a/"), 50, Key.of("a/b/"), 0));

  @ParameterizedTest
  @CsvSource({"db,10", "w,10", "west,20", "Web2,30", "web,40", "web-old,0"})
  void aServiceHasThePercentageOfItsNameOrOfItsLongestStart(String service, int percent) {
    assertThat(thresholds.ofService(service)).isEqualTo(percent);
  }

  @Test
  void aKeyBelongsToItsLongestPrefix() {
    assertThat(thresholds.prefixOf(Key.of("a/z"))).contains(Key.of("a/"));
    assertThat(thresholds.prefixOf(Key.of("a/b/c"))).contains(Key.of("a/b/"));
    assertThat(thresholds.prefixOf(Key.of("A/z"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1,2,50,false",
    "1,3,34,true",
    "1,3,33,false",
    "0,0,100,false",
    "0,9,0,false",
    "0,1,1,true"
  })
  void aShareThatEqualsTheThresholdIsNotBelowIt(
      int passing, int total, int percent, boolean below) {
    assertThat(new Share(passing, total, percent).isBelowThreshold()).isEqualTo(below);
  }
}
