package org.consulkv.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// Finds the addresses to connect to for a host that a user has named.
///
/// As in Consul, the unspecified address stands for loopback: `0.0.0.0` for 127.0.0.1, and `::` for
/// `::1` and then 127.0.0.1. It must not reach a socket, because the JDK would connect to the
/// address of the machine's name, and Netty to `::1` alone.
public final class Destinations {
  private static final InetAddress LOOPBACK_V4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress LOOPBACK_V6 = InetAddress.ofLiteral("::1");

  private Destinations() {}

  /// Returns at least one address, in the order to try. Blocks while it looks up a name.
  ///
  /// @param host empty for this machine
  public static List<InetAddress> resolve(String host) throws UnknownHostException {
    if (!isLiteral(host)) {
      NameCache.prepareLookUp();
    }
    return of(InetAddress.getAllByName(host));
  }

  private static boolean isLiteral(String host) {
    try {
      var _ = InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Replaces the unspecified address, and keeps all others.
  public static List<InetAddress> of(InetAddress... addresses) {
    List<InetAddress> all = new ArrayList<>();
    for (InetAddress address : addresses) {
      if (!address.isAnyLocalAddress()) {
        all.add(address);
      } else if (address instanceof Inet4Address) {
        all.add(LOOPBACK_V4);
      } else {
        all.add(LOOPBACK_V6);
        all.add(LOOPBACK_V4);
      }
    }
    return List.copyOf(all);
  }
}
