package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.consulkv.routing.tls.TlsFiles;
import org.consulkv.rpc.SocketTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The listener has no certificate, so its reply to a handshake is an alert.
@EnabledOnOs(OS.LINUX) // only epoll knows the state of a connection
class HandshakeStartTest {
  private final CompletableFuture<Boolean> loopMayContinue = new CompletableFuture<>();
  private final Socket client = new Socket();
  private HttpListener listener;

  @BeforeEach
  void sendAHelloToABusyListener() throws IOException, NoSuchAlgorithmException {
    ListenerConfig plain = EchoApplication.config(EchoApplication.loopback(), 0);
    var config =
        new ListenerConfig(
            List.of(),
            plain.addresses(),
            Duration.ofMinutes(1),
            plain.headerTimeout(),
            plain.timeouts(),
            plain.unixSockets(),
            plain.maxConnectionsPerClient(),
            plain.maxHeaderBytes(),
            plain.responseHeaders(),
            plain.loops(),
            plain.input(),
            plain.streams());
    SslContext context =
        SslContextBuilder.forServer(TlsFiles.noKeys()).sslProvider(SslProvider.JDK).build();
    listener =
        HttpListener.start(
            config,
            new EchoApplication(),
            SocketTransport.EPOLL,
            new ListenerTls(() -> context, null));
    var isBusy = new CompletableFuture<Boolean>();
    listener
        .loop()
        .execute(() -> {
          isBusy.complete(true);
          loopMayContinue.join();
        });
    isBusy.join();

    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    client.connect(listener.addresses().getFirst());
    client.getOutputStream().write(hello.array(), 0, hello.position());
  }

  @AfterEach
  void stop() throws IOException {
    loopMayContinue.complete(true);
    client.close();
    listener.close();
  }

  @Test
  void repliesToAClientThatStillWaits() throws IOException {
    loopMayContinue.complete(true);

    assertThat(client.getInputStream().readAllBytes()).isNotEmpty();
  }

  @Test
  void makesNoHandshakeWithAClientThatHasLeft() throws IOException {
    client.shutdownOutput();
    loopMayContinue.complete(true);

    assertThat(client.getInputStream().readAllBytes()).isEmpty();
  }
}
