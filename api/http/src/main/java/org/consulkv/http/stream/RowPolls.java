package org.consulkv.http.stream;

import java.time.Duration;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceChanges;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.PassingChanges;
import org.consulkv.state.kv.Key;

/// Answers the polls of streams that follow a view, on a server or on a client agent: now, or after
/// the next change.
public final class RowPolls {
  /// Marks a poll that does not wait. It is still a blocking query, so that a client agent answers
  /// it from the view from which it will continue.
  static final String AT_ONCE = "stream-at-once";

  private RowPolls() {}

  /// Answers a request for a service with `?changes`.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if it is no poll of a stream, or asks
  ///   for something that changes cannot have
  public static void ofService(
      ReadHandler reading,
      ApiRequest request,
      ReadOptions options,
      HealthReads.Instances selection) {
    if (selection.target() != HealthReads.Target.DIRECT) {
      throw ApiRequest.badRequest("Cannot specify ?changes except for /v1/health/service");
    }
    if (!request.query().has(ChangePoll.AFTER)) {
      throw ApiRequest.badRequest(
          "?changes needs a stream: send the header Accept: " + EventFormat.NDJSON.mediaType());
    }
    if (request.query().has(Parameter.NEAR) || request.query().has(Parameter.DETAILS_HEALTH)) {
      throw ApiRequest.badRequest(
          "Cannot specify ?near or ?details with ?changes; remove ?changes to get whole results");
    }
    ChangeId after = ChangePoll.positionOf(request);
    reading.answer(
        request,
        options,
        query(reading, request, options, after.index()),
        new InstanceChanges(selection, after.index(), after.scope()),
        new RowEvents.Instances(ChangePoll.formatOf(request)));
  }

  /// Answers a poll for the passing keys of a prefix. An agent that is behind the stream would take
  /// it back, so it does not answer.
  public static void ofPassingKeys(ReadHandler reading, ApiRequest request, ReadOptions options) {
    ChangeId after = ChangePoll.positionOf(request);
    reading.answer(
        request,
        options,
        query(reading, request, options, PassingChanges.UNCHANGED).staleFrom(after.index()),
        new PassingChanges(new Key(request.rest()), after.scope()),
        new RowEvents.Keys(ChangePoll.formatOf(request)));
  }

  private static QueryOptions query(
      ReadHandler reading, ApiRequest request, ReadOptions options, long seen) {
    QueryOptions query = options.query(ReadHandler.queryBytes(request));
    return options.blocks()
        ? query.blocking(
            request.query().has(AT_ONCE) ? 0 : seen,
            Duration.ofNanos(reading.waitNanos(options.maxWait())))
        : query;
  }
}
