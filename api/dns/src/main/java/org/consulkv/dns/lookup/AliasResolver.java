package org.consulkv.dns.lookup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Resolves aliases within the agent's domains, so that clients need not ask again.
final class AliasResolver {
  private final Zone zone;
  private final int depth;
  private final Function<Question, Answer> next;

  /// @param depth how many further aliases may be resolved
  /// @param next answers the question for the target of an alias
  AliasResolver(Zone zone, int depth, Function<Question, Answer> next) {
    this.zone = zone;
    this.depth = depth;
    this.next = next;
  }

  /// The alias, followed by the records of its target.
  RecordGroup followed(CNAMERecord alias, Question question) {
    List<Record> records = new ArrayList<>(List.of(alias));
    if (depth > 0
        && NodeAnswers.isAddressType(question.type())
        && zone.contains(alias.getTarget())) {
      records.addAll(resolve(question.of(alias.getTarget())));
    }
    return new RecordGroup(records, List.of());
  }

  /// The aliases and addresses of the target of an SRV record, if it is in the agent's domains.
  List<Record> addresses(Name host, Question question) {
    if (depth == 0 || !zone.contains(host)) {
      return List.of();
    }
    return resolve(new Question(host, Type.ANY, question.asker()));
  }

  /// A name has either one alias or addresses.
  private List<Record> resolve(Question question) {
    List<RecordGroup> choices = next.apply(question).choices();
    if (!choices.isEmpty() && choices.getFirst().records().getFirst() instanceof CNAMERecord) {
      return choices.getFirst().records();
    }
    return choices.stream()
        .map(choice -> choice.records().getFirst())
        .filter(Answer::isAddress)
        .limit(DnsLimits.ADDRESSES_PER_HOST)
        .toList();
  }
}
