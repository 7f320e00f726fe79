package org.consulkv.dns.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.node.outage.StaleRead;
import org.xbill.DNS.Record;

/// A forwarded question that gets its last answer if no server gives one.
///
/// @param maxAge what the DNS settings allow
/// @param sender calls a server; its argument is that of [#send]
record StaleQuestion(
    DnsQuery query,
    String token,
    String destination,
    Duration maxAge,
    Function<Boolean, CompletableFuture<Bytes>> sender)
    implements StaleRead {
  /// HAProxy repeats a question after 1 s, and other resolvers later.
  static final Duration TIMEOUT = Duration.ofMillis(800);

  /// The response depends on the length that the client accepts, but not on its address or flags.
  @Override
  public byte[] question() {
    Record asked = Objects.requireNonNull(query.question());
    return ("dns\n"
            + asked.getName().canonicalize()
            + "\n"
            + asked.getType()
            + " "
            + asked.getDClass()
            + " "
            + query.mostBytes()
            + " "
            + query.tcp())
        .getBytes(UTF_8);
  }

  @Override
  public Duration timeout() {
    return TIMEOUT;
  }

  @Override
  public boolean accepts(Bytes answer, Duration age) {
    return age.compareTo(maxAge) <= 0;
  }

  @Override
  public CompletableFuture<Bytes> send(boolean waits) {
    return sender.apply(waits);
  }

  @Override
  public Verdict judge(Bytes answer) {
    return new Verdict.Keep(
        Duration.ofMillis(DnsCalls.ASK.decodeResponse(answer).lastContactMillis()));
  }

  /// Never the token: this may end up in a log.
  @Override
  public String toString() {
    return "StaleQuestion[" + query.question() + "]";
  }
}
