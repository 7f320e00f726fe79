package org.consulkv.base.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ConsulReleaseTest {
  @Test
  void readsTheFirstThreeNumbersOfABuildTag() {
    assertThat(List.of("1.16.4", "1.16.4:7cb61f3a", "1.16.4+ent:7cb61f3a", "v1.16.4-rc1:"))
        .allSatisfy(
            tag -> assertThat(ConsulRelease.parse(tag)).contains(new ConsulRelease(1, 16, 4)));
  }

  @Test
  void findsNoReleaseInOtherTexts() {
    assertThat(List.of("", "1.16", ":1.16.4", "dev", "1.16.99999999999"))
        .allSatisfy(tag -> assertThat(ConsulRelease.parse(tag)).isEmpty());
  }

  @Test
  void ordersByNumbersAndNotByText() {
    assertThat(
            List.of(
                new ConsulRelease(1, 9, 17),
                ConsulRelease.line(10),
                new ConsulRelease(1, 10, 2),
                new ConsulRelease(1, 10, 12),
                new ConsulRelease(2, 0, 0)))
        .isSorted();
  }
}
