package org.consulkv.dns.answer;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.consulkv.dns.message.TokenProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs that this agent's token for DNS left a query unanswered. Anybody can send queries, so each
/// problem is logged at most once in an interval, and never with a name.
///
/// Threading: thread-safe, without locks.
public final class TokenWarnings {
  static final Duration INTERVAL = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");

  private final LongSupplier nanos;
  private final Map<TokenProblem, AtomicLong> nextNanos = new EnumMap<>(TokenProblem.class);

  /// @param nanos monotonic time
  public TokenWarnings(LongSupplier nanos) {
    this.nanos = nanos;
    for (TokenProblem problem : TokenProblem.values()) {
      nextNanos.put(problem, new AtomicLong(nanos.getAsLong()));
    }
  }

  public void report(TokenProblem problem) {
    if (isDue(problem)) {
      LOG.atWarn()
          .addKeyValue("error", problem.text())
          .addKeyValue(
              "advice", "set acl.tokens.dns to a token with the templated policy builtin/dns")
          .log("a DNS answer may be empty because of ACLs");
    }
  }

  boolean isDue(TokenProblem problem) {
    long now = nanos.getAsLong();
    AtomicLong next = Objects.requireNonNull(nextNanos.get(problem));
    long due = next.get();
    return now - due >= 0 && next.compareAndSet(due, now + INTERVAL.toNanos());
  }
}
