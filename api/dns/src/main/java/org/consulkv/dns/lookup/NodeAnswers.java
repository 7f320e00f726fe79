package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.dns.lookup.Answer.Order;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.state.catalog.Node;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Answers queries for an existing node: its address, and its metadata as TXT records.
final class NodeAnswers {
  private final Zone zone;
  private final AliasResolver aliases;

  NodeAnswers(Zone zone, AliasResolver aliases) {
    this.zone = zone;
    this.aliases = aliases;
  }

  Answer answer(Node node, Question question) {
    List<RecordGroup> choices = new ArrayList<>();
    if (isAddressType(question.type())) {
      address(node, question).ifPresent(choices::add);
    }
    List<Record> meta = NodeMetaRecords.records(question.name(), zone.nodeTtl(), node);
    boolean asked = question.type() == Type.TXT || question.type() == Type.ANY;
    if (asked) {
      meta.forEach(record -> choices.add(RecordGroup.of(record)));
    }
    boolean beside = !asked && isAddressType(question.type()) && zone.config().nodeMetaTxt();
    return new Answer(
        Rcode.NOERROR, choices, Order.FIXED, 0, List.of(), beside ? meta : List.<Record>of());
  }

  static boolean isAddressType(int type) {
    return type == Type.A || type == Type.AAAA || type == Type.ANY;
  }

  private Optional<RecordGroup> address(Node node, Question question) {
    String address = AddressSelector.of(node, question.type(), zone.isInOtherDatacenter(node));
    Optional<InetAddress> ip = AddressSelector.parse(address);
    Name owner = question.name();
    return ip.isPresent()
        ? AddressSelector.record(owner, zone.nodeTtl(), ip.get(), question.type())
            .map(RecordGroup::of)
        : Zone.hostName(address)
            .map(host ->
                aliases.followed(
                    new CNAMERecord(owner, DClass.IN, zone.nodeTtl(), host), question));
  }
}
