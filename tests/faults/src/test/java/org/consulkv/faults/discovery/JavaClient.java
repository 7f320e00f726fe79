package org.consulkv.faults.discovery;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.client.ConsulClient;
import org.consulkv.faults.node.Node;

/// The Java client of one application, with a token file.
///
/// Threading: one thread controls it; any thread may read its last error.
final class JavaClient implements AutoCloseable {
  private final HttpClient http =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
  private final Path tokenFile;
  private final ConsulClient consul;
  private String token = "";
  private volatile String lastError = "none";

  /// @param folder for the token file
  JavaClient(List<Node> agents, String datacenter, String token, Path folder) {
    try {
      tokenFile = Files.createTempFile(folder, "java", ".token");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    useToken(token);
    consul =
        ConsulClient.builder(
                agents.stream().map(it -> URI.create("http://" + it.httpAddress())).toList())
            .datacenter(datacenter)
            .tokenFile(tokenFile)
            .httpClient(http)
            .onError(error -> lastError = error + " at " + Journal.now())
            .build();
  }

  ConsulClient consul() {
    return consul;
  }

  String lastError() {
    return lastError;
  }

  /// Replaces the token file if the secret is new.
  void useToken(String secret) {
    if (secret.equals(token)) {
      return;
    }
    token = secret;
    try {
      Path next = tokenFile.resolveSibling(tokenFile.getFileName() + ".new");
      Files.move(Files.writeString(next, secret), tokenFile, ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Closes all sockets without a further request, as the kernel does for a killed process.
  @Override
  public void close() {
    http.shutdownNow();
    Thread.startVirtualThread(consul::close);
  }
}
