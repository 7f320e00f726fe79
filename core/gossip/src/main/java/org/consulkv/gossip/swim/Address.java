package org.consulkv.gossip.swim;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.net.AddressFormat;

/// The address on which a member listens, the same for UDP and TCP.
///
/// @param ip 4 or 16 bytes
/// @param port 0 to 65535
public record Address(Bytes ip, int port) implements Comparable<Address> {
  /// @param literal a literal IP address; host names are not resolved
  /// @throws IllegalArgumentException if it is not an IP address
  public static Address of(String literal, int port) {
    return new Address(Bytes.owning(InetAddress.ofLiteral(literal).getAddress()), port);
  }

  /// @param address must be resolved
  public static Address of(InetSocketAddress address) {
    return new Address(Bytes.owning(address.getAddress().getAddress()), address.getPort());
  }

  /// @throws IllegalArgumentException if [#ip] has neither 4 nor 16 bytes
  public InetSocketAddress toSocketAddress() {
    try {
      return new InetSocketAddress(InetAddress.getByAddress(ip.toArray()), port);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("invalid IP address: " + this, e);
    }
  }

  /// The literal IP address.
  public String host() {
    try {
      return AddressFormat.ip(InetAddress.getByAddress(ip.toArray()));
    } catch (UnknownHostException e) {
      return "invalid address of " + ip.length() + " bytes";
    }
  }

  /// `10.0.0.1:8301` or `[::1]:8301`.
  @Override
  public String toString() {
    return AddressFormat.hostPort(host(), port);
  }

  @Override
  public int compareTo(Address other) {
    return OrderedKey.compare(this, other);
  }
}
