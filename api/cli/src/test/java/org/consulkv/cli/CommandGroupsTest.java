package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandGroupsTest {
  @Test
  void marksCommandsThatAreNotAvailable() {
    assertThat(CommandGroups.topHelp().lines().filter(line -> line.endsWith("(not available)")))
        .map(line -> line.strip().split(" ", 2)[0])
        .contains("exec")
        .doesNotContain("acl", "intention", "connect", "agent", "login", "kv", "lock", "watch");
  }
}
