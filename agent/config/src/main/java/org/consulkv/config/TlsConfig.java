package org.consulkv.config;

import java.util.List;
import java.util.stream.Stream;

/// TLS settings of one listener. An empty string means "not set".
///
/// @param certFile PEM file with the certificate and intermediate certificates
/// @param keyFile PEM file with the certificate's private key
/// @param caFile PEM file with the trusted certificate authorities
/// @param caPath a directory of such files
/// @param verifyIncoming whether clients must have a certificate that one of the authorities issued
/// @param protocols enabled TLS versions, in Java's naming
/// @param cipherSuites enabled cipher suites before TLS 1.3; empty for Java's defaults
public record TlsConfig(
    String certFile,
    String keyFile,
    String caFile,
    String caPath,
    boolean verifyIncoming,
    List<String> protocols,
    List<String> cipherSuites) {
  public static final TlsConfig DEFAULT =
      new TlsConfig("", "", "", "", false, List.of("TLSv1.2", "TLSv1.3"), List.of());

  /// The cipher suites of TLS 1.3, which cannot be configured.
  private static final List<String> TLS_1_3_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /// Whether a certificate and its key are set. Without them, every handshake of a listener fails.
  public boolean hasCertificate() {
    return !certFile.isEmpty() && !keyFile.isEmpty();
  }

  /// Returns the cipher suites to enable; empty for Java's defaults.
  public List<String> enabledSuites() {
    return cipherSuites.isEmpty()
        ? List.of()
        : Stream.concat(cipherSuites.stream(), TLS_1_3_SUITES.stream()).distinct().toList();
  }

  public TlsConfig {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
  }

  /// TLS between agents: `tls.internal_rpc`, with `tls.defaults` for what it does not set.
  ///
  /// @param certificates this agent's certificate and the trusted authorities; its `verifyIncoming`
  ///   requires callers to have a certificate
  /// @param verifyOutgoing whether connections to other agents use TLS and verify their
  ///   certificates
  /// @param verifyServerHostname whether a server's certificate must be issued for
  ///   `server.DATACENTER.DOMAIN`
  public record RpcTlsConfig(
      TlsConfig certificates,
      boolean verifyOutgoing,
      boolean verifyServerHostname,
      AutoEncryptConfig autoEncrypt) {
    /// TLS is disabled.
    public static final RpcTlsConfig DEFAULT =
        new RpcTlsConfig(TlsConfig.DEFAULT, false, false, AutoEncryptConfig.DEFAULT);
  }
}
