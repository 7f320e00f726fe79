package org.consulkv.http.kv;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.server.keyvalue.kv.FilteredEntry;
import org.consulkv.server.keyvalue.kv.KvListOptions;
import org.consulkv.server.keyvalue.kv.ListCursor;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.Key;

/// Parses the parameters that Consul's key-value API does not have. Errors have status 400.
public final class KvParameters {
  private static final Duration MIN_TTL = Duration.ofMillis(1);
  private static final Duration MAX_TTL = Duration.ofDays(3650);

  private static final String POINTS =
      "an index, a time such as 2026-01-31T12:00:00Z, an age such as 5m or 48h, or now";

  private KvParameters() {}

  private static final List<String> LIST_OPTIONS =
      List.of("limit", "cursor", "count", "depth", "filter", "at", "details");

  static boolean hasListOptions(QueryString query) {
    for (String name : LIST_OPTIONS) {
      if (query.has(name)) {
        return true;
      }
    }
    return passing(query);
  }

  /// Reads `?passing`, which is true without a value. The history has no health.
  static boolean passing(QueryString query) {
    if (!query.has("passing")) {
      return false;
    }
    refuseConflict(query, "passing", "at");
    return flag(query, "passing");
  }

  /// Reads a parameter that is present. It is true without a value.
  static boolean flag(QueryString query, String name) {
    String text = single(query, name);
    try {
      return text.isEmpty() || GoNumberParser.bool(name, text);
    } catch (ApiException e) {
      throw invalid(name, text, "true or false");
    }
  }

  /// @param reports as [KvListOptions#reports]
  static KvListOptions listOptions(
      Key prefix, QueryString query, Optional<Bytes> separator, boolean reports, Clock clock) {
    refuseConflict(query, "count", "limit");
    refuseConflict(query, "details", "keys");
    refuseConflict(query, "details", "at");
    boolean keysOnly = query.has("keys");
    String text = single(query, "cursor");
    ListCursor cursor =
        text.isEmpty()
            ? null
            : ListCursor.parse(text, prefix)
                .orElseThrow(
                    () -> invalid("cursor", text, "the X-Consul-Next-Cursor of the same list"));
    if (cursor != null && (cursor.index() != 0) != query.has("at")) {
      throw ApiRequest.badRequest("Invalid cursor: use at for all pages or for none");
    }
    Filter<FilteredEntry> filter = FilteredEntry.parse(single(query, "filter"));
    if (query.has("at") && FilteredEntry.usesHealth(filter)) {
      throw ApiRequest.badRequest("Invalid filter: the history has no health; remove Health or at");
    }
    return new KvListOptions(
        prefix,
        keysOnly,
        query.has("count"),
        query.has("details"),
        reports,
        passing(query),
        positive(query, "limit", Integer.MAX_VALUE),
        positive(query, "depth", keysOnly && separator.isPresent() ? 1 : 0),
        separator.orElse(Bytes.utf8("/")),
        filter,
        cursor,
        query.has("at") ? point(query, clock) : null);
  }

  static void refuseConflict(QueryString query, String... exclusive) {
    int found = 0;
    for (String name : exclusive) {
      found += query.has(name) ? 1 : 0;
    }
    if (found > 1) {
      throw ApiRequest.badRequest("Conflicting flags: " + query.canonical());
    }
  }

  /// Reads `?ttl`; zero if it is missing.
  static Duration ttl(QueryString query) {
    return query.has("ttl") ? ttl("ttl", single(query, "ttl")) : Duration.ZERO;
  }

  /// @param name of the parameter or field
  public static Duration ttl(String name, String text) {
    Duration ttl;
    try {
      ttl = GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid(name, text, "a duration such as 30s");
    }
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw invalid(name, text, "between 1ms and 87600h");
    }
    return ttl;
  }

  /// Reads `?at`. An age counts back from now, so the point is fixed while a query blocks.
  static HistoryPoint point(QueryString query, Clock clock) {
    String text = single(query, "at");
    if (text.equals("now")) {
      return HistoryPoint.NOW;
    }
    if (GoNumberParser.isUnsigned(text)) {
      long index = Long.parseUnsignedLong(text);
      return HistoryPoint.ofIndex(index < 0 ? Long.MAX_VALUE : index);
    }
    if (!text.startsWith("-") && (text.endsWith("s") || text.endsWith("m") || text.endsWith("h"))) {
      return HistoryPoint.ofTime(clock.now().minus(age(text)).toEpochMilli());
    }
    try {
      // The plus sign of an offset arrives as a space unless the client escapes it.
      return HistoryPoint.ofTime(Instant.parse(text.replace(' ', '+')).toEpochMilli());
    } catch (DateTimeParseException | ArithmeticException e) {
      throw invalid("at", text, POINTS);
    }
  }

  private static Duration age(String text) {
    try {
      return GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid("at", text, POINTS);
    }
  }

  static int positive(QueryString query, String name, int ifMissing) {
    if (!query.has(name)) {
      return ifMissing;
    }
    String text = single(query, name);
    long number = GoNumberParser.isUnsigned(text) ? Long.parseUnsignedLong(text) : 0;
    if (number < 1 || number > Integer.MAX_VALUE) {
      throw invalid(name, text, "a number from 1 to " + Integer.MAX_VALUE);
    }
    return (int) number;
  }

  /// The value of a parameter that must not be repeated; empty if it is missing.
  static String single(QueryString query, String name) {
    if (query.all(name).size() > 1) {
      throw ApiRequest.badRequest("Invalid " + name + ": given more than once");
    }
    return query.first(name);
  }

  static ApiException invalid(String name, String text, String expected) {
    return ApiRequest.badRequest(
        "Invalid " + name + " " + Quoting.go(text) + ": must be " + expected);
  }
}
