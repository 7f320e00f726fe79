package org.consulkv.config.address;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.Ascii;

/// The attributes (`attr`) and arithmetic (`math`) of an address in a template.
final class AddressAttributes {
  private final InterfaceAddress address;
  private final int bits;
  private final BigInteger value;
  private final BigInteger size;
  private final BigInteger first;
  private final BigInteger last;

  AddressAttributes(InterfaceAddress address) {
    this.address = address;
    bits = address.address().getAddress().length * 8;
    value = new BigInteger(1, address.address().getAddress());
    size = BigInteger.ONE.shiftLeft(bits - address.prefixLength());
    first = value.subtract(value.mod(size));
    last = first.add(size).subtract(BigInteger.ONE);
  }

  /// @throws AddressException if the attribute is unknown
  String attribute(String name) {
    boolean ipv4 = address.isIpv4();
    boolean edges = ipv4 && address.prefixLength() < 31; // network and broadcast address
    return switch (Ascii.lower(name)) {
      case "address", "host" -> address.text();
      case "binary" -> padded(2, bits);
      case "first_usable" -> text(edges ? first.add(BigInteger.ONE) : first);
      case "flags" -> address.flags().stream().sorted().collect(Collectors.joining("|"));
      case "hex" -> padded(16, bits / 4);
      case "last_usable" -> text(edges ? last.subtract(BigInteger.ONE) : last);
      case "mask_bits" -> Integer.toString(address.prefixLength());
      case "name" -> address.name();
      case "netmask" -> text(BigInteger.ONE.shiftLeft(bits).subtract(size));
      case "network" -> text(first) + "/" + address.prefixLength();
      case "octets" ->
          IntStream.range(0, bits / 8)
              .mapToObj(i -> Integer.toString(address.address().getAddress()[i] & 0xff))
              .collect(Collectors.joining(" "));
      case "port" -> "0";
      case "size" -> size.toString();
      case "string" -> address.text() + "/" + address.prefixLength();
      case "type" -> ipv4 ? "IPv4" : "IPv6";
      default -> attributeOfIpVersion(name);
    };
  }

  private String attributeOfIpVersion(String name) {
    String lower = Ascii.lower(name);
    if (address.isIpv4() && lower.equals("broadcast")) {
      return text(last);
    }
    if (lower.equals(address.isIpv4() ? "uint32" : "uint128")) {
      return value.toString();
    }
    throw new AddressException(
        "unknown attribute \""
            + name
            + "\"; expected address, binary, broadcast (IPv4), first_usable, flags, hex, host,"
            + " last_usable, mask_bits, name, netmask, network, octets, port, size, string, type,"
            + " uint32 (IPv4) or uint128 (IPv6)");
  }

  /// Applies an arithmetic operation. `address` adds to the address itself. `network` adds to the
  /// first address of its network, or subtracts from the last one, and wraps around within the
  /// network.
  ///
  /// @param operand a number with its sign, such as `+2`
  /// @throws AddressException if the operation is unknown or the operand is invalid
  InterfaceAddress calculated(String operation, String operand) {
    if (!operand.matches("[-+]\\d{1,40}")) {
      throw new AddressException("math requires a number with a sign, not \"" + operand + "\"");
    }
    BigInteger number = new BigInteger(operand);
    BigInteger result =
        switch (Ascii.lower(operation)) {
          case "address" -> value.add(number).mod(BigInteger.ONE.shiftLeft(bits));
          case "network" -> {
            BigInteger start = operand.startsWith("-") ? last : first;
            yield first.add(start.add(number).subtract(first).mod(size));
          }
          default ->
              throw new AddressException(
                  "unknown math operation \"" + operation + "\"; expected address or network");
        };
    return new InterfaceAddress(
        address.name(),
        inet(result),
        address.prefixLength(),
        address.flags(),
        address.defaultRoute());
  }

  private String padded(int radix, int length) {
    String digits = value.toString(radix);
    return "0".repeat(length - digits.length()) + digits;
  }

  private String text(BigInteger number) {
    return AddressFormat.ip(inet(number));
  }

  private InetAddress inet(BigInteger number) {
    byte[] bytes = new byte[bits / 8];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = number.shiftRight(bits - 8 - 8 * i).byteValue();
    }
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new AddressException("not an address: " + number + ": " + e.getMessage());
    }
  }
}
