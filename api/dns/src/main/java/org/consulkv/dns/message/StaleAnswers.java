package org.consulkv.dns.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.consulkv.dns.lookup.Answer;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/// Marks last known answers as stale.
///
/// @see "RFC 8767, 4"
/// @see "RFC 8914, 4.4 and 4.20"
final class StaleAnswers {
  /// A TTL of zero would make every lookup ask again, at the worst time.
  private static final long MIN_TTL_SECONDS = 1;

  private static final int MAX_TTL_SECONDS = 30;

  /// The type and the class precede the TTL.
  private static final int TTL_OFFSET = 4;

  private StaleAnswers() {}

  static byte[] option(Answer answer) {
    return new ExtendedErrorCodeOption(
            answer.rcode() == Rcode.NXDOMAIN
                ? ExtendedErrorCodeOption.STALE_NXDOMAIN_ANSWER
                : ExtendedErrorCodeOption.STALE_ANSWER)
        .toWire();
  }

  static Answer withShortTtl(Answer answer) {
    List<Answer.RecordGroup> choices =
        answer.choices().stream()
            .map(choice ->
                new Answer.RecordGroup(
                    withShortTtl(choice.records()), withShortTtl(choice.extras())))
            .toList();
    return new Answer(
        answer.rcode(),
        choices,
        answer.order(),
        answer.most(),
        withShortTtl(answer.authority()),
        withShortTtl(answer.extras()));
  }

  private static List<Record> withShortTtl(List<Record> records) {
    return records.stream().map(StaleAnswers::withShortTtl).toList();
  }

  /// The library has no public way to change the TTL of a record.
  private static Record withShortTtl(Record record) {
    byte[] wire = record.toWire(Section.ANSWER);
    ByteBuffer.wrap(wire)
        .putInt(
            record.getName().length() + TTL_OFFSET,
            (int) Math.clamp(record.getTTL(), MIN_TTL_SECONDS, MAX_TTL_SECONDS));
    try {
      return Record.fromWire(wire, Section.ANSWER);
    } catch (IOException e) {
      throw new IllegalStateException("cannot decode an encoded record", e);
    }
  }
}
