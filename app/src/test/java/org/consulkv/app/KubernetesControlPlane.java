package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.consulkv.base.pem.PemStores;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;

/// The real API server of Kubernetes with its etcd. Its directory has the certificates `ca.pem` and
/// `reader.pem`; the user `reader` also has the token `reader-token`.
///
/// Threading: confined to the thread of the test.
final class KubernetesControlPlane implements AutoCloseable {
  static final String CA = "certificate-authority: ca.pem";

  private final Path administrator;
  private final Path folder;
  private final List<Process> processes = new ArrayList<>();
  private final int port = FreePort.next();
  private final HttpClient http;

  KubernetesControlPlane(Path folder) throws IOException, GeneralSecurityException {
    this.folder = folder;
    TestCertificateAuthority authority = new TestCertificateAuthority(folder);
    authority.certify("api", "kubernetes.test");
    authority.certify("reader", "reader.test");
    Files.writeString(
        folder.resolve("tokens"), "admin-token,admin,1,system:masters\nreader-token,reader,2\n");
    administrator = kubeconfig(CA, "token: admin-token");
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        null, PemStores.trust(folder.resolve("ca.pem").toString(), "").getTrustManagers(), null);
    http = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
  }

  void startApiServer() throws IOException {
    String etcd = "http://127.0.0.1:" + FreePort.next();
    start(
        "etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s --listen-peer-urls=http://127.0.0.1:%2$d"
            .formatted(etcd, FreePort.next()));
    start(
        """
        kube-apiserver --etcd-servers=%s --secure-port=%d --bind-address=127.0.0.1
        --advertise-address=192.0.2.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/24
        --tls-cert-file=api.pem --tls-private-key-file=api-key.pem --client-ca-file=ca.pem
        --token-auth-file=tokens --authorization-mode=RBAC --disable-admission-plugins=ServiceAccount
        --service-account-issuer=test --service-account-key-file=api.pem
        --service-account-signing-key-file=api-key.pem\
        """
            .formatted(etcd, port));
    Await.until(Duration.ofMinutes(2), () -> readiness().equals("200 ok"), this::readiness);
  }

  /// Writes a configuration of `kubectl` with these further settings in YAML.
  Path kubeconfig(String cluster, String user) {
    try {
      return Files.writeString(
          Files.createTempFile(folder, "kubeconfig", ""),
          """
          current-context: test
          contexts: [{name: test, context: {cluster: test, user: test}}]
          clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", %s}}]
          users: [{name: test, user: {%s}}]
          """
              .formatted(port, cluster, user));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the output of `kubectl`.
  ///
  /// @param arguments in which `'` stands for `"`
  String kubectl(String arguments) {
    String options = "kubectl --cache-dir=cache --kubeconfig=" + administrator;
    try {
      Process process = command(options + " " + arguments.replace('\'', '"')).start();
      return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the output of `helm`.
  String helm(String arguments) throws IOException {
    ProcessBuilder helm = command("helm --kubeconfig=" + administrator + " " + arguments);
    helm.environment().put("HOME", folder.toString());
    return new String(helm.start().getInputStream().readAllBytes(), UTF_8);
  }

  /// Returns the status and body of the health endpoint, as `200 ok`, or the reason for having
  /// none.
  private String readiness() {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/readyz"))
            .header("Authorization", "Bearer admin-token")
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.statusCode() + " " + response.body().strip())
        .exceptionally(Throwable::toString)
        .join();
  }

  private void start(String line) throws IOException {
    processes.add(
        command(line).redirectOutput(folder.resolve(processes.size() + ".log").toFile()).start());
  }

  private ProcessBuilder command(String line) {
    List<String> words = new ArrayList<>(List.of(line.split("\\s+", -1)));
    words.set(0, Programs.executable(words.getFirst()));
    return new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
  }

  @Override
  public void close() {
    http.shutdownNow();
    processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
