package org.consulkv.http.stream;

import java.util.List;
import java.util.Set;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.keyvalue.kv.ChangeId;

/// A stream of the changes below a key prefix. Servers answer its polls with encoded events
/// ([ChangePoll]).
///
/// Threading: confined to the connection's event loop.
final class ChangeStream extends EventStream {
  private static final Set<String> REPLACED = Set.of("index", "wait");

  /// With one of these, a read returns something else than all current entries below the prefix.
  private static final List<String> OTHER_RESULTS =
      List.of("keys", "at", "limit", "cursor", "count", "depth", "filter");

  ChangeStream(ApiRequest request, EventFormat format) {
    super(request, format);
    String header = request.header(LAST_EVENT_ID);
    String index = request.query().first(Parameter.INDEX);
    position =
        header.isEmpty()
            ? ChangeId.parse(index.isEmpty() ? "0" : index, "index").text()
            : ChangeId.parse(header, LAST_EVENT_ID).text();
  }

  static boolean isRequested(ApiRequest request) {
    return request.route().path().equals("/v1/kv/")
        && request.query().has(Parameter.RECURSE)
        && OTHER_RESULTS.stream().noneMatch(request.query()::has);
  }

  /// The value of `index` does not matter: it marks the poll as a blocking query.
  @Override
  String parameters(boolean blocks) {
    return (blocks ? "index=1&" : "")
        + (ChangePoll.AFTER + "=" + position + "&")
        + (ChangePoll.FORMAT + "=" + format.name() + "&")
        + request.query().rawWithout(REPLACED);
  }

  /// A poll for passing keys reads the whole prefix, and the next one is another query, so the
  /// pause of large blocking queries does not apply.
  @Override
  boolean pausesAfterChanges() {
    return request.query().has(Parameter.PASSING_KEY);
  }

  @Override
  boolean isResult(Response reply) {
    return reply.status() == 200 || reply.status() == 404;
  }

  @Override
  void deliver(Response reply) {
    String id = reply.headerValue(ChangePoll.LAST_ID);
    if (id.isEmpty()) {
      reply.release();
      end(501, "the server's release does not support streams of changes");
      return;
    }
    position = id;
    if (reply.isLong()) {
      transfer(reply, reply::writeBodyTo, this::proceed);
    } else {
      output().write(reply.takeBody());
      proceed();
    }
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
