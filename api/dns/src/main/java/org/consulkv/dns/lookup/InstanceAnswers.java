package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.dns.lookup.Answer.Order;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.state.HeapSize;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/// Answers queries for service instances: addresses, or SRV records with ports and weights.
///
/// Threading: confined to one lookup.
final class InstanceAnswers {
  private static final int PRIORITY = 1;
  private static final int MAX_WEIGHT = 65_535;

  /// Each instance repeats the metadata of its node. A response holds far less than this.
  private static final int MAX_META_BYTES = 2 << 20;

  private final Zone zone;
  private final AliasResolver aliases;
  private final Record soa;
  private final @Nullable Report report;
  private long metaBytes;

  /// Collects the instances on a node of this datacenter by their record, unless an instance on
  /// another node has the same record.
  record Report(String node, Map<Record, List<Health>> found) {}

  InstanceAnswers(Zone zone, AliasResolver aliases, Record soa, @Nullable Report report) {
    this.report = report;
    this.zone = zone;
    this.aliases = aliases;
    this.soa = soa;
  }

  Answer answer(InstanceSet found, Question question, long ttl, Order order) {
    List<Health> instances = found.instances();
    if (instances.isEmpty()) {
      return Answer.nothing(Rcode.NXDOMAIN, soa, order);
    }
    boolean srv = question.type() == Type.SRV;
    List<RecordGroup> choices = choices(instances, question, ttl);
    if (report != null) {
      report(instances, question, report);
    }
    if (choices.isEmpty()) {
      return Answer.nothing(Rcode.NOERROR, soa, order);
    }
    boolean alias = !srv && choices.getFirst().records().getFirst() instanceof CNAMERecord;
    int most = alias ? 1 : srv ? 0 : zone.config().addressLimit();
    return new Answer(
        Rcode.NOERROR, choices, order, most, List.of(), List.of(), false, found.belowThreshold());
  }

  private List<RecordGroup> choices(List<Health> instances, Question question, long ttl) {
    return question.type() == Type.SRV
        ? services(instances, question, ttl)
        : addresses(instances, question, ttl);
  }

  private void report(List<Health> instances, Question question, Report to) {
    Predicate<Health> isOnNode =
        one ->
            FoldedName.same(one.node().name(), to.node()) && zone.isLocal(datacenter(one.node()));
    List<Health> onNode = instances.stream().filter(isOnNode).toList();
    if (onNode.isEmpty()) {
      return;
    }
    Set<Record> ofOthers = records(instances.stream().filter(isOnNode.negate()).toList(), question);
    for (Health instance : onNode) {
      records(List.of(instance), question).stream()
          .filter(record -> !ofOthers.contains(record))
          .forEach(
              record -> to.found().computeIfAbsent(record, _ -> new ArrayList<>()).add(instance));
    }
  }

  private Set<Record> records(List<Health> instances, Question question) {
    return choices(instances, question, 0).stream()
        .map(choice -> choice.records().getFirst())
        .collect(Collectors.toSet());
  }

  private List<RecordGroup> addresses(List<Health> instances, Question question, long ttl) {
    List<RecordGroup> addresses = new ArrayList<>();
    List<RecordGroup> names = new ArrayList<>();
    Set<String> given = new HashSet<>();
    for (Health instance : instances) {
      String address = address(instance, question);
      if (!given.add(address)) {
        continue;
      }
      Optional<InetAddress> ip = AddressSelector.parse(address);
      if (ip.isEmpty()) {
        alias(address, question, ttl).ifPresent(names::add);
      } else if (takesAddresses(question.type())) {
        AddressSelector.record(question.name(), ttl, ip.get(), question.type())
            .map(RecordGroup::of)
            .ifPresent(addresses::add);
      }
    }
    // A name may have either one alias or addresses.
    return addresses.isEmpty() ? names : addresses;
  }

  /// Services have no TXT records. Like Consul, such a query is answered with addresses.
  private static boolean takesAddresses(int type) {
    return NodeAnswers.isAddressType(type) || type == Type.TXT;
  }

  /// An instance whose address is the requested name has the address of its node, because an alias
  /// would point to itself.
  private String address(Health instance, Question question) {
    Node node = instance.node();
    boolean otherDatacenter = zone.isInOtherDatacenter(node);
    String address = AddressSelector.of(node, instance.service(), question.type(), otherDatacenter);
    // The search for a letter avoids parsing every IPv4 address as a name.
    boolean circular =
        address.chars().anyMatch(Character::isLetter)
            && Zone.hostName(address).filter(question.name()::equals).isPresent();
    return circular ? AddressSelector.of(node, question.type(), otherDatacenter) : address;
  }

  private Optional<RecordGroup> alias(String host, Question question, long ttl) {
    return Zone.hostName(host)
        .map(target ->
            aliases.followed(new CNAMERecord(question.name(), DClass.IN, ttl, target), question));
  }

  private List<RecordGroup> services(List<Health> instances, Question question, long ttl) {
    List<RecordGroup> choices = new ArrayList<>(instances.size());
    Set<Record> given = new HashSet<>();
    Map<Name, List<Record>> hosts = new HashMap<>();
    for (Health instance : instances) {
      service(instance, question, ttl, hosts)
          .filter(choice -> given.add(choice.records().getFirst()))
          .map(choice -> withNodeMeta(choice, instance.node(), ttl))
          .ifPresent(choices::add);
    }
    return choices;
  }

  /// Adds the node's metadata under the node's name, whatever the target of the SRV record is.
  private RecordGroup withNodeMeta(RecordGroup choice, Node node, long ttl) {
    if (!zone.config().nodeMetaTxt() || node.meta() == null || metaBytes > MAX_META_BYTES) {
      return choice;
    }
    metaBytes += HeapSize.of(node.meta());
    List<Record> extras = new ArrayList<>(choice.extras());
    zone.nodeName(node.name(), datacenter(node))
        .ifPresent(name -> extras.addAll(NodeMetaRecords.records(name, ttl, node)));
    return new RecordGroup(choice.records(), extras);
  }

  /// @param hosts caches the addresses of host names that several instances share
  private Optional<RecordGroup> service(
      Health instance, Question question, long ttl, Map<Name, List<Record>> hosts) {
    Name owner = question.name();
    Node node = instance.node();
    String address = address(instance, question);
    Optional<InetAddress> ip = AddressSelector.parse(address);
    if (ip.isEmpty()) {
      return Zone.hostName(address)
          .map(host ->
              new RecordGroup(
                  List.of(record(instance, owner, ttl, host)),
                  hosts.computeIfAbsent(host, name -> aliases.addresses(name, question))));
    }
    boolean otherDatacenter = zone.isInOtherDatacenter(node);
    boolean byNode =
        address.equals(otherDatacenter ? AddressSelector.of(node, Type.SRV, true) : node.address());
    Optional<Name> target =
        byNode
            ? zone.nodeName(node.name(), datacenter(node))
            : zone.addressName(ip.get().getAddress(), datacenter(node));
    return target.map(name -> {
      List<Record> extras =
          AddressSelector.record(name, ttl, ip.get(), Type.ANY).map(List::of).orElse(List.of());
      return new RecordGroup(List.of(record(instance, owner, ttl, name)), extras);
    });
  }

  private SRVRecord record(Health instance, Name owner, long ttl, Name target) {
    int port =
        AddressSelector.port(instance.service(), zone.isInOtherDatacenter(instance.node()))
            & 0xffff;
    return new SRVRecord(owner, DClass.IN, ttl, PRIORITY, weight(instance), port, target);
  }

  /// An instance whose health status is `warning` has a separate weight.
  private static int weight(Health instance) {
    Service.Weights weights = instance.service().weights();
    boolean warning =
        instance.checks().stream().anyMatch(check -> check.status().equals(Check.WARNING));
    return Math.clamp(warning ? weights.warning() : weights.passing(), 0, MAX_WEIGHT);
  }

  private String datacenter(Node node) {
    return node.datacenter().isEmpty() ? zone.datacenter() : node.datacenter();
  }
}
