package org.consulkv.config.address;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Set;
import org.consulkv.base.collection.HashTables;
import org.consulkv.net.AddressFormat;

/// An address of a network interface.
///
/// @param flags of `up`, `loopback`, `point-to-point`, `multicast`, `broadcast`
/// @param defaultRoute whether the machine's default route uses this interface
public record InterfaceAddress(
    String name, InetAddress address, int prefixLength, Set<String> flags, boolean defaultRoute) {

  public InterfaceAddress {
    flags = HashTables.copyOf(flags);
  }

  /// The numeric address, without a scope.
  public String text() {
    return AddressFormat.ip(address);
  }

  boolean isIpv4() {
    return address instanceof Inet4Address;
  }

  /// Whether the address is private: RFC 1918, shared address space (RFC 6598), or unique local
  /// (RFC 4193).
  boolean isPrivate() {
    byte[] bytes = address.getAddress();
    if (address instanceof Inet6Address) {
      return (bytes[0] & 0xfe) == 0xfc;
    }
    boolean shared = (bytes[0] & 0xff) == 100 && (bytes[1] & 0xc0) == 64;
    return address.isSiteLocalAddress() || shared;
  }

  /// Whether the address can be reached from the internet.
  boolean isPublic() {
    return !isPrivate() && !isLocal() && !address.isMulticastAddress();
  }

  /// Whether the address is loopback, link-local or unspecified.
  boolean isLocal() {
    return address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isAnyLocalAddress();
  }
}
