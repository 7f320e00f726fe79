package org.consulkv.config;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;
import org.consulkv.config.TlsConfig.RpcTlsConfig;

/// Builds the TLS settings of HTTPS (`tls.https`) and of connections between agents
/// (`tls.internal_rpc`). What these do not set comes from `tls.defaults`, then from the deprecated
/// top-level keys.
final class TlsConfigBuilder {
  private final ConfigValues values;

  TlsConfigBuilder(ConfigValues values) {
    this.values = values;
  }

  TlsConfig https() {
    return listener("https", verifyIncoming("https", "verify_incoming_https"));
  }

  RpcTlsConfig rpc(boolean server) {
    AutoEncryptConfig auto = autoEncrypt(server);
    boolean hostname = flag("verify_server_hostname");
    boolean outgoing = hostname || flag("verify_outgoing") || auto.tls();
    TlsConfig certificates =
        listener("internal_rpc", verifyIncoming("internal_rpc", "verify_incoming_rpc"));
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

  /// A key for one listener, old or new, takes precedence over the keys for all listeners.
  private boolean verifyIncoming(String block, String oldKey) {
    boolean all =
        values.flag("tls.defaults.verify_incoming", values.flag("verify_incoming", false));
    return values.flag("tls." + block + ".verify_incoming", values.flag(oldKey, all));
  }

  private AutoEncryptConfig autoEncrypt(boolean server) {
    var config =
        new AutoEncryptConfig(
            values.flag("auto_encrypt.allow_tls", false),
            values.whole("auto_encrypt.ca_generation", 0),
            values.flag("auto_encrypt.tls", false),
            values.texts("auto_encrypt.dns_san", List.of()),
            values.texts("auto_encrypt.ip_san", List.of()),
            usesAutoCertificate("internal_rpc"),
            usesAutoCertificate("https"));
    if (server && config.tls()) {
      throw new ConfigException("auto_encrypt.tls can only be used on a client.");
    }
    if (!server && config.allowTls()) {
      throw new ConfigException("auto_encrypt.allow_tls can only be used on a server.");
    }
    return config;
  }

  /// By default, HTTPS prefers a configured certificate, and calls to servers do not.
  private boolean usesAutoCertificate(String block) {
    boolean byDefault = !block.equals("https") || text(block, "cert_file").isEmpty();
    return values.flag(
            "tls." + block + ".use_auto_cert", values.flag("tls.defaults.use_auto_cert", byDefault))
        && values.flag("auto_encrypt.tls", false);
  }

  private boolean flag(String name) {
    return values.flag(
        "tls.internal_rpc." + name, values.flag("tls.defaults." + name, values.flag(name, false)));
  }

  private TlsConfig listener(String block, boolean verify) {
    TlsConfig config =
        new TlsConfig(
            text(block, "cert_file"),
            text(block, "key_file"),
            text(block, "ca_file"),
            text(block, "ca_path"),
            verify,
            protocols(text(block, "tls_min_version")),
            suites(text(block, "tls_cipher_suites")));
    if (verify && config.caFile().isEmpty() && config.caPath().isEmpty()) {
      throw new ConfigException("verify_incoming set, and no CA certificate provided!");
    }
    if (verify && !config.hasCertificate() && !usesAutoCertificate(block)) {
      throw new ConfigException("verify_incoming set, and no Cert/Key pair provided!");
    }
    return config;
  }

  private String text(String block, String name) {
    String old = values.text(name, "");
    return values.text("tls." + block + "." + name, values.text("tls.defaults." + name, old));
  }

  private static List<String> protocols(String least) {
    return switch (Ascii.lower(least)) {
      case "", "tls_auto", "tlsv1_2", "tls12" -> TlsConfig.DEFAULT.protocols();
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
    return text.isBlank()
        ? List.of()
        : Stream.of(text.strip().split("\\s*,\\s*", -1))
            .map(TlsConfigBuilder::platformName)
            .toList();
  }

  /// Converts Consul's name of a cipher suite to Java's. They differ only for ChaCha20-Poly1305.
  private static String platformName(String suite) {
    return suite.endsWith("_POLY1305") ? suite + "_SHA256" : suite;
  }
}
