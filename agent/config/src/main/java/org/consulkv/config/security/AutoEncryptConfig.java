package org.consulkv.config.security;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `auto_encrypt`: client agents get their certificates from the servers.
///
/// @param allowTls whether this server signs and accepts such certificates
/// @param caGeneration raising it on the servers replaces the authority that signs them
/// @param tls whether this client agent requests a certificate
/// @param dnsNames `dns_san`: names in the certificate in addition to `localhost`
/// @param addresses `ip_san`: addresses in addition to the loopback addresses
/// @param forRpc whether calls to servers use that certificate
/// @param forHttps whether the HTTPS listener uses it
public record AutoEncryptConfig(
    boolean allowTls,
    long caGeneration,
    boolean tls,
    List<String> dnsNames,
    List<String> addresses,
    boolean forRpc,
    boolean forHttps) {

  public static final AutoEncryptConfig DEFAULT = of(ConfigValues.defaults());

  public AutoEncryptConfig {
    dnsNames = List.copyOf(dnsNames);
    addresses = List.copyOf(addresses);
    if (caGeneration < 0) {
      throw new ConfigException("auto_encrypt.ca_generation cannot be negative");
    }
    requireValidNames(dnsNames, addresses);
  }

  static AutoEncryptConfig of(ConfigValues values) {
    boolean server = values.flag("server");
    var config =
        new AutoEncryptConfig(
            values.flag("auto_encrypt.allow_tls"),
            values.whole("auto_encrypt.ca_generation"),
            values.flag("auto_encrypt.tls"),
            values.texts("auto_encrypt.dns_san"),
            values.texts("auto_encrypt.ip_san"),
            TlsConfig.usesAutoCertificate(values, "internal_rpc"),
            TlsConfig.usesAutoCertificate(values, "https"));
    if (server && config.tls()) {
      throw new ConfigException("auto_encrypt.tls can only be used on a client.");
    }
    if (!server && config.allowTls()) {
      throw new ConfigException("auto_encrypt.allow_tls can only be used on a server.");
    }
    return config;
  }

  /// Checks the syntax and the number of the names for a certificate.
  ///
  /// @throws ConfigException with the key and the invalid value
  public static void requireValidNames(List<String> dnsNames, List<String> addresses) {
    AlternativeNames.requireValid(
        "auto_encrypt.dns_san", dnsNames, "auto_encrypt.ip_san", addresses);
  }
}
