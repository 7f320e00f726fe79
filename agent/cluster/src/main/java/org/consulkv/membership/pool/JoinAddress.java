package org.consulkv.membership.pool;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.net.Destinations;
import org.consulkv.net.HostPort;

/// An address to join: `host`, `host:port` or `[v6]:port`, where the host is an address or a name.
///
/// @param host without brackets
record JoinAddress(String host, int port) {
  /// Callers of the API choose the names, and each lookup blocks a carrier of virtual threads.
  private static final Semaphore LOOKUPS = new Semaphore(16);

  /// @param defaultPort the port if the text has none
  /// @throws IllegalArgumentException if the port is invalid
  static JoinAddress parse(String text, int defaultPort) {
    HostPort address;
    try {
      address = HostPort.parse(text.strip(), defaultPort);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "address " + text + ": invalid port; expected a number from 1 to 65535", e);
    }
    if (address.port() == 0) {
      throw new IllegalArgumentException(
          "address " + text + ": invalid port; expected a number from 1 to 65535");
    }
    return new JoinAddress(address.host(), address.port());
  }

  /// Returns all addresses of the host. Blocks during the name lookup.
  ///
  /// @throws UnknownHostException if there are none
  List<Address> resolve() throws UnknownHostException {
    List<Address> all = new ArrayList<>();
    LOOKUPS.acquireUninterruptibly();
    try {
      for (InetAddress one : Destinations.resolve(host)) {
        all.add(new Address(Bytes.owning(one.getAddress()), port));
      }
    } finally {
      LOOKUPS.release();
    }
    return all;
  }
}
