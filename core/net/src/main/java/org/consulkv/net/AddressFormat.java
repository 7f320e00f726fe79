package org.consulkv.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// Formats IP addresses and `host:port` in their canonical form, so that equal addresses have equal
/// text.
///
/// @see "RFC 5952, A Recommendation for IPv6 Address Text Representation"
public final class AddressFormat {
  private static final int GROUPS = 8;

  private AddressFormat() {}

  /// Returns `10.0.0.1` or `2001:db8::5`, without a scope.
  public static String ip(InetAddress address) {
    if (address instanceof Inet4Address) {
      return address.getHostAddress();
    }
    byte[] bytes = address.getAddress();
    int[] groups = new int[GROUPS];
    for (int i = 0; i < GROUPS; i++) {
      groups[i] = (bytes[2 * i] & 0xff) << 8 | (bytes[2 * i + 1] & 0xff);
    }
    int gapStart = -1;
    int gapLength = 1; // a single group of zeros is not shortened
    for (int i = 0; i < GROUPS; i++) {
      int length = zerosFrom(groups, i);
      if (length > gapLength) {
        gapStart = i;
        gapLength = length;
      }
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < GROUPS; i++) {
      if (i == gapStart) {
        text.append("::");
        i += gapLength - 1;
      } else {
        boolean first = text.isEmpty() || text.charAt(text.length() - 1) == ':';
        text.append(first ? "" : ":").append(Integer.toHexString(groups[i]));
      }
    }
    return text.toString();
  }

  private static int zerosFrom(int[] groups, int start) {
    int end = start;
    while (end < GROUPS && groups[end] == 0) {
      end++;
    }
    return end - start;
  }

  /// Whether both texts are IP addresses, and the same one. Names are not resolved. Those of IPv4
  /// must be spelled alike, because parsers disagree about forms such as `010.1`.
  public static boolean isSameIp(String first, String second) {
    if (first.isEmpty() || second.isEmpty()) {
      return false;
    }
    try {
      return InetAddress.ofLiteral(first).equals(InetAddress.ofLiteral(second))
          && (first.equals(second) || (first.contains(":") && second.contains(":")));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Returns `10.0.0.1:8300` or `[::1]:8300`. The host name of an unresolved address is kept.
  public static String hostPort(InetSocketAddress address) {
    String host = address.isUnresolved() ? address.getHostString() : ip(address.getAddress());
    return hostPort(host, address.getPort());
  }

  /// Joins host and port. A host that contains colons is put into brackets.
  public static String hostPort(String host, int port) {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
