package org.consulkv.http.keyvalue.kv;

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
import org.consulkv.http.schema.Parameter;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.WriteSubject;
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

  /// The parameters that set the checks of a key.
  static final Parameter[] BINDING = {
    Parameter.CHECK,
    Parameter.HTTP,
    Parameter.TCP,
    Parameter.GRPC,
    Parameter.CHECK_TTL,
    Parameter.INTERVAL,
    Parameter.TIMEOUT,
    Parameter.GRACE,
    Parameter.TLS_SKIP_VERIFY,
    Parameter.GRPC_USE_TLS,
    Parameter.EXPECT_STATUS,
    Parameter.EXPECT_BODY,
    Parameter.REJECT_BODY,
    Parameter.DELETE_AFTER,
    Parameter.NO_CHECKS,
    Parameter.PROBE_FROM
  };

  private static final List<Parameter> LIST_OPTIONS =
      List.of(
          Parameter.LIMIT_KEYS,
          Parameter.CURSOR,
          Parameter.COUNT,
          Parameter.DEPTH,
          Parameter.FILTER_KEYS,
          Parameter.AT,
          Parameter.DETAILS);

  static boolean hasListOptions(QueryString query) {
    for (Parameter name : LIST_OPTIONS) {
      if (query.has(name)) {
        return true;
      }
    }
    return passing(query);
  }

  /// Reads `?passing`, which is true without a value. The history has no health.
  static boolean passing(QueryString query) {
    if (!query.has(Parameter.PASSING_KEY)) {
      return false;
    }
    refuseConflict(query, Parameter.PASSING_KEY, Parameter.AT);
    return flag(query, Parameter.PASSING_KEY);
  }

  /// Reads a parameter that is present. It is true without a value.
  static boolean flag(QueryString query, Parameter name) {
    String text = single(query, name);
    try {
      return text.isEmpty() || GoNumberParser.bool(name.key(), text);
    } catch (ApiException e) {
      throw invalid(name.key(), text, "true or false");
    }
  }

  /// @param reports as [KvListOptions#reports]
  static KvListOptions listOptions(
      Key prefix, QueryString query, Optional<Bytes> separator, boolean reports, Clock clock) {
    refuseConflict(query, Parameter.COUNT, Parameter.LIMIT_KEYS);
    refuseConflict(query, Parameter.DETAILS, Parameter.KEYS);
    refuseConflict(query, Parameter.DETAILS, Parameter.AT);
    boolean keysOnly = query.has(Parameter.KEYS);
    String text = single(query, Parameter.CURSOR);
    ListCursor cursor =
        text.isEmpty()
            ? null
            : ListCursor.parse(text, prefix)
                .orElseThrow(
                    () -> invalid("cursor", text, "the X-Consul-Next-Cursor of the same list"));
    if (cursor != null && (cursor.index() != 0) != query.has(Parameter.AT)) {
      throw ApiRequest.badRequest("Invalid cursor: use at for all pages or for none");
    }
    Filter<FilteredEntry> filter = FilteredEntry.parse(single(query, Parameter.FILTER_KEYS));
    if (query.has(Parameter.AT) && FilteredEntry.usesHealth(filter)) {
      throw ApiRequest.badRequest("Invalid filter: the history has no health; remove Health or at");
    }
    return new KvListOptions(
        prefix,
        keysOnly,
        query.has(Parameter.COUNT),
        query.has(Parameter.DETAILS),
        reports,
        passing(query),
        positive(query, Parameter.LIMIT_KEYS, Integer.MAX_VALUE),
        positive(query, Parameter.DEPTH, keysOnly && separator.isPresent() ? 1 : 0),
        separator.orElse(Bytes.utf8("/")),
        filter,
        cursor,
        query.has(Parameter.AT) ? point(query, clock) : null);
  }

  static void refuseConflict(QueryString query, Parameter... exclusive) {
    int found = 0;
    for (Parameter name : exclusive) {
      found += query.has(name) ? 1 : 0;
    }
    if (found > 1) {
      throw ApiRequest.badRequest("Conflicting flags: " + query.canonical());
    }
  }

  /// Reads `?ttl`; zero if it is missing.
  static Duration ttl(QueryString query) {
    return query.has(Parameter.TTL) ? ttl("ttl", single(query, Parameter.TTL)) : Duration.ZERO;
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
    String text = single(query, Parameter.AT);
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

  static int positive(QueryString query, Parameter name, int ifMissing) {
    if (!query.has(name)) {
      return ifMissing;
    }
    String text = single(query, name);
    long number = GoNumberParser.isUnsigned(text) ? Long.parseUnsignedLong(text) : 0;
    if (number < 1 || number > Integer.MAX_VALUE) {
      throw invalid(name.key(), text, "a number from 1 to " + Integer.MAX_VALUE);
    }
    return (int) number;
  }

  /// The value of a parameter that must not be repeated; empty if it is missing.
  static String single(QueryString query, Parameter name) {
    if (query.all(name).size() > 1) {
      throw ApiRequest.badRequest("Invalid " + name + ": given more than once");
    }
    return query.first(name);
  }

  static ApiException invalid(String name, String text, String expected) {
    return ApiRequest.badRequest(
        "Invalid " + name + " " + Quoting.go(text) + ": must be " + expected);
  }

  /// The subjects of a write of one key.
  static List<WriteSubject> subjects(ApiRequest request) {
    var key = new Key(request.rest());
    QueryString query = request.query();
    if (request.head().queuesForLock()) {
      return List.of(); // the end of its session must not wait for it
    }
    if (query.has(Parameter.RELEASE)) {
      return WriteSubject.release(key, query.first(Parameter.RELEASE));
    }
    return List.of(
        query.has(Parameter.ACQUIRE)
            ? WriteSubject.acquisition(key, query.first(Parameter.ACQUIRE))
            : WriteSubject.key(key));
  }

  static boolean namesSession(ApiRequest request) {
    QueryString query = request.query();
    return !query.isEmpty() && (query.has(Parameter.ACQUIRE) || query.has(Parameter.RELEASE));
  }
}
