package org.consulkv.server.discovery.query;

import java.time.Duration;
import java.util.Map;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Redaction;
import org.consulkv.server.discovery.catalog.MetaValidator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.query.PreparedQuery;
import org.jspecify.annotations.Nullable;

/// Validates prepared queries, with Consul's error messages.
final class QueryValidator {
  private QueryValidator() {}

  /// @throws ApiException if a field is invalid
  static void check(PreparedQuery query) {
    if (query.name().isEmpty() && query.session().isEmpty() && !query.isTemplate()) {
      throw invalid("Must be bound to a session");
    }
    if (query.token().equals(Redaction.HIDDEN)) {
      throw invalid(
          "Bad Token '"
              + Redaction.HIDDEN
              + "', it looks like a query definition with a redacted token was submitted");
    }
    if (query.service().service().isEmpty()) {
      throw invalid("Must provide a Service name to query");
    }
    int nearest = query.service().failover().nearestN();
    if (nearest < 0) {
      throw invalid("Bad NearestN '" + nearest + "', must be >= 0");
    }
    checkMeta(query.service().nodeMeta());
    checkTtl(query.dnsTtl());
  }

  private static void checkTtl(String text) {
    if (text.isEmpty()) {
      return;
    }
    Duration ttl;
    try {
      ttl = GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid("Bad DNS TTL '" + text + "': " + e.getMessage());
    }
    if (ttl.isNegative()) {
      throw invalid("DNS TTL '" + ttl.toNanos() + "', must be >=0");
    }
  }

  private static void checkMeta(@Nullable Map<String, String> meta) {
    if (meta != null) {
      MetaValidator.problem(meta, true)
          .ifPresent(problem -> {
            throw invalid(problem);
          });
    }
  }

  private static ApiException invalid(String message) {
    return new ApiException(ErrorKind.REFUSED, "Invalid prepared query: " + message);
  }
}
