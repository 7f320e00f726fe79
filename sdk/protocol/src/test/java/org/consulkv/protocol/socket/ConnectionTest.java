package org.consulkv.protocol.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ConnectionTest {
  @Test
  void readsALongBodyInSmallParts() throws IOException {
    try (var connection = receiving(new ByteArrayInputStream(new byte[1 << 20]))) {
      assertThat(connection.read(new byte[1 << 20])).isBetween(1, 128 * 1024);
    }
  }

  private static Connection receiving(InputStream response) {
    var route = new Route(AgentAddress.parse("", false), "", null);
    var connection = new Connection(route, new Socket(), null);
    connection.useStreams(response, OutputStream.nullOutputStream());
    return connection;
  }
}
