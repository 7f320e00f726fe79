package org.consulkv.http.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CacheControlTest {
  private static Duration oldest(String header) {
    return CacheControl.of(header).oldest();
  }

  @Test
  void limitsTheAgeOfResponsesIfNoNewerOneIsAvailable() {
    assertThat(oldest("")).isEqualTo(CacheControl.FOREVER);
    assertThat(oldest("stale-if-error=60")).isEqualTo(CacheControl.FOREVER);
    assertThat(oldest("max-age=5")).isEqualTo(Duration.ofSeconds(5));
    assertThat(oldest("max-age=5, stale-if-error=60")).isEqualTo(Duration.ofSeconds(60));
    assertThat(oldest("max-age=5, stale-if-error=1")).isEqualTo(Duration.ofSeconds(5));
    assertThat(oldest("must-revalidate, stale-if-error=60")).isEqualTo(Duration.ofSeconds(60));
    assertThat(oldest("must-revalidate")).isNegative();
    assertThat(oldest("max-age=0")).isNegative();
  }
}
