package org.consulkv.config.security;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.net.Ascii;

/// TLS settings of one listener. An empty string means "not set".
///
/// @param certFile PEM file with the certificate and intermediate certificates
/// @param keyFile PEM file with the certificate's private key
/// @param caFile PEM file with the trusted certificate authorities
/// @param caPath a directory of such files
/// @param verifyIncoming whether clients must have a certificate that one of the authorities issued
/// @param protocols enabled TLS versions, in Java's naming
/// @param cipherSuites enabled cipher suites before TLS 1.3; empty for Java's defaults
/// @param namedGroups enabled groups for the key exchange, in Java's naming; empty for its defaults
public record TlsConfig(
    String certFile,
    String keyFile,
    String caFile,
    String caPath,
    boolean verifyIncoming,
    List<String> protocols,
    List<String> cipherSuites,
    List<String> namedGroups) {
  public static final TlsConfig DEFAULT = https(ConfigValues.defaults());

  /// The cipher suites of TLS 1.3, which cannot be configured.
  private static final List<String> TLS_1_3_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /// The post-quantum group of Consul 2.1, which Java 25 does not have.
  private static final String HYBRID_GROUP = "X25519MLKEM768";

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
    namedGroups = List.copyOf(namedGroups);
  }

  public static TlsConfig https(ConfigValues values) {
    return listener(values, "https", "verify_incoming_https");
  }

  /// @param oldVerifyKey the older form of this listener's `verify_incoming`
  private static TlsConfig listener(ConfigValues values, String block, String oldVerifyKey) {
    boolean verify =
        values.flag(
            values.firstSet(
                "tls." + block + ".verify_incoming",
                oldVerifyKey,
                "tls.defaults.verify_incoming",
                "verify_incoming"));
    TlsConfig config =
        new TlsConfig(
            values.text(key(values, block, "cert_file")),
            values.text(key(values, block, "key_file")),
            values.text(key(values, block, "ca_file")),
            values.text(key(values, block, "ca_path")),
            verify,
            protocols(values.text(key(values, block, "tls_min_version"))),
            suites(values.text(key(values, block, "tls_cipher_suites"))),
            namedGroups(curves(values, block)));
    if (verify && config.caFile().isEmpty() && config.caPath().isEmpty()) {
      throw new ConfigException("verify_incoming set, and no CA certificate provided!");
    }
    if (verify && !config.hasCertificate() && !usesAutoCertificate(values, block)) {
      throw new ConfigException("verify_incoming set, and no Cert/Key pair provided!");
    }
    return config;
  }

  /// By default, HTTPS prefers a configured certificate, and calls to servers do not.
  static boolean usesAutoCertificate(ConfigValues values, String block) {
    String key = values.firstSet("tls." + block + ".use_auto_cert", "tls.defaults.use_auto_cert");
    boolean wanted =
        values.has(key)
            ? values.flag(key)
            : !block.equals("https") || values.text(key(values, block, "cert_file")).isEmpty();
    return wanted && values.flag("auto_encrypt.tls");
  }

  /// Returns the key that decides a setting: that of the listener, else that of `tls.defaults`,
  /// else the older one at the top level.
  private static String key(ConfigValues values, String block, String name) {
    return values.firstSet("tls." + block + "." + name, "tls.defaults." + name, name);
  }

  private static List<String> protocols(String least) {
    return switch (Ascii.lower(least)) {
      case "", "tls_auto", "tlsv1_2", "tls12" -> List.of("TLSv1.2", "TLSv1.3");
      case "tlsv1_3", "tls13" -> List.of("TLSv1.3");
      case "tlsv1_0", "tls10" -> List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");
      case "tlsv1_1", "tls11" -> List.of("TLSv1.1", "TLSv1.2", "TLSv1.3");
      default ->
          throw new ConfigException(
              "tls_min_version: value "
                  + least
                  + " not supported, please specify one of [TLS_AUTO,TLSv1_0,TLSv1_1,TLSv1_2,"
                  + "TLSv1_3]");
    };
  }

  private static List<String> suites(String text) {
    return names(text).stream().map(TlsConfig::platformName).toList();
  }

  private static List<String> names(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s*,\\s*", -1));
  }

  public static List<String> warnings(ConfigValues values) {
    return Stream.of("https", "internal_rpc")
            .anyMatch(block -> curves(values, block).contains(HYBRID_GROUP))
        ? List.of(
            "tls_ecdh_curves: "
                + HYBRID_GROUP
                + " is not available. Connections use the other groups, which are not post-quantum")
        : List.of();
  }

  private static List<String> curves(ConfigValues values, String block) {
    return names(
        values.text(
            values.firstSet("tls." + block + ".tls_ecdh_curves", "tls.defaults.tls_ecdh_curves")));
  }

  private static List<String> namedGroups(List<String> curves) {
    List<String> groups =
        curves.stream()
            .filter(curve -> !curve.equals(HYBRID_GROUP))
            .distinct()
            .map(TlsConfig::namedGroup)
            .toList();
    if (groups.isEmpty() && !curves.isEmpty()) {
      throw new ConfigException(
          "tls_ecdh_curves: " + HYBRID_GROUP + " is not available; add X25519 to the list");
    }
    return groups;
  }

  private static String namedGroup(String curve) {
    return switch (curve) {
      case "X25519" -> "x25519";
      case "P-256" -> "secp256r1";
      case "P-384" -> "secp384r1";
      case "P-521" -> "secp521r1";
      default ->
          throw new ConfigException(
              "tls_ecdh_curves: unsupported group \""
                  + curve
                  + "\"; expected X25519, P-256, P-384 or P-521");
    };
  }

  /// Converts Consul's name of a cipher suite to Java's. They differ only for ChaCha20-Poly1305.
  private static String platformName(String suite) {
    return suite.endsWith("_POLY1305") ? suite + "_SHA256" : suite;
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

    public static RpcTlsConfig of(ConfigValues values) {
      AutoEncryptConfig auto = AutoEncryptConfig.of(values);
      boolean hostname = values.flag(key(values, "internal_rpc", "verify_server_hostname"));
      boolean outgoing =
          hostname || values.flag(key(values, "internal_rpc", "verify_outgoing")) || auto.tls();
      TlsConfig certificates = listener(values, "internal_rpc", "verify_incoming_rpc");
      if (outgoing && certificates.caFile().isEmpty() && certificates.caPath().isEmpty()) {
        throw new ConfigException(
            (auto.tls() ? "auto_encrypt.tls" : "verify_outgoing")
                + " set, and no CA certificate provided!");
      }
      if (auto.allowTls() && !certificates.hasCertificate()) {
        throw new ConfigException("auto_encrypt.allow_tls set, and no Cert/Key pair provided!");
      }
      return new RpcTlsConfig(certificates, outgoing, hostname, auto);
    }
  }
}
