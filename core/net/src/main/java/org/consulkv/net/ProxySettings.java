package org.consulkv.net;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.consulkv.net.HttpProxy.Protocol;

/// Selects the proxy for a request by `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, or their
/// lower-case forms, as Go does. Requests to `localhost` and loopback addresses use no proxy.
///
/// Threading: immutable.
public final class ProxySettings {
  private final String http;
  private final String https;
  private final String exceptions;

  public ProxySettings(Map<String, String> environment) {
    http = variable(environment, "HTTP_PROXY");
    https = variable(environment, "HTTPS_PROXY");
    exceptions = variable(environment, "NO_PROXY");
  }

  private static String variable(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return (value.isEmpty() ? environment.getOrDefault(Ascii.lower(name), "") : value).strip();
  }

  /// Returns the proxy for a server; empty for a direct connection.
  ///
  /// @throws IOException if the variable that applies is malformed or names another kind of proxy
  public Optional<HttpProxy> select(boolean tls, HostPort target) throws IOException {
    String url = tls ? https : http;
    return url.isEmpty() || isDirect(target)
        ? Optional.empty()
        : Optional.of(parse(url, tls ? "HTTPS_PROXY" : "HTTP_PROXY"));
  }

  /// Errors do not repeat the URL, which may contain a password.
  private static HttpProxy parse(String url, String variable) throws IOException {
    String expected =
        variable
            + " must have the form SCHEME://[USER:PASSWORD@]HOST[:PORT], with http, https or"
            + " socks5";
    String[] parts = (url.contains("://") ? url : "http://" + url).split("://", 2);
    Protocol protocol =
        switch (Ascii.lower(parts[0])) {
          case "http" -> Protocol.HTTP;
          case "https" -> Protocol.HTTPS;
          case "socks5", "socks5h" -> Protocol.SOCKS5;
          default -> throw new ProxyException(expected);
        };
    int at = parts[1].lastIndexOf('@');
    String address = parts[1].substring(at + 1).replaceFirst("/.*", "");
    try {
      return new HttpProxy(
          protocol,
          HostPort.parse(address, protocol.defaultPort),
          parts[1].substring(0, Math.max(at, 0)));
    } catch (IllegalArgumentException _) {
      throw new ProxyException(expected);
    }
  }

  private boolean isDirect(HostPort target) {
    String host = Ascii.lower(target.host());
    Optional<InetAddress> address = HostNames.address(host);
    if (host.equals("localhost") || address.filter(InetAddress::isLoopbackAddress).isPresent()) {
      return true;
    }
    for (String each : Ascii.lower(exceptions).split(",", -1)) {
      // An entry with another port keeps it, and then matches nothing.
      String entry = each.strip().replaceFirst("^(\\[.*]|[^:]*):" + target.port() + "$", "$1");
      if (entry.equals("*")
          || (address.isPresent() ? isIn(address.get(), entry) : isIn(host, entry))) {
        return true;
      }
    }
    return false;
  }

  /// `example.com` stands for itself and its subdomains, `.example.com` only for the subdomains.
  private static boolean isIn(String host, String entry) {
    String domain = entry.startsWith("*.") ? entry.substring(1) : entry;
    return !domain.isEmpty()
        && (host.equals(domain) || host.endsWith(domain.startsWith(".") ? domain : "." + domain));
  }

  /// @param entry an address, or a network in CIDR notation
  private static boolean isIn(InetAddress address, String entry) {
    String[] parts = entry.split("/", 2);
    byte[] bytes = address.getAddress();
    byte[] network = HostNames.address(parts[0]).map(InetAddress::getAddress).orElse(new byte[0]);
    if (network.length != bytes.length || (parts.length == 2 && !parts[1].matches("\\d{1,3}"))) {
      return false;
    }
    int hostBits = parts.length == 1 ? 0 : bytes.length * Byte.SIZE - Integer.parseInt(parts[1]);
    return new BigInteger(1, bytes).xor(new BigInteger(1, network)).bitLength() <= hostBits;
  }
}
