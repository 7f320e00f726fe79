package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consulkv.autojoin.Kubeconfig.Section;
import org.consulkv.base.http.HttpClients;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.pem.SystemAuthorities;
import org.consulkv.base.tls.CertificateVerifier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reads from the API server of Kubernetes, with a kubeconfig file or the pod's service account.
final class KubernetesApi {
  private static final Path SERVICE_ACCOUNT =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private final Section cluster;
  private final Map<String, String> headers = new HashMap<>();
  private final SSLContext tls;

  /// @param file the setting `kubeconfig`; empty for `KUBECONFIG` or `~/.kube/config`
  static KubernetesApi find(String file, Environment environment) throws IOException {
    return new KubernetesApi(configuration(file, environment, SERVICE_ACCOUNT));
  }

  static Kubeconfig configuration(String file, Environment environment, Path serviceAccount)
      throws IOException {
    if (!file.isEmpty()) {
      return Kubeconfig.read(List.of(environment.path(file)));
    }
    List<Path> files =
        Stream.of(environment.get("KUBECONFIG").orElse("~/.kube/config").split(":", -1))
            .map(environment::path)
            .filter(Files::isRegularFile)
            .toList();
    if (!files.isEmpty()) {
      return Kubeconfig.read(files);
    }
    String host =
        environment
            .get("KUBERNETES_SERVICE_HOST")
            .orElseThrow(
                () -> new IOException("not in a pod, and no kubeconfig file; set kubeconfig="));
    String port = environment.get("KUBERNETES_SERVICE_PORT").orElse("443");
    ObjectNode values =
        JsonNodeFactory.instance
            .objectNode()
            .put("server", "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port)
            .put("certificate-authority", "ca.crt")
            .put("tokenFile", "token");
    Section both = new Section(values, serviceAccount.resolve("token"));
    return new Kubeconfig(both, both);
  }

  private KubernetesApi(Kubeconfig config) throws IOException {
    cluster = config.cluster();
    Section user =
        config.user().values().hasNonNull("exec") ? runPlugin(config.user()) : config.user();
    String token =
        user.text("tokenFile").isEmpty()
            ? user.text("token")
            : user.content("tokenFile").orElseThrow();
    headers.put("Accept", "application/json");
    if (!token.isBlank()) {
      headers.put("Authorization", "Bearer " + token.strip());
    } else if (user.values().hasNonNull("auth-provider") || !user.text("username").isEmpty()) {
      throw new IOException(
          user.file()
              + ": auth-provider and username are not supported; use token, exec or a certificate");
    }
    try {
      tls = SSLContext.getInstance("TLS");
      tls.init(keys(user), new TrustManager[] {trust(cluster)}, null);
    } catch (GeneralSecurityException e) {
      throw new IOException(user.file() + ": cannot set up TLS: " + e.getMessage(), e);
    }
  }

  JsonNode get(String pathAndQuery) throws IOException {
    String server = cluster.text("server").replaceFirst("/$", "");
    PlatformRequest request =
        PlatformRequest.get(
            (server.contains("://") ? "" : "https://") + server + pathAndQuery, headers);
    if (cluster.text("proxy-url").isEmpty()) {
      return PlatformRequest.json(
          request.send(HttpClients.client(request.uri(), List.of()).sslContext(tls)));
    }
    URI proxy = PlatformRequest.uri(cluster.text("proxy-url"));
    if (!"http".equals(proxy.getScheme()) || proxy.getUserInfo() != null) {
      throw new IOException(cluster.file() + ": proxy-url must have the form http://HOST:PORT");
    }
    var address =
        new InetSocketAddress(proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort());
    HttpClient.Builder client =
        HttpClient.newBuilder().proxy(ProxySelector.of(address)).sslContext(tls);
    return PlatformRequest.json(request.sendWithoutProxyVariables(client, PlatformRequest.TIMEOUT));
  }

  /// Runs a credential plugin, as the managed services of the large clouds require.
  ///
  /// @return a user with the credentials that it printed
  private static Section runPlugin(Section user) throws IOException {
    JsonNode exec = user.values().path("exec");
    String program = exec.path("command").asString("");
    List<String> arguments = new ArrayList<>();
    arguments.add(program.contains("/") ? user.file().resolveSibling(program).toString() : program);
    exec.path("args").forEach(argument -> arguments.add(argument.asString("")));
    Map<String, String> variables = new HashMap<>();
    exec.path("env")
        .forEach(
            one -> variables.put(one.path("name").asString(""), one.path("value").asString("")));
    ObjectNode info = JsonNodeFactory.instance.objectNode();
    info.put("apiVersion", exec.path("apiVersion").asString("")).put("kind", "ExecCredential");
    info.putObject("spec").put("interactive", false);
    variables.put("KUBERNETES_EXEC_INFO", info.toString());

    JsonNode status =
        PlatformRequest.json(ExternalCommand.run(arguments, variables, ExternalCommand.TIMEOUT))
            .path("status");
    return new Section(
        JsonNodeFactory.instance
            .objectNode()
            .put("token", status.path("token").asString(""))
            .put(
                "client-certificate-data",
                status.path("clientCertificateData").asString("").getBytes(UTF_8))
            .put("client-key-data", status.path("clientKeyData").asString("").getBytes(UTF_8)),
        user.file());
  }

  private static KeyManager[] keys(Section user) throws IOException, GeneralSecurityException {
    Optional<String> certificate = user.content("client-certificate");
    if (certificate.isEmpty()) {
      return new KeyManager[0];
    }
    List<Certificate> chain = PlatformRequest.certificates(certificate.get(), user.file());
    return PemStores.keys(chain, user.content("client-key").orElse(""), user.file())
        .getKeyManagers();
  }

  private static TrustManager trust(Section cluster) throws IOException {
    if (cluster.values().path("insecure-skip-tls-verify").asBoolean(false)) {
      return new ServerVerifier(null, "");
    }
    Optional<String> authorities = cluster.content("certificate-authority");
    CertificateVerifier verifier =
        authorities.isEmpty()
            ? SystemAuthorities.verifier()
            : new CertificateVerifier(
                PlatformRequest.certificates(authorities.get(), cluster.file()));
    String name = cluster.text("tls-server-name");
    return name.isEmpty() ? verifier : new ServerVerifier(verifier, name);
  }
}
