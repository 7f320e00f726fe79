package org.consulkv.dns.lookup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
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
      next.apply(question.of(alias.getTarget())).choices().stream()
          .flatMap(choice -> choice.records().stream())
          .filter(record -> record.getType() != Type.TXT)
          .limit(Lookup.FOLLOWED_RECORDS)
          .forEach(records::add);
    }
    return new RecordGroup(records, List.of());
  }

  /// The addresses of the target of an SRV record, if it is in the agent's domains.
  List<Record> addresses(Name host, Question question) {
    if (depth == 0 || !zone.contains(host)) {
      return List.of();
    }
    return next.apply(new Question(host, Type.ANY, question.asker())).choices().stream()
        .flatMap(choice -> choice.records().stream())
        .filter(record -> record.getType() != Type.TXT)
        .limit(Lookup.FOLLOWED_RECORDS)
        .toList();
  }
}
