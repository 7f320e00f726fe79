package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.consulkv.config.security.TlsConfig;
import org.junit.jupiter.api.Test;

class CertificatesTest {
  @Test
  void failsEveryHandshakeWithoutACertificate() throws Exception {
    SSLEngine server =
        Certificates.of(TlsConfig.DEFAULT).newHandler(UnpooledByteBufAllocator.DEFAULT).engine();
    ByteBuffer hello = clientHello();
    assertThatThrownBy(() -> accept(server, hello)).isInstanceOf(SSLHandshakeException.class);
  }

  private static ByteBuffer clientHello() throws SSLException, NoSuchAlgorithmException {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    return hello.flip();
  }

  /// Passes the client's first message to the server and processes it.
  private static void accept(SSLEngine server, ByteBuffer hello) throws SSLException {
    int size = server.getSession().getPacketBufferSize();
    server.unwrap(hello, ByteBuffer.allocate(size));
    for (Runnable task = server.getDelegatedTask();
        task != null;
        task = server.getDelegatedTask()) {
      task.run();
    }
    server.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(size));
  }
}
