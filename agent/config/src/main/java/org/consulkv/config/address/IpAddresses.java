package org.consulkv.config.address;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Parses and compares numeric IP addresses. Never resolves host names.
public final class IpAddresses {
  private static final Pattern V4 =
      Pattern.compile("(25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}");
  private static final Pattern V6 = Pattern.compile("[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

  private IpAddresses() {}

  /// Returns the address, or nothing if the text is not a numeric address.
  public static Optional<InetAddress> parse(String text) {
    if (!V4.matcher(text).matches() && !V6.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Whether the text is the wildcard address, `0.0.0.0` or `::`.
  public static boolean isAny(String text) {
    return parse(text).map(InetAddress::isAnyLocalAddress).orElse(false);
  }

  /// Whether a network such as `10.0.0.0/8` contains an address.
  ///
  /// @throws AddressException if `network` is not valid
  public static boolean contains(String network, InetAddress address) {
    return network(network).test(address);
  }

  /// Parses a network such as `10.0.0.0/8` to a test for its addresses.
  ///
  /// @throws AddressException if `network` is not valid
  public static Predicate<InetAddress> network(String network) {
    int slash = network.indexOf('/');
    Optional<InetAddress> base = parse(slash < 0 ? network : network.substring(0, slash));
    if (base.isEmpty()) {
      throw new AddressException(
          "invalid CIDR address: " + network + "; expected a network such as 10.0.0.0/8");
    }
    byte[] networkBytes = base.get().getAddress();
    int bits = slash < 0 ? networkBytes.length * 8 : bits(network, slash, networkBytes.length * 8);
    return address -> havePrefixInCommon(networkBytes, address.getAddress(), bits);
  }

  private static boolean havePrefixInCommon(byte[] networkBytes, byte[] addressBytes, int bits) {
    if (addressBytes.length != networkBytes.length) {
      return false;
    }
    for (int bit = 0; bit < bits; bit++) {
      int mask = 0x80 >> (bit & 7);
      if ((networkBytes[bit >> 3] & mask) != (addressBytes[bit >> 3] & mask)) {
        return false;
      }
    }
    return true;
  }

  private static int bits(String network, int slash, int most) {
    String text = network.substring(slash + 1);
    if (text.matches("\\d{1,3}") && Integer.parseInt(text) <= most) {
      return Integer.parseInt(text);
    }
    throw new AddressException(
        "invalid CIDR address: " + network + "; expected a network such as 10.0.0.0/8");
  }
}
