package org.consulkv.checks.probe.network;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.text.ProbeTarget;

/// The addresses that the servers do not probe for keys: those of the server's own machine, and the
/// metadata services of clouds, which hand out the machine's credentials.
public final class RefusedAddresses {
  /// Metadata services outside the link-local networks, where most clouds have theirs.
  private static final Set<InetAddress> METADATA =
      Stream.of(
              "100.100.100.200", // Alibaba Cloud
              "100.96.0.96", // Volcengine
              "168.63.129.16", // Azure, the WireServer
              "192.0.0.192", // Oracle Cloud
              "fd00:c1::a9fe:a9fe", // Oracle Cloud
              "fd20:ce::254", // Google Cloud
              "fd00:a9fe:a9fe::1", // Akamai
              "fd00:42::42") // Scaleway
          .map(InetAddress::ofLiteral)
          .collect(Collectors.toUnmodifiableSet());

  /// `fd00:ec2::/32`: the metadata of EC2, the credentials of EKS pods, and other local services.
  private static final String AWS_PREFIX = "fd000ec2";

  /// A form of IPv6 addresses that leads to an IPv4 address.
  ///
  /// @param prefix in hexadecimal digits
  /// @param offset the position of the IPv4 address, in bytes
  private record Embedding(String prefix, int offset) {}

  private static final List<Embedding> EMBEDDINGS =
      List.of(
          new Embedding("00000000000000000000ffff", 12), // mapped, RFC 4291
          new Embedding("000000000000000000000000", 12), // compatible, RFC 4291
          new Embedding("0000000000000000ffff0000", 12), // translated, RFC 2765
          new Embedding("0064ff9b", 12), // NAT64, RFC 6052 and RFC 8215
          new Embedding("2002", 2)); // 6to4, RFC 3056

  private RefusedAddresses() {}

  /// Whether a target is refused without resolving its name. This only serves early errors: a probe
  /// checks every address to which it connects, also after a redirect.
  public static boolean containsTarget(String target) {
    String address = ProbeTarget.address(target);
    String host = address.replaceFirst(":[0-9]*$", "");
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return ProbeTarget.isLocal(address) || (literal != null && contains(literal));
  }

  static boolean contains(InetAddress address) {
    if (address.isLoopbackAddress()
        || address.isAnyLocalAddress()
        || address.isLinkLocalAddress()
        || METADATA.contains(address)) {
      return true;
    }
    byte[] bytes = address.getAddress();
    if (bytes.length == 4) {
      return bytes[0] == 0; // "this network", RFC 791
    }
    String digits = HexFormat.of().formatHex(bytes);
    return digits.startsWith(AWS_PREFIX)
        || EMBEDDINGS.stream()
            .anyMatch(form -> digits.startsWith(form.prefix) && contains(ipv4(bytes, form.offset)));
  }

  private static InetAddress ipv4(byte[] bytes, int offset) {
    try {
      return InetAddress.getByAddress(Arrays.copyOfRange(bytes, offset, offset + 4));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("four bytes are an address", e);
    }
  }
}
