package org.consulkv.config.api;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.config.address.AddressException;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `proxy_protocol`: the HTTPS port on which load balancers name the caller of each connection.
///
/// @param addresses empty if the port is disabled
/// @param networks those of the balancers, each an IP address or in CIDR notation
/// @param names the DNS names of further balancers
public record ProxyProtocolConfig(
    List<ListenAddress> addresses, List<String> networks, List<String> names) {
  private static final String PORT = "proxy_protocol.port";
  private static final String BALANCERS = "proxy_protocol.balancers";

  /// The last label starts with a letter, so that a mistyped IP address is not a name.
  private static final String DNS_NAME = "([\\w-]{1,63}\\.){0,20}[a-zA-Z][\\w-]{0,62}\\.?";

  public ProxyProtocolConfig {
    addresses = List.copyOf(addresses);
    networks = List.copyOf(networks);
    names = List.copyOf(names);
    networks.forEach(ProxyProtocolConfig::requireNetwork);
  }

  /// @param https the listeners of the HTTPS API, whose IP addresses the port shares
  public static ProxyProtocolConfig of(ConfigValues values, List<ListenAddress> https) {
    int port = values.integer(PORT);
    if (port < -1 || port == 0 || port > 65535) {
      throw ConfigException.about(
          PORT, PORT + " cannot be " + port + ". Must be -1 (off) or from 1 to 65535");
    }
    List<ListenAddress> addresses =
        https.stream()
            .<ListenAddress>mapMulti((address, found) -> {
              if (port > 0 && address instanceof ListenAddress.Tcp tcp) {
                found.accept(new ListenAddress.Tcp(tcp.host(), port));
              }
            })
            .toList();
    if (port > 0 && addresses.isEmpty()) {
      throw ConfigException.about(
          PORT, PORT + " serves HTTPS: set ports.https, and an IP address in addresses.https");
    }

    List<String> balancers = values.texts(BALANCERS);
    if (port > 0 && balancers.isEmpty()) {
      throw ConfigException.about(
          PORT, PORT + " would refuse everybody: list your load balancers in " + BALANCERS);
    }
    if (!balancers.isEmpty() && !values.has(PORT)) {
      throw ConfigException.about(BALANCERS, BALANCERS + " needs " + PORT + ", such as 8504");
    }
    return new ProxyProtocolConfig(
        addresses,
        balancers.stream().filter(it -> !it.matches(DNS_NAME)).toList(),
        balancers.stream().filter(it -> it.matches(DNS_NAME)).toList());
  }

  private static void requireNetwork(String text) {
    try {
      var _ = IpAddresses.network(text);
    } catch (AddressException _) {
      throw ConfigException.about(
          BALANCERS,
          BALANCERS
              + ": "
              + Quoting.go(text)
              + " is not an IP address, a network such as 10.0.0.0/28, or a DNS name");
    }
  }
}
