package org.consulkv.runtime.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class InitialTokensTest {
  private static final String NODE_ID = "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11";

  @Test
  void aDamagedServerDoesNotWaitForTokensInItsOwnState() {
    var time = new VirtualTime();
    var store = new Store();
    var log = new DirectLog<>(store);
    var acl = new AclSettings(true, false, "dc1", "");
    ServerConfig config = ServerConfig.of("node1", NODE_ID, "dc1", "127.0.0.1", acl);
    Server server = Server.start(log, store, time, time, new SeededRandomSource(1), config);
    var done = new AtomicBoolean();
    log.health().set(new ServerCondition(ServerCondition.Cause.DAMAGED_FILES, "a flipped bit"));

    new InitialTokens(server, time, "management", "server", "agent", () -> done.set(true)).start();
    time.advance(Duration.ofSeconds(3));

    assertThat(time.failedTasks()).isEmpty();
    assertThat(done).isTrue();
  }
}
