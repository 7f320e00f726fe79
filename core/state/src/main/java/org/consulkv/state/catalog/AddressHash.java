package org.consulkv.state.catalog;

import java.util.HexFormat;

/// A hash of an address that is the same for all ways to write it.
final class AddressHash {
  private AddressHash() {}

  /// The forms of an IPv6 address differ in case, in zeros, and in whether the last four bytes are
  /// decimal (RFC 4291, 2.2). So only its hexadecimal digits other than zero count.
  static int of(String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 0) {
      return address.hashCode();
    }
    int decimalStart = address.indexOf('.', colon) < 0 ? address.length() : colon + 1;
    int hash = 0;
    for (int at = 0; at < decimalStart; at++) {
      char next = address.charAt(at);
      hash = HexFormat.isHexDigit(next) ? add(hash, HexFormat.fromHexDigit(next)) : hash;
    }
    int octet = 0;
    for (int at = decimalStart; at <= address.length(); at++) {
      if (at == address.length() || address.charAt(at) == '.') {
        hash = add(add(hash, octet >> 4), octet & 15);
        octet = 0;
      } else {
        octet = 10 * octet + address.charAt(at) - '0';
      }
    }
    return hash;
  }

  private static int add(int hash, int digit) {
    return digit == 0 ? hash : 31 * hash + digit;
  }
}
