package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.dns.lookup.Answer.Order;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Node;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Answers queries for the zone itself: its name servers and its SOA record.
final class ServerAnswers {
  private static final String SERVERS = "consul";

  private final Zone zone;
  private final Record soa;

  ServerAnswers(Zone zone, Record soa) {
    this.zone = zone;
    this.soa = soa;
  }

  Answer nameServers(CatalogReader catalog) {
    return new Answer(Rcode.NOERROR, servers(catalog), Order.ANY, 0, List.of(), List.of());
  }

  Answer startOfAuthority(CatalogReader catalog) {
    List<Record> authority = new ArrayList<>();
    List<Record> extras = new ArrayList<>();
    for (RecordGroup server : servers(catalog)) {
      authority.addAll(server.records());
      extras.addAll(server.extras());
    }
    return new Answer(
        Rcode.NOERROR, List.of(RecordGroup.of(soa)), Order.FIXED, 0, authority, extras);
  }

  /// Omits the read replicas from the servers, because they may be at another site, unless no voter
  /// would remain. Other services are unchanged.
  static InstanceSet withoutReplicas(String service, InstanceSet usable) {
    if (!FoldedName.same(service, SERVERS)) {
      return usable;
    }
    List<Health> voters = usable.instances().stream().filter(one -> !isReplica(one)).toList();
    return voters.isEmpty() ? usable : usable.with(voters);
  }

  private static boolean isReplica(Health server) {
    Map<String, String> meta = server.service().meta();
    return meta != null && "true".equals(meta.get("read_replica"));
  }

  private List<RecordGroup> servers(CatalogReader catalog) {
    List<RecordGroup> servers = new ArrayList<>();
    InstanceSet usable = catalog.health(SERVERS).admittedBy(HealthFilter.NOT_CRITICAL);
    for (Health server : withoutReplicas(SERVERS, usable).instances()) {
      server(server.node()).ifPresent(servers::add);
    }
    return servers;
  }

  private Optional<RecordGroup> server(Node node) {
    Optional<Name> name = zone.nodeName(node.name(), zone.datacenter());
    Optional<InetAddress> address =
        AddressSelector.parse(AddressSelector.of(node, Type.ANY, zone.isInOtherDatacenter(node)));
    return name.map(server ->
        new RecordGroup(
            List.of(zone.ns(server)),
            address
                .flatMap(ip -> AddressSelector.record(server, zone.nodeTtl(), ip, Type.ANY))
                .stream()
                .toList()));
  }
}
