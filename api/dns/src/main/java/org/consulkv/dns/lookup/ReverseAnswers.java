package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.util.Optional;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.ReverseMap;

/// Answers reverse lookups: with the first node that has the address, else the first service.
final class ReverseAnswers {
  private final Zone zone;

  ReverseAnswers(Zone zone) {
    this.zone = zone;
  }

  /// @return empty if no node and no service has the address
  Optional<Answer> answer(CatalogReader catalog, Name name) {
    return address(name)
        .flatMap(address -> node(catalog, address).or(() -> service(catalog, address)))
        .map(owner -> new PTRRecord(name, DClass.IN, 0, owner))
        .map(record -> Answer.of(java.util.List.of(RecordGroup.of(record))));
  }

  private static Optional<InetAddress> address(Name name) {
    try {
      return Optional.of(ReverseMap.fromName(name));
    } catch (java.net.UnknownHostException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private Optional<Name> node(CatalogReader catalog, InetAddress address) {
    return catalog
        .nodeAt(address.getHostAddress(), text -> is(text, address))
        .flatMap(node -> zone.nodeName(node.name(), zone.datacenter()));
  }

  private Optional<Name> service(CatalogReader catalog, InetAddress address) {
    return catalog
        .serviceAt(address.getHostAddress(), text -> is(text, address))
        .flatMap(service -> zone.serviceName(service.name(), zone.datacenter()));
  }

  /// An IPv4 address has one textual form, an IPv6 address has many.
  private static boolean is(String text, InetAddress address) {
    if (address instanceof java.net.Inet4Address) {
      return text.equals(address.getHostAddress());
    }
    return text.indexOf(':') >= 0
        && AddressSelector.parse(text).filter(address::equals).isPresent();
  }
}
