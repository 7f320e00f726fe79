package org.consulkv.config.address;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Lists the addresses of the machine's network interfaces.
public interface NetworkInterfaces {
  /// Returns all addresses in the order of the interfaces; for each interface, primary addresses
  /// first.
  List<InterfaceAddress> all();

  /// Returns the interfaces of the machine that this process runs on.
  static NetworkInterfaces ofThisMachine() {
    return NetworkInterfaces::read;
  }

  private static List<InterfaceAddress> read() {
    List<InterfaceAddress> all = new ArrayList<>();
    try {
      Set<String> defaults = withDefaultRoute();
      List<NetworkInterface> interfaces =
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList();
      for (NetworkInterface networkInterface : interfaces) {
        Set<String> flags = flags(networkInterface);
        // Java returns the addresses of an interface in reverse order
        for (java.net.InterfaceAddress address :
            networkInterface.getInterfaceAddresses().reversed()) {
          all.add(
              new InterfaceAddress(
                  networkInterface.getName(),
                  address.getAddress(),
                  address.getNetworkPrefixLength(),
                  flags,
                  defaults.contains(networkInterface.getName())));
        }
      }
    } catch (SocketException e) {
      throw new AddressException("listing network interfaces: " + e.getMessage());
    }
    return all;
  }

  /// Returns the names of interfaces with an IPv4 default route. Only Linux provides this table.
  private static Set<String> withDefaultRoute() {
    Path table = Path.of("/proc/net/route");
    if (!Files.isReadable(table)) {
      return Set.of();
    }
    try {
      return defaultRoutes(Files.readAllLines(table));
    } catch (IOException e) {
      throw new AddressException("reading " + table + ": " + e.getMessage());
    }
  }

  /// @param table lines of `interface destination gateway flags refcnt use metric mask …`
  static Set<String> defaultRoutes(List<String> table) {
    return table.stream()
        .map(line -> line.strip().split("\\s+", -1))
        .filter(
            route -> route.length > 7 && route[1].equals("00000000") && route[7].equals("00000000"))
        .map(route -> route[0])
        .collect(Collectors.toSet());
  }

  /// Java counts an interface as down while it has no carrier, such as a bridge without containers.
  /// Only Linux provides the flags, and they may be those of another network namespace.
  private static boolean isUpWithoutCarrier(NetworkInterface networkInterface) {
    Path folder = Path.of("/sys/class/net", networkInterface.getName());
    try {
      int index = Integer.parseInt(Files.readString(folder.resolve("ifindex")).strip());
      int flags = Integer.decode(Files.readString(folder.resolve("flags")).strip());
      return index == networkInterface.getIndex() && (flags & 1) != 0;
    } catch (IOException _) {
      return false;
    }
  }

  private static Set<String> flags(NetworkInterface networkInterface) throws SocketException {
    Set<String> flags = new HashSet<>();
    if (networkInterface.isUp() || isUpWithoutCarrier(networkInterface)) {
      flags.add("up");
    }
    if (networkInterface.isLoopback()) {
      flags.add("loopback");
    } else if (networkInterface.isPointToPoint()) {
      flags.add("point-to-point");
    } else {
      flags.add("broadcast");
    }
    if (networkInterface.supportsMulticast()) {
      flags.add("multicast");
    }
    return flags;
  }
}
