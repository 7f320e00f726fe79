package org.consulkv.server.keyvalue.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionQueries;
import org.junit.jupiter.api.Test;

class SessionRestoreTest {
  private final TestServer node = new TestServer();

  @Test
  void expireAfterARestore() throws IOException {
    var session =
        new NewSession("node1", "", Duration.ZERO, "", "10s", List.of(), List.of(), List.of());
    var created =
        node.server
            .capability(Sessions.class)
            .create(session, Caller.SYSTEM, node.server.writes())
            .join();
    var image = new ByteArrayOutputStream();
    node.store.capture().writeTo(image);
    node.server
        .capability(Sessions.class)
        .destroy(created.id().text(), CallerId.SYSTEM, node.server.writes())
        .join();
    node.store.restore(new ByteArrayInputStream(image.toByteArray()));
    assertThat(sessions()).isEqualTo(1);
    node.time.advance(Duration.ofSeconds(85));
    assertThat(sessions()).isZero();
  }

  private int sessions() {
    return SessionQueries.list(node.store.snapshot(), WatchSet.NONE).value().size();
  }
}
