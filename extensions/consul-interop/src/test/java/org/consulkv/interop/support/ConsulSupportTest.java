package org.consulkv.interop.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulSupportTest {
  @ParameterizedTest
  @CsvSource({
    "1.6.10:abc, TOO_OLD",
    "0.9.3:abc, TOO_OLD",
    "1.7.0:abc, TESTED",
    "1.10.12:, TESTED",
    "1.9.17:abc, UNTESTED",
    "1.11.0-rc1:abc, IMITATED",
    "1.16.4:7cb61f3a+pro, IMITATED",
    "1.21.99:abc, IMITATED",
    "1.22.0:abc, TOO_NEW",
    "2.10.0:abc, TOO_NEW",
    "1.16.4+ent:abc, ENTERPRISE",
    "1.16.4-rc1+ent.fips1402:abc, ENTERPRISE",
    "1.16:abc, UNKNOWN",
    "'', UNKNOWN"
  })
  void judgesABuild(String build, ConsulSupport expected) {
    assertThat(ConsulSupport.of(build)).isEqualTo(expected);
  }

  @Test
  void labelsAreShortAndPrintable() {
    assertThat(ConsulSupport.label("1.16.4+ent:7cb61f3a")).isEqualTo("1.16.4+ent");
    assertThat(ConsulSupport.label("a\nb" + "c".repeat(500))).startsWith("a?b").hasSize(32);
  }
}
