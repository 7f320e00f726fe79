package org.consulkv.http.stream;

import java.util.List;
import java.util.Set;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.keyvalue.kv.ChangeId;

/// A stream of the changes below a key prefix, or of a service. Its polls are answered with encoded
/// events ([ChangePoll], [RowPolls]).
///
/// Threading: confined to the connection's event loop.
final class ChangeStream extends EventStream {
  private static final Set<String> REPLACED = Set.of("index", "wait", "cached");

  /// Marks the response to a poll that has read much more than the changes.
  static final String COSTLY_NAME = "X-Consul-Stream-Costly";

  private static final Response.HeaderName COSTLY = Response.HeaderName.of(COSTLY_NAME);

  /// With one of these, a read returns something else than all current entries below the prefix.
  private static final List<String> OTHER_RESULTS =
      List.of("keys", "at", "limit", "cursor", "count", "depth", "filter");

  private final boolean mayUseView;
  private boolean wasCostly;

  ChangeStream(ApiRequest request, EventFormat format) {
    super(request, format);
    mayUseView = isOfService(request) || request.query().has(Parameter.PASSING_KEY);
    String header = request.header(LAST_EVENT_ID);
    String index = request.query().first(Parameter.INDEX);
    position =
        header.isEmpty()
            ? ChangeId.parse(index.isEmpty() ? "0" : index, "index").text()
            : ChangeId.parse(header, LAST_EVENT_ID).text();
  }

  static boolean isRequested(ApiRequest request) {
    return isOfPrefix(request) || isOfService(request);
  }

  private static boolean isOfService(ApiRequest request) {
    return request.route().path().equals("/v1/health/service/")
        && request.query().has(Parameter.CHANGES);
  }

  private static boolean isOfPrefix(ApiRequest request) {
    return request.route().path().equals("/v1/kv/")
        && request.query().has(Parameter.RECURSE)
        && OTHER_RESULTS.stream().noneMatch(request.query()::has);
  }

  /// The value of `index` does not matter: it marks the poll as a blocking query.
  @Override
  String parameters(boolean blocks) {
    return (blocks || mayUseView ? "index=1&" : "")
        + (mayUseView && !blocks ? RowPolls.AT_ONCE + "&" : "")
        + (ChangePoll.AFTER + "=" + position + "&")
        + (ChangePoll.FORMAT + "=" + format.name() + "&")
        + request.query().rawWithout(REPLACED);
  }

  /// A poll for passing keys or of a service reads all of them, and the next one is another query,
  /// so the pause of large blocking queries does not apply.
  @Override
  boolean pausesAfterChanges() {
    return wasCostly;
  }

  @Override
  boolean isResult(Response reply) {
    return reply.status() == 200;
  }

  @Override
  void deliver(Response reply) {
    if (hasMovedSincePoll() && reply.headerValue(ChangePoll.CONTINUED).isEmpty()) {
      // The gateway has forwarded the poll after an offer. Its target names the earlier position,
      // so
      // the response repeats events.
      reply.release();
      poll(true);
      return;
    }
    position = reply.headerValue(ChangePoll.LAST_ID);
    wasCostly = !reply.headerValue(COSTLY).isEmpty();
    passOn(reply);
  }

  /// Sends events without ending the poll, which this agent answers itself.
  ///
  /// @return false if nothing was sent, because the client is behind
  boolean offer(byte[] events, String lastId) {
    PacedResponse client = output();
    if (!client.isWritable()) {
      return false;
    }
    position = lastId;
    client.write(events);
    return true;
  }
}
