package org.consulkv.base.release;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReleaseTest {
  @Test
  void readsTheLineThatTheBuildWrites() {
    assertThat(Release.parse("0.1.0-SNAPSHOT 56db3d59\n").description())
        .isEqualTo("consul-kv 0.1.0-SNAPSHOT (commit 56db3d59)");
  }

  @Test
  void readsTheDateOfTheCommit() {
    assertThat(Release.parse("0.1.0 56db3d59 2026-02-03T04:05:06Z\n"))
        .isEqualTo(new Release("0.1.0", "56db3d59", "2026-02-03T04:05:06Z"));
  }

  @Test
  void isUnknownWithoutThatLine() {
    assertThat(Release.parse(""))
        .isEqualTo(new Release("unknown", "unknown", "1970-01-01T00:00:00Z"));
  }
}
