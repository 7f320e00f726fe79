package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Connections between agents end when a certificate expires.
@IntegrationTier
class CertificateGuardTest {
  private static final Duration LIFETIME = Duration.ofSeconds(4);
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Bytes HELLO = Bytes.utf8("hello");

  private final Identity first = Identity.selfSigned("first", Identity.CA);
  private final Identity second = Identity.selfSigned("second", Identity.CA);
  private final AtomicReference<Optional<RpcTls>> ofServer =
      new AtomicReference<>(tls(first.issue("server"), first, second));
  private final AtomicReference<Optional<RpcTls>> ofClient =
      new AtomicReference<>(tls(second.issue("client"), first, second));
  private final RpcMethods methods = new RpcMethods();
  private final RpcServer server =
      RpcServer.start(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
          methods,
          ofServer::get,
          RpcLimits.DEFAULT);
  private final RpcConnections client =
      RpcConnections.start("test", ofClient::get, RpcLimits.DEFAULT.withTimeout(LIMIT));
  private final CompletableFuture<Bytes> answer = new CompletableFuture<>();

  CertificateGuardTest() throws IOException, GeneralSecurityException {
    methods.on("echo", CompletableFuture::completedFuture);
    methods.on("wait", _ -> answer);
    methods.onStream("echo", (in, out) -> in.transferTo(out));
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExpiryEndsTheConnectionAndARenewedCertificateOpensAnother(boolean onServer)
      throws Exception {
    var side = onServer ? ofServer : ofClient;
    stream(); // loads the classes
    Identity expiring = first.issueFor(LIFETIME, "expiring");
    side.set(tls(expiring, first, second));
    CompletableFuture<Bytes> waiting = openCall();
    stream();

    expiring.awaitExpiry();

    assertThatThrownBy(this::stream).as("a resumed session").isInstanceOf(RpcException.class);
    assertEnds(waiting);
    side.set(tls(first.issue("renewed"), first, second));
    assertThat(call("echo").join()).isEqualTo(HELLO);
  }

  @Test
  void aReloadThatRemovesAnAuthorityAffectsOnlyNewConnections() throws Exception {
    CompletableFuture<Bytes> waiting = openCall();
    stream();
    ofServer.set(tls(first.issue("server"), first));
    assertThatThrownBy(this::stream).isInstanceOf(RpcException.class);
    ofClient.set(tls(second.issue("client"), second));
    assertThat(call("echo").join()).isEqualTo(HELLO);
    answer.complete(HELLO);
    assertThat(waiting.join()).isEqualTo(HELLO);
  }

  private static void assertEnds(CompletableFuture<Bytes> call) {
    assertThat(call).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(RpcException.class);
  }

  private CompletableFuture<Bytes> openCall() {
    CompletableFuture<Bytes> waiting = call("wait");
    assertThat(call("echo").join()).isEqualTo(HELLO);
    return waiting;
  }

  private CompletableFuture<Bytes> call(String method) {
    return client.call(server.address(), method, HELLO, Duration.ofHours(1));
  }

  private void stream() throws IOException {
    try (InputStream in =
        client.exchange(server.address(), "echo", new ByteArrayInputStream(HELLO.toArray()))) {
      assertThat(in).hasContent("hello");
    }
  }

  private static Optional<RpcTls> tls(Identity own, Identity... authorities)
      throws IOException, GeneralSecurityException {
    var trust = new CertificateVerifier(Stream.of(authorities).map(Identity::certificate).toList());
    return Optional.of(
        new RpcTls(
            own.context(trust),
            true,
            true,
            List.of(),
            List.of(),
            List.of(),
            null,
            new Policy(trust)));
  }

  private record Policy(CertificateVerifier trust) implements RpcTls.CallerPolicy {
    @Override
    public CallerRole roleOf(List<X509Certificate> chain) {
      try {
        verifyServer(chain);
        return CallerRole.SERVER;
      } catch (CertificateException _) {
        return CallerRole.ANONYMOUS;
      }
    }

    @Override
    public void verifyServer(List<X509Certificate> chain) throws CertificateException {
      trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "");
    }
  }
}
