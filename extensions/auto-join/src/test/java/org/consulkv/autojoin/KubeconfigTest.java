package org.consulkv.autojoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubeconfigTest {
  @TempDir Path folder;

  @Test
  void usesTheServiceAccountInAPod() throws IOException {
    Files.writeString(folder.resolve("token"), "jwt");
    Files.writeString(folder.resolve("ca.crt"), "pem");
    Kubeconfig config =
        find(Map.of("HOME", folder.toString(), "KUBERNETES_SERVICE_HOST", "fd00::1"));

    assertThat(config.cluster().text("server")).isEqualTo("https://[fd00::1]:443");
    assertThat(config.cluster().content("certificate-authority")).contains("pem");
    assertThat(config.user().content("tokenFile")).contains("jwt");
  }

  @Test
  void mergesTheFilesOfTheVariable() throws IOException {
    Path first =
        Files.writeString(
            folder.resolve("a"), "current-context: b\nusers: [{name: u, user: {token: one}}]");
    Path second =
        Files.writeString(
            folder.resolve("b"),
            """
            current-context: a
            contexts: [{name: a}, {name: b, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {server: "https://c"}}]
            users: [{name: u, user: {token: two}}]
            """);
    Kubeconfig config = find(Map.of("KUBECONFIG", first + ":missing:" + second));

    assertThat(config.cluster().text("server")).isEqualTo("https://c");
    assertThat(config.user().text("token")).isEqualTo("one");
  }

  @Test
  void doesNotQuoteAMalformedFile() throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "token: [hidden");
    assertThatThrownBy(() -> find(Map.of("KUBECONFIG", file.toString())))
        .hasMessage(file + " is not valid YAML");
  }

  private Kubeconfig find(Map<String, String> variables) throws IOException {
    return KubernetesApi.configuration("", new Environment(variables), folder);
  }
}
