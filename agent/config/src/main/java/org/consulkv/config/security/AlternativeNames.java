package org.consulkv.config.security;

import java.net.InetAddress;
import java.util.List;
import org.consulkv.config.source.ConfigException;

/// Validates the subject alternative names that a configuration adds to a certificate.
final class AlternativeNames {
  private static final int MAX_NAMES = 100;

  private AlternativeNames() {}

  /// @throws ConfigException with the key and the invalid value
  static void requireValid(
      String dnsKey, List<String> dnsNames, String ipKey, List<String> addresses) {
    if (dnsNames.size() + addresses.size() > MAX_NAMES) {
      throw new ConfigException(
          dnsKey + " and " + ipKey + " have more than " + MAX_NAMES + " entries");
    }
    for (String name : dnsNames) {
      if (name.length() > 253 || !name.matches("(\\*\\.)?[\\w-]{1,63}(\\.[\\w-]{1,63})*")) {
        throw new ConfigException(dnsKey + ": \"" + name + "\" is not a DNS name");
      }
    }
    for (String address : addresses) {
      try {
        InetAddress _ = InetAddress.ofLiteral(address);
      } catch (IllegalArgumentException _) {
        throw new ConfigException(ipKey + ": \"" + address + "\" is not an IP address");
      }
    }
  }
}
