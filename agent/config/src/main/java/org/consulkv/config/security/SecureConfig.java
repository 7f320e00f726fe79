package org.consulkv.config.security;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigValues;

/// The keys `secure`, `secure_join`, `secure_dns_san` and `secure_ip_san`.
///
/// @param dnsNames additional names in this server's certificate
/// @param addresses additional IP addresses in this server's certificate
public record SecureConfig(
    boolean enabled, Optional<Path> joinFile, List<String> dnsNames, List<String> addresses) {
  private static final String DNS_KEY = "secure_dns_san";
  private static final String IP_KEY = "secure_ip_san";

  public SecureConfig {
    dnsNames = List.copyOf(dnsNames);
    addresses = List.copyOf(addresses);
    AlternativeNames.requireValid(DNS_KEY, dnsNames, IP_KEY, addresses);
  }

  public static SecureConfig of(ConfigValues values) {
    Optional<Path> joinFile = values.optionalText("secure_join").map(Path::of);
    boolean enabled = values.flag("secure") || joinFile.isPresent();
    for (String key : List.of(DNS_KEY, IP_KEY)) {
      if (!values.texts(key).isEmpty()) {
        values.require(enabled, key, "needs secure = true, which creates the certificate");
        values.require(
            values.flag("server"),
            key,
            "is for servers; on a client agent, set " + key.replace("secure_", "auto_encrypt."));
      }
    }
    return new SecureConfig(enabled, joinFile, values.texts(DNS_KEY), values.texts(IP_KEY));
  }
}
