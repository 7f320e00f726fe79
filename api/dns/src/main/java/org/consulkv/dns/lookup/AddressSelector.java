package org.consulkv.dns.lookup;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Selects the address under which a node or a service instance is returned.
final class AddressSelector {
  private static final String WAN = "wan";

  private AddressSelector() {}

  /// A node's address. Tagged addresses are preferred if they have the requested address family.
  ///
  /// @param otherDatacenter whether the client is in another datacenter, so that it needs the `wan`
  ///   address
  static String of(Node node, int type, boolean otherDatacenter) {
    Map<String, String> tagged = node.taggedAddresses();
    return tagged == null
        ? node.address()
        : chosen(tagged, type, otherDatacenter, String::isEmpty).orElse(node.address());
  }

  /// The address of a service instance, or of its node if it has none.
  static String of(Node node, Service service, int type, boolean otherDatacenter) {
    String own = own(service, type, otherDatacenter);
    return own.isEmpty() ? of(node, type, otherDatacenter) : own;
  }

  /// The port of a service instance. The `wan` address may have a port of its own.
  static int port(Service service, boolean otherDatacenter) {
    Map<String, Service.Address> tagged = service.taggedAddresses();
    return otherDatacenter && tagged != null
        ? find(tagged, WAN, AddressSelector::isEmpty)
            .map(Service.Address::port)
            .filter(port -> port != 0)
            .orElse(service.port())
        : service.port();
  }

  /// The instance as seen by clients of a named port; empty if it has none of that name. The ports
  /// of tagged addresses apply only to the default port.
  static Optional<Service> atPort(Service service, String name) {
    return service.ports().stream()
        .filter(named -> FoldedName.same(named.name(), name))
        .findFirst()
        .map(named -> named.isDefault() ? service : withPort(service, named.port()));
  }

  private static Service withPort(Service service, int port) {
    Map<String, Service.Address> tagged = new HashMap<>();
    if (service.taggedAddresses() != null) {
      service
          .taggedAddresses()
          .forEach((tag, at) -> tagged.put(tag, new Service.Address(at.address(), port)));
    }
    return service.toBuilder().port(port).taggedAddresses(tagged).build();
  }

  private static String own(Service service, int type, boolean otherDatacenter) {
    Map<String, Service.Address> tagged = service.taggedAddresses();
    return tagged == null
        ? service.address()
        : chosen(tagged, type, otherDatacenter, AddressSelector::isEmpty)
            .map(Service.Address::address)
            .orElse(service.address());
  }

  private static boolean isEmpty(Service.Address address) {
    return address.address().isEmpty();
  }

  private static <T> Optional<T> chosen(
      Map<String, T> tagged, int type, boolean otherDatacenter, Predicate<T> isEmpty) {
    if (otherDatacenter) {
      Optional<T> wan = inFamily(tagged, WAN, type, isEmpty).or(() -> find(tagged, WAN, isEmpty));
      if (wan.isPresent()) {
        return wan;
      }
    }
    return inFamily(tagged, "lan", type, isEmpty);
  }

  private static <T> Optional<T> inFamily(
      Map<String, T> tagged, String net, int type, Predicate<T> isEmpty) {
    Optional<T> v4 = type == Type.AAAA ? Optional.empty() : find(tagged, net + "_ipv4", isEmpty);
    return v4.isPresent() || type == Type.A ? v4 : find(tagged, net + "_ipv6", isEmpty);
  }

  private static <T> Optional<T> find(Map<String, T> tagged, String name, Predicate<T> isEmpty) {
    @Nullable T found = tagged.get(name);
    return Optional.ofNullable(found).filter(isEmpty.negate());
  }

  /// The record for an IP address; empty if its family does not match the type of the question.
  static Optional<Record> record(Name owner, long ttl, InetAddress address, int type) {
    boolean v4 = address instanceof Inet4Address;
    if (type == (v4 ? Type.AAAA : Type.A)) {
      return Optional.empty();
    }
    return Optional.of(
        v4
            ? new ARecord(owner, DClass.IN, ttl, address)
            : new AAAARecord(owner, DClass.IN, ttl, address));
  }

  static Optional<InetAddress> parse(String text) {
    return IpAddresses.parse(text);
  }
}
