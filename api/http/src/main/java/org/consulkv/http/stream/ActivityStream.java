package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Set;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.cluster.activity.ActivityJson;
import org.consulkv.server.cluster.activity.ActivityPage;
import org.consulkv.server.cluster.activity.ActivityRead;
import org.consulkv.server.format.json.Json;
import org.consulkv.state.activity.Activity;
import tools.jackson.core.JsonGenerator;

/// A stream of the activity log, with one event for each row. Its position is the id of a row, and
/// its polls are reads of the next page, which are answered with encoded events.
///
/// Threading: confined to the connection's event loop.
public final class ActivityStream extends EventStream {
  public static final String PATH = "/v1/activity";

  /// The parameters that select the first rows, and those that each poll sets itself.
  private static final Set<String> REPLACED_AT_FIRST = Set.of("index", "wait", "cached");

  private static final Set<String> REPLACED =
      Set.of("index", "wait", "cached", "after", "latest", "limit", "since");

  ActivityStream(ApiRequest request, EventFormat format) {
    super(request, format);
    if (request.query().has(Parameter.INDEX)) {
      throw ApiRequest.badRequest(
          "Cannot specify ?index for a stream of the activity log; use ?after");
    }
    if (request.query().has(Parameter.BEFORE)) {
      throw ApiRequest.badRequest(
          "Cannot specify ?before for a stream of the activity log, which has no end; read pages"
              + " instead");
    }
    position = request.header(LAST_EVENT_ID);
    if (!position.matches("[0-9]{0,18}")) {
      throw ApiRequest.badRequest(
          "Invalid " + LAST_EVENT_ID + ": must be the ID of an event of this stream");
    }
  }

  /// Whether a request of the route is the poll of a stream.
  public static boolean isPoll(ApiRequest request) {
    return request.query().has(ChangePoll.FORMAT);
  }

  /// The format of the response to a poll.
  public static ResponseFormat<ActivityPage> eventsFor(ApiRequest poll) {
    return new Events(ChangePoll.formatOf(poll));
  }

  @Override
  String parameters(boolean blocks) {
    return (blocks ? "index=" + ActivityRead.NO_NEWS + "&" : "")
        + (ChangePoll.FORMAT + "=" + format.name() + "&")
        + (position.isEmpty()
            ? request.query().rawWithout(REPLACED_AT_FIRST)
            : Parameter.AFTER_ACTIVITY.key()
                + "="
                + position
                + "&"
                + request.query().rawWithout(REPLACED));
  }

  @Override
  boolean isResult(Response reply) {
    return reply.status() == 200;
  }

  @Override
  void deliver(Response reply) {
    position = reply.headerValue(ChangePoll.LAST_ID);
    passOn(reply);
  }

  private record Events(EventFormat format) implements ResponseFormat<ActivityPage> {

    @Override
    public byte[] headers(ActivityPage page) {
      return ("Content-Type: "
              + format.mediaType()
              + "\r\n"
              + (ChangePoll.LAST_ID_NAME + ": " + page.next() + "\r\n"))
          .getBytes(ISO_8859_1);
    }

    @Override
    public long expectedBytes(ActivityPage page) {
      return page.expectedBytes();
    }

    @Override
    public void write(ActivityPage page, boolean pretty, OutputStream out) throws IOException {
      Json.write(out, false, json -> write(json, page));
    }

    private void write(JsonGenerator json, ActivityPage page) {
      if (page.hasGap()) {
        String since = Instant.ofEpochMilli(page.completeSinceMillis()).toString();
        format.write(json, "gap", "", fields -> fields.writeStringProperty("CompleteSince", since));
      }
      for (Activity row : page.rows()) {
        format.write(
            json,
            "activity",
            Long.toString(row.id()),
            fields -> {
              fields.writeName("Row");
              ActivityJson.ROW.write(fields, row);
            });
      }
      if (page.rows().isEmpty()) {
        format.write(json, "heartbeat", Long.toString(page.next()), _ -> {});
      }
    }
  }
}
