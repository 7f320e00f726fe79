package org.consulkv.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs commands over TLS through the launcher, which gives them their own providers.
@ProcessTier
@EnabledOnOs(OS.LINUX)
class CommandTlsTest {
  private static final Identity.Extension NAME = Identity.names("localhost");

  private final Identity authority = Identity.selfSigned("authority", Identity.CA);
  private final Identity server = authority.issue("server", NAME);
  private final List<String> variables = new ArrayList<>();
  private Consumer<SSLParameters> settings = _ -> {};

  @TempDir private Path folder = Path.of("");

  /// @param openJars those of the command while its request was read; empty without a request
  private record Result(int status, String output, List<String> openJars) {}

  @ParameterizedTest
  @ValueSource(strings = {"CONSUL_CACERT", "SSL_CERT_FILE"})
  void sendsNothingToAnExpiredForeignForgedOrMisnamedServer(String variable) throws Exception {
    trust(variable);
    Identity forger = Identity.selfSigned("authority", Identity.CA);

    assertThat(reload(server).status()).isZero();
    assertRefused(authority.issueExpired(server, NAME), "has expired");
    assertRefused(Identity.selfSigned("other", Identity.CA).issue("a", NAME), "unknown authority");
    assertRefused(forger.issue("server", NAME), "unknown authority");
    assertRefused(authority.issue("server", Identity.names("other")), "not localhost");
    assertRefused(new Identity(forger.keys(), server.certificate()), "signature");
  }

  @Test
  void readsTheBundleOfTheMachineFromAPipe() throws Exception {
    String script = "exec env SSL_CERT_FILE=<(cat \"$0\") \"$@\"";
    Path bundle = write("ca.pem", authority.certificatePem());
    variables.addAll(List.of("bash", "-c", script, bundle.toString()));

    assertThat(reload(server).status()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {":/missing", "/missing:", "/a::/b", ":"})
  void doesNotTrustTheWorkingDirectoryForAnEmptyElement(String directories) throws Exception {
    write("ca.pem", authority.certificatePem());
    Path bundle = write("other.pem", Identity.selfSigned("other", Identity.CA).certificatePem());
    variables.addAll(
        List.of("--chdir=" + folder, "SSL_CERT_FILE=" + bundle, "SSL_CERT_DIR=" + directories));

    assertRefused(server, "unknown authority");
  }

  @Test
  void trustsAnAuthorityOfTheMachineThatIsNotInItsBundle() throws Exception {
    Path bundle = folder.resolve("bundle.pem");
    Files.writeString(bundle, Identity.selfSigned("authority", Identity.CA).certificatePem());
    Path directory = Files.createDirectory(folder.resolve("authorities"));
    Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
    variables.addAll(List.of("SSL_CERT_FILE=" + bundle, "SSL_CERT_DIR=" + directory));

    assertThat(reload(server).status()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "TLSv1.3, secp256r1, secp256r1",
    "TLSv1.3, secp384r1, secp521r1",
    "TLSv1.2, secp256r1, secp256r1"
  })
  void presentsACertificateWithEachProtocolAndCurve(String protocol, String group, String curve)
      throws Exception {
    trust("CONSUL_CACERT");
    var keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(new ECGenParameterSpec(curve));
    Identity client = authority.issue("client", keys.generateKeyPair());
    variables.add("CONSUL_CLIENT_CERT=" + write("client.pem", client.certificatePem()));
    variables.add("CONSUL_CLIENT_KEY=" + write("client-key.pem", client.keyPem()));
    settings =
        parameters -> {
          parameters.setProtocols(new String[] {protocol});
          parameters.setNamedGroups(new String[] {group});
          parameters.setNeedClientAuth(true);
        };

    Result result = reload(authority.issue("server", keys.generateKeyPair(), NAME));

    assertThat(result.status()).as(result.output()).isZero();
  }

  @Test
  void avoidsTheJarsTheTableOfP256AndUnusedProviders() throws Exception {
    trust("CONSUL_CACERT");
    Path log = folder.resolve("classes.log");
    variables.add("CONSUL_JAVA_OPTS=-Xlog:class+init:file=" + log);

    Result result = reload(server);

    assertThat(result.openJars()).isNotEmpty().noneMatch(jar -> jar.startsWith("jspecify"));
    assertThat(Files.readAllLines(log))
        .anyMatch(line -> line.contains("Initializing 'sun/security/ec/SunEC'"))
        .noneMatch(line -> line.matches(".*Initializing '.*(Secp256R1Generator|XMLDSigRI).*"));
  }

  private void assertRefused(Identity presented, String reason) throws Exception {
    Result result = reload(presented);
    assertThat(result.output()).contains(reason);
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.openJars()).as("a request arrived").isEmpty();
  }

  private void trust(String variable) throws Exception {
    variables.add(variable + "=" + write("ca.pem", authority.certificatePem()));
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private Result reload(Identity presented) throws Exception {
    var clients = new CertificateVerifier(List.of(authority.certificate()));
    var sockets = presented.context(clients).getServerSocketFactory();
    try (var listener =
        (SSLServerSocket) sockets.createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SSLParameters parameters = listener.getSSLParameters();
      settings.accept(parameters);
      listener.setSSLParameters(parameters);
      List<String> command = new ArrayList<>(List.of("env"));
      command.addAll(variables);
      command.add(System.getProperty("consul.dist") + "/bin/consul");
      command.addAll(List.of("reload", "-http-addr=https://localhost:" + listener.getLocalPort()));
      var builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().keySet().removeIf(name -> name.matches("(CONSUL|SSL)_.*"));
      Process process = builder.start();
      var served = new FutureTask<>(() -> serve(listener, process));
      Thread.ofVirtual().start(served);
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Result(process.waitFor(), output, served.get());
    }
  }

  private static List<String> serve(SSLServerSocket listener, Process client) throws IOException {
    try (var socket = (SSLSocket) listener.accept()) {
      try {
        socket.startHandshake();
      } catch (IOException _) {
        return List.of(); // the command reports why it has refused
      }
      assertThat(socket.getInputStream().read(new byte[8192])).isPositive();
      List<String> jars = new ArrayList<>();
      try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + client.pid() + "/fd"))) {
        for (Path descriptor : descriptors.toList()) {
          jars.add(Files.readSymbolicLink(descriptor).toFile().getName());
        }
      }
      socket
          .getOutputStream()
          .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
      return jars.stream().filter(name -> name.endsWith(".jar")).toList();
    }
  }
}
