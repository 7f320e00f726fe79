package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.pem.PemStores;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tls.Identity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@IntegrationTier
class RpcTlsTest {

  private static final RpcTls.ServerName DC1 = new RpcTls.ServerName("dc1", "consul");
  private static final RpcTls.ServerName DC2 = new RpcTls.ServerName("dc2", "consul");

  /// The first handshake of a process may take seconds on a busy machine.
  private static final RpcLimits LONG_TIMEOUT =
      RpcLimits.DEFAULT
          .withTimeout(Duration.ofSeconds(20))
          .withIncoming(() -> 100, Duration.ofSeconds(20));

  @TempDir static Path directory;

  private final RpcMethods methods = new RpcMethods();

  @SuppressWarnings("NullAway.Init") // by the method below
  private SSLContext member;

  @SuppressWarnings("NullAway.Init") // by the method below
  private RpcServer server;

  @BeforeEach
  void start() throws Exception {
    member = context(DC1.toString());
    methods.on("echo", CompletableFuture::completedFuture);
    methods.onStream("echo", (in, out) -> in.transferTo(out));
    listen(tls(member, true, true, null));
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void connectsIfBothCertificatesAreTrusted() throws Exception {
    assertThat(echo(tls(member, true, true, DC1))).isEqualTo("hello");
    assertThat(stream(tls(member, true, true, DC1))).isEqualTo("hello");
  }

  @SeededTest(runs = 1)
  void deliversLongAndShortResponsesUnchanged(Gen gen) throws Exception {
    var tls = tls(member, true, true, DC1);
    var random = new Random(gen.number());
    List<CompletableFuture<Boolean>> unchanged = new ArrayList<>();
    try (var client = RpcConnections.start("test", () -> Optional.of(tls), LONG_TIMEOUT)) {
      for (int i = 0; i < 20; i++) {
        byte[] content = new byte[random.nextInt(i % 2 == 0 ? 8 * OutputPacer.PIECE_BYTES : 100)];
        random.nextBytes(content);
        Bytes sent = Bytes.owning(content);
        unchanged.add(
            client
                .call(server.address(), "echo", sent, Duration.ofSeconds(20))
                .thenApply(sent::equals));
      }

      assertThat(unchanged).allMatch(CompletableFuture::join);
    }
  }

  @Test
  void acceptsAnUnderscoreInTheDatacenterAndLogsWhyAnotherNameFails() throws Exception {
    var west = new RpcTls.ServerName("eu_west", "consul");
    SSLContext context = context(west.toString());
    server.close();
    listen(tls(context, true, true, null));
    assertThat(echo(tls(context, true, true, west))).isEqualTo("hello");
    assertThat(stream(tls(context, true, true, west))).isEqualTo("hello");

    try (var log = new TlsLog()) {
      assertUnreachable(tls(context, true, true, DC1));
      assertThatThrownBy(() -> stream(tls(context, true, true, DC1)))
          .isInstanceOf(RpcException.class);
      assertThat(log.lines)
          .anyMatch(it -> it.matches("WARN.*valid for server.eu_west.consul, not.*"));
      Await.until(() -> log.lines.stream().anyMatch(it -> it.contains("rpc-in")));
    }
  }

  @Test
  void aServerWithoutACertificateLogsThatThePeerUsesTls() throws IOException {
    server.close();
    listen(Optional::empty, LONG_TIMEOUT);
    try (var log = new TlsLog()) {
      assertUnreachable(tls(member, true, true, DC1));
      assertThat(log.lines).anyMatch(it -> it.contains("this agent has no certificate"));
    }
  }

  @Test
  void refusesAServerWithAnotherName() {
    assertUnreachable(tls(member, true, true, DC2));
  }

  @Test
  void expectsTheNameOfTheOtherDatacenterInItsCertificates() throws Exception {
    RpcTls tls = tls(member, true, true, DC2);
    try (var client = RpcConnections.start("test", () -> Optional.of(tls), LONG_TIMEOUT)) {
      assertThat(echo(client.in("dc1"))).isEqualTo("hello");
      assertThat(stream(client.in("dc1"))).isEqualTo("hello");
      assertThatThrownBy(() -> echo(client)).isInstanceOf(ExecutionException.class);
      assertThatThrownBy(() -> stream(client.in("dc3"))).isInstanceOf(RpcException.class);
    }
  }

  @Test
  void requiresATrustedCertificateWithVerifyIncoming() throws Exception {
    RpcTls plain = tls(member, true, false, null);
    assertThatThrownBy(() -> echo(plain)).isInstanceOf(ExecutionException.class);
    assertThatThrownBy(() -> echo(tls(context("stranger"), true, true, null)))
        .isInstanceOf(ExecutionException.class);

    server.close();
    listen(tls(member, false, true, null));
    assertThat(echo(plain)).isEqualTo("hello");
    assertThat(stream(plain)).isEqualTo("hello");
    assertThat(echo(tls(member, true, true, null))).isEqualTo("hello");
  }

  @Test
  void usesOnlyProtocolsThatBothSidesAllow() throws Exception {
    server.close();
    listen(limited(List.of("TLSv1.3"), List.of()));
    assertThat(echo(limited(List.of("TLSv1.2", "TLSv1.3"), List.of()))).isEqualTo("hello");
    assertThat(stream(limited(List.of("TLSv1.2", "TLSv1.3"), List.of()))).isEqualTo("hello");
    assertUnreachable(limited(List.of("TLSv1.2"), List.of()));
    assertThatThrownBy(() -> stream(limited(List.of("TLSv1.2"), List.of())))
        .isInstanceOf(RpcException.class);
  }

  @Test
  void usesOnlyCipherSuitesThatBothSidesAllow() throws Exception {
    List<String> older = List.of("TLSv1.2");
    String strong = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    String weaker = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    server.close();
    listen(limited(older, List.of(strong)));
    assertThat(echo(limited(older, List.of(weaker, strong)))).isEqualTo("hello");
    assertUnreachable(limited(older, List.of(weaker)));
  }

  @Test
  void closesConnectionsWithoutARequestAfterTheHandshake() throws Exception {
    assertThat(echo(tls(member, true, true, DC1))).as("the first").isEqualTo("hello");
    server.close();
    Duration soon = Duration.ofSeconds(2); // a handshake takes its time, too
    listen(tls(member, false, true, null), RpcLimits.DEFAULT.withIncoming(() -> 9, soon));
    try (var socket = member.getSocketFactory().createSocket()) {
      socket.connect(server.address());
      socket.setSoTimeout(30_000);
      ((SSLSocket) socket).startHandshake();
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    try (Socket begun = new Socket()) {
      begun.connect(server.address());
      begun.setSoTimeout(30_000);
      begun.getOutputStream().write(new byte[] {0x16, 3, 1, 1, 0, 1}); // of a ClientHello
      assertThat(begun.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void usesChangedCertificatesForNewConnections() throws Exception {
    RpcTls old = tls(member, true, true, DC1);
    RpcTls renewed = tls(context("stranger"), true, true, null);
    var served = new AtomicReference<>(old);
    var shown = new AtomicReference<>(old);
    server.close();
    listen(() -> Optional.of(served.get()), LONG_TIMEOUT);
    try (var client = RpcConnections.start("test", () -> Optional.of(shown.get()), LONG_TIMEOUT);
        var late = RpcConnections.start("late", () -> Optional.of(old), LONG_TIMEOUT)) {
      assertThat(echo(client)).isEqualTo("hello");
      assertThat(stream(client)).isEqualTo("hello");

      served.set(renewed);
      assertThat(echo(client)).as("over the connection that is there").isEqualTo("hello");
      assertThatThrownBy(() -> stream(client)).isInstanceOf(RpcException.class);
      assertThatThrownBy(() -> echo(late)).isInstanceOf(ExecutionException.class);

      shown.set(renewed);
      assertThat(stream(client)).isEqualTo("hello");
      assertThat(echo(renewed)).isEqualTo("hello");
    }
  }

  @Test
  void bothSidesNeedACommonGroupForTheKeyExchange() throws Exception {
    listen(withGroups("secp384r1", "secp521r1"));
    assertThat(echo(withGroups("secp384r1"))).isEqualTo("hello");
    assertThatThrownBy(() -> echo(withGroups("x25519"))).isInstanceOf(ExecutionException.class);
  }

  private RpcTls withGroups(String... groups) {
    return new RpcTls(
        member,
        true,
        true,
        List.of(),
        List.of(),
        List.of(groups),
        null,
        RpcTls.CallerPolicy.ALL_SERVERS);
  }

  private RpcTls limited(List<String> protocols, List<String> suites) {
    return new RpcTls(
        member, true, true, protocols, suites, List.of(), null, RpcTls.CallerPolicy.ALL_SERVERS);
  }

  private void listen(RpcTls tls) throws IOException {
    listen(tls, LONG_TIMEOUT);
  }

  private void listen(RpcTls tls, RpcLimits limits) throws IOException {
    listen(() -> Optional.of(tls), limits);
  }

  private void listen(Supplier<Optional<RpcTls>> tls, RpcLimits limits) throws IOException {
    server =
        RpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), methods, tls, limits);
  }

  private void assertUnreachable(RpcTls tls) {
    assertThatThrownBy(() -> echo(tls))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNREACHABLE));
  }

  private String echo(RpcTls tls) throws Exception {
    try (var client = RpcConnections.start("test", () -> Optional.of(tls), LONG_TIMEOUT)) {
      return echo(client);
    }
  }

  private String echo(RpcClient client) throws Exception {
    return client
        .call(server.address(), "echo", Bytes.utf8("hello"), Duration.ofSeconds(20))
        .get(20, SECONDS)
        .toUtf8();
  }

  private String stream(RpcTls tls) throws Exception {
    try (var client = RpcConnections.start("test", () -> Optional.of(tls), LONG_TIMEOUT)) {
      return stream(client);
    }
  }

  private String stream(RpcClient client) throws Exception {
    try (InputStream answer =
        client.exchange(
            server.address(), "echo", new ByteArrayInputStream("hello".getBytes(UTF_8)))) {
      return new String(answer.readAllBytes(), UTF_8);
    }
  }

  /// A new context whose certificate only contexts with the same name trust.
  private static SSLContext context(String name) throws Exception {
    Path file = directory.resolve(name + ".pem");
    if (!Files.exists(file)) {
      Identity identity = Identity.selfSigned(name, Identity.names(name));
      Files.writeString(file, identity.certificatePem() + identity.keyPem());
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        PemStores.keys(file, file).getKeyManagers(),
        PemStores.trust(file.toString(), "").getTrustManagers(),
        null);
    return context;
  }

  /// Collects the messages about handshakes until it is closed.
  private static final class TlsLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("agent.tls");

    TlsLog() {
      start();
      logger.setLevel(Level.DEBUG);
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      lines.add(event.getLevel() + " " + event.getKeyValuePairs());
    }

    @Override
    public void close() {
      logger.detachAppender(this);
      logger.setLevel(null);
    }
  }

  private static RpcTls tls(
      SSLContext context,
      boolean verifyIncoming,
      boolean verifyOutgoing,
      RpcTls.@Nullable ServerName name) {
    return new RpcTls(
        context,
        verifyIncoming,
        verifyOutgoing,
        List.of(),
        List.of(),
        List.of(),
        name,
        RpcTls.CallerPolicy.ALL_SERVERS);
  }
}
