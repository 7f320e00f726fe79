package org.consulkv.faults.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.pem.PemStores;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;

/// The secrets of secured nodes. All nodes of a test run share them.
public final class Credentials {
  public static final String TOKEN = "7b0c6a52-91f4-4d0e-8a3b-5c2e9d1f4a67";
  public static final Bytes GOSSIP_KEY = Bytes.utf8("0123456789abcdef");

  private static final Path FOLDER = createCertificates();

  private Credentials() {}

  /// The settings for access control, TLS between agents and gossip encryption. Client agents use
  /// `auto_encrypt`.
  static Map<String, String> options(boolean server) {
    return Map.of(
        "acl",
        """
        { enabled = true default_policy = "deny"
          tokens { initial_management = "%1$s" agent = "%1$s" } }
        """
            .formatted(TOKEN),
        "tls",
        tls(server ? certificate("server") : ""),
        "auto_encrypt",
        server ? "{ allow_tls = true }" : "{ tls = true }",
        "encrypt",
        '"' + Base64.getEncoder().encodeToString(GOSSIP_KEY.toArray()) + '"');
  }

  /// The setting `tls` for a server of the datacenter `dc2`.
  public static String tlsOfRemoteServer() {
    return tls(certificate("remote"));
  }

  private static String tls(String certificate) {
    return """
    { internal_rpc { ca_file = "%s/ca.pem" %s
      verify_incoming = true verify_server_hostname = true } }
    """
        .formatted(FOLDER, certificate);
  }

  private static String certificate(String role) {
    return "cert_file = \"%1$s.pem\" key_file = \"%1$s-key.pem\"".formatted(FOLDER.resolve(role));
  }

  /// The settings of a client agent of Consul 1.7 that replace `acl` and `tls`.
  static Map<String, String> optionsOfConsulAgent() {
    return Map.of(
        "acl",
        "{ enabled = true default_policy = \"deny\" tokens { agent = \"%s\" } }".formatted(TOKEN),
        "ca_file",
        "\"%s/ca.pem\"".formatted(FOLDER),
        "verify_outgoing",
        "true",
        "verify_server_hostname",
        "true");
  }

  /// Opens TLS connections to servers, with the certificate of a client agent or without any.
  public static SocketFactory sockets(boolean withCertificate) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          withCertificate
              ? PemStores.keys(FOLDER.resolve("client.pem"), FOLDER.resolve("client-key.pem"))
                  .getKeyManagers()
              : new KeyManager[0],
          PemStores.trust(FOLDER + "/ca.pem", "").getTrustManagers(),
          null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError("cannot read the certificates", e);
    }
  }

  private static Path createCertificates() {
    try {
      Path folder = Files.createTempDirectory("consul-certificates");
      folder.toFile().deleteOnExit();
      // With less, an agent that runs long enough logs that its certificate expires soon.
      Duration life = Duration.ofDays(365);
      KeyPair authority = Issuer.newKeys();
      Issuer issuer = Issuer.of("Test CA", authority);
      write(
          folder.resolve("ca.pem"),
          issuer.sign(
              CertificateRequest.ofAuthority("Test CA", life),
              authority.getPublic(),
              InstantSource.system()));
      for (String role : List.of("server", "client", "remote")) {
        KeyPair keys = Issuer.newKeys();
        String name = role.equals("remote") ? "server.dc2.consul" : role + ".dc1.consul";
        var request = CertificateRequest.ofAgent(role, List.of(name), List.of(), life);
        write(
            folder.resolve(role + ".pem"),
            issuer.sign(request, keys.getPublic(), InstantSource.system()));
        write(folder.resolve(role + "-key.pem"), Issuer.pem(keys.getPrivate()));
      }
      return folder;
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError("cannot create the certificates", e);
    }
  }

  private static void write(Path file, String pem) throws IOException {
    Files.writeString(file, pem).toFile().deleteOnExit();
  }
}
