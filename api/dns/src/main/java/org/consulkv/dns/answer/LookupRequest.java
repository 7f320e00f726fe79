package org.consulkv.dns.answer;

import java.util.Objects;
import java.util.Optional;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;

/// A client's query about a name in the agent's domains or about an address, with the configuration
/// at its arrival.
public record LookupRequest(
    Zone zone, DnsConfig config, DnsQuery query, Question question, Topic topic) {
  /// Encodes an answer for all queries with the same [general][DnsQuery#general] form.
  EncodedAnswer encode(DnsQuery general, Answer answer, ResponseBuilder builder) {
    return new EncodedAnswer(
        builder.answer(general, Objects.requireNonNull(general.question()), answer),
        Optional.of(answer).filter(_ -> builder.recursion() && answer.hasExternalTargets(zone)),
        builder,
        answer.order() == Answer.Order.NEAREST);
  }
}
