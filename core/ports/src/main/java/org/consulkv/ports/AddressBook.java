package org.consulkv.ports;

import java.net.InetSocketAddress;
import java.util.Optional;

/// Finds the current address of a server by its node id. Addresses can change at any time.
@FunctionalInterface
public interface AddressBook {
  /// The address of the server port; empty if the server is unknown.
  Optional<InetSocketAddress> addressOf(String nodeId);

  /// Whether this server port may be called. It is false only in tests that cut links.
  default boolean isReachable(InetSocketAddress address) {
    return true;
  }
}
