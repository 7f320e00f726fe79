package org.consulkv.dns.answer;

import java.util.Optional;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;

/// The response to the [general][DnsQuery#general] form of a query.
///
/// @param incomplete the answer, if it points to names that recursors must resolve
/// @param builder encodes that answer when it is complete
/// @param isNearest whether it is valid for one client only
public record EncodedAnswer(
    DnsResponse response, Optional<Answer> incomplete, ResponseBuilder builder, boolean isNearest)
    implements SharedAnswers.Value {
  @Override
  public int choiceCount() {
    return response.choices();
  }

  /// The records are objects, which need several times their encoded size.
  @Override
  public long heapBytes() {
    return (incomplete.isPresent() ? 8L : 4L) * response.bytes();
  }
}
