package org.consulkv.http.stream;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceChanges;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.keyvalue.kv.ChangeId;

/// Answers the polls of streams of a service's changes: on a server, or from the view of a client
/// agent.
///
/// Threading: thread-safe.
public final class InstancePolls {
  /// Marks a poll that does not wait. It is a blocking query all the same, so that a client agent
  /// answers it from the view from which it will continue.
  static final String AT_ONCE = "stream-at-once";

  private final ReadHandler reading;
  private final ViewHistory history;

  /// @param ofServer empty on a client agent
  public InstancePolls(ReadHandler reading, Optional<ViewHistory> ofServer) {
    this.reading = reading;
    history = ofServer.orElseGet(() -> new ViewHistory(HeapShare.PASSING_SETS::bytes));
  }

  /// Answers a request with `?changes`, now or after the next change.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if it is no poll of a stream, or asks
  ///   for something that changes cannot have
  public void answer(ApiRequest request, ReadOptions options, HealthReads.Instances selection) {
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
    ChangeId after = ChangeId.parse(request.query().first(ChangePoll.AFTER), ChangePoll.AFTER);
    QueryOptions query = options.query(ReadHandler.queryBytes(request));
    if (options.blocks()) {
      query =
          query.blocking(
              request.query().has(AT_ONCE) ? 0 : after.index(),
              Duration.ofNanos(reading.waitNanos(options.maxWait())));
    }
    reading.answer(
        request,
        options,
        query,
        new InstanceChanges(selection, after.index(), after.scope(), history),
        new InstanceEvents(ChangePoll.formatOf(request)));
  }
}
