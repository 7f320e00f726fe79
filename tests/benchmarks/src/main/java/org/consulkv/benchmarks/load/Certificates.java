package org.consulkv.benchmarks.load;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.consulkv.base.file.FileTrees;

/// An authority and the certificates of agents, as `consul tls` creates them: with P-256 keys, and
/// valid for 127.0.0.1.
///
/// Threading: immutable.
final class Certificates implements AutoCloseable {
  private final Path folder;
  private final SslContext nativeContext;

  record Pair(Path certificate, Path key) {}

  private Certificates(Path folder) throws IOException {
    this.folder = folder;
    nativeContext =
        builder(authority())
            .endpointIdentificationAlgorithm(null) // engines have no peer name, so none resumes
            .option(OpenSslContextOption.GROUPS, new String[] {"x25519", "secp256r1"})
            .build();
  }

  /// Creates the files in a temporary directory, which [#close] deletes.
  static Certificates create(Path consul) throws IOException {
    Path folder = Files.createTempDirectory("consul-certificates");
    for (String words : List.of("ca create", "cert create -server", "cert create -client")) {
      Stream<String> command = Stream.of(consul.toString(), "tls");
      var _ = Programs.run(folder, Stream.concat(command, Stream.of(words.split(" "))).toList());
    }
    return new Certificates(folder);
  }

  Path authority() {
    return folder.resolve("consul-agent-ca.pem");
  }

  Pair server() {
    return pair("dc1-server-consul-0");
  }

  Pair client() {
    return pair("dc1-client-consul-0");
  }

  private Pair pair(String name) {
    return new Pair(folder.resolve(name + ".pem"), folder.resolve(name + "-key.pem"));
  }

  /// Returns a context for the load generator. It uses BoringSSL where Netty has it, because the
  /// JDK's handshakes would take much of the CPU time that the agents need.
  SslContext nativeContext() {
    return nativeContext;
  }

  /// Returns a context for the JDK's clients.
  SSLContext jdkContext() throws IOException {
    return jdkContext(authority());
  }

  static SSLContext jdkContext(Path authority) throws IOException {
    return ((JdkSslContext) builder(authority).sslProvider(SslProvider.JDK).build()).context();
  }

  private static SslContextBuilder builder(Path authority) {
    return SslContextBuilder.forClient().trustManager(authority.toFile());
  }

  @Override
  public void close() throws IOException {
    FileTrees.delete(folder);
  }
}
