package org.consulkv.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RedactionTest {
  @Test
  void keepsOnlyTheFirstGroupOfEachId() {
    String id = "6A1253d2-1785-24fd-91c2-f8e78c745511";
    assertThat(Redaction.withoutIds(id + ".query.consul. web-1 " + id))
        .isEqualTo("6A1253d2-<hidden>.query.consul. web-1 6A1253d2-<hidden>");
  }
}
