package org.consulkv.config.address;

import static java.util.Map.entry;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.consulkv.base.text.Choices;

/// Special-purpose networks, by the number of the RFC that defines them.
///
/// @see "RFC 6890, tables 1 to 27"
final class SpecialNetworks {
  private static final Map<String, List<String>> BY_RFC =
      Map.ofEntries(
          entry("919", List.of("255.255.255.255/32")),
          entry("1112", List.of("240.0.0.0/4")),
          entry("1122", List.of("0.0.0.0/8", "127.0.0.0/8")),
          entry("1918", List.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")),
          entry("2544", List.of("198.18.0.0/15")),
          entry("2928", List.of("2001::/23")),
          entry("3056", List.of("2002::/16")),
          entry("3068", List.of("192.88.99.0/24")),
          entry("3849", List.of("2001:db8::/32")),
          entry("3927", List.of("169.254.0.0/16")),
          entry("4193", List.of("fc00::/7")),
          entry("4291", List.of("::/128", "::1/128", "fe80::/10")),
          entry("5737", List.of("192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24")),
          entry("6052", List.of("64:ff9b::/96")),
          entry("6598", List.of("100.64.0.0/10")),
          entry("6666", List.of("100::/64")));

  private static final List<String> NOT_FORWARDABLE =
      List.of("919", "1112", "1122", "2928", "3849", "3927", "4291", "5737");

  private SpecialNetworks() {}

  /// Whether an address is in a network that the RFC defines; 6890 stands for all of them.
  ///
  /// @throws AddressException if the RFC is unknown
  static boolean contains(String rfc, InetAddress address) {
    if (rfc.equals("6890")) {
      return IpAddresses.contains("192.0.0.0/24", address)
          || BY_RFC.keySet().stream().anyMatch(number -> contains(number, address));
    }
    List<String> networks = BY_RFC.get(rfc);
    if (networks == null) {
      throw new AddressException(
          "unknown RFC \""
              + rfc
              + "\"; expected 6890, "
              + Choices.list(new TreeSet<>(BY_RFC.keySet())));
    }
    return networks.stream().anyMatch(network -> IpAddresses.contains(network, address));
  }

  /// Whether routers forward packets to the address.
  static boolean isForwardable(InetAddress address) {
    return !IpAddresses.contains("192.0.0.0/24", address)
        && NOT_FORWARDABLE.stream().noneMatch(rfc -> contains(rfc, address));
  }
}
