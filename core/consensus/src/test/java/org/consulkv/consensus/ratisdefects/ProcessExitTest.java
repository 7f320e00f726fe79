package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

/// `ExitUtils` ends the process, and its first use replaces the handler for uncaught exceptions. An
/// embedded agent must do neither.
class ProcessExitTest {
  @Test
  void noClassOfRatisUsesExitUtils() throws Exception {
    List<String> users = new ArrayList<>();
    for (Class<?> member :
        List.of(LifeCycle.class, RaftClient.class, RaftServer.class, BaseStateMachine.class)) {
      try (var jar =
          new JarFile(
              new File(member.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
        for (JarEntry entry : Collections.list(jar.entries())) {
          byte[] content = jar.getInputStream(entry).readAllBytes();
          if (new String(content, StandardCharsets.ISO_8859_1).contains("ratis/util/ExitUtils")) {
            users.add(entry.getName());
          }
        }
      }
    }

    assertThat(users)
        .as(
            "classes that use ExitUtils; if there are others, RatisNode must call"
                + " disableSystemExit")
        .isNotEmpty()
        .allMatch(name -> name.startsWith("org/apache/ratis/util/ExitUtils"));
  }
}
