package org.consulkv.protocol.watch;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.OptionalLong;
import org.consulkv.net.BulkInputStream;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Reads a stream of changes (docs/reference/streams.md) in groups: the changes of one write, or
/// the whole state from `reset` to `sync`. A new connection resumes behind the last group that was
/// [acknowledged][#acknowledge].
///
/// Threading: confined to one thread at a time.
public final class ChangeFeed {
  /// The interval of an agent that is not asked for another one.
  public static final Duration DEFAULT_HEARTBEAT = Duration.ofSeconds(30);

  private static final String NDJSON = "application/x-ndjson";

  private final Duration heartbeat;
  private String lastId = "";
  private String groupId = "";
  private String token = "";
  private @Nullable Line line;

  /// Collects one group. After a failure, the group is incomplete and must be discarded.
  public interface Group {
    /// Reads a line to its end, and returns at least the fields that control the stream.
    JsonObject parse(InputStream line) throws IOException, InterruptedException;

    /// Receives the event that was parsed last, if it is a `reset`, `put`, `delete` or `sync`.
    void add(JsonObject event) throws IOException;
  }

  /// The agent cannot stream these changes, so a retry is useless.
  public static final class Unsupported extends RuntimeException {
    private final boolean hasStreams;

    Unsupported(boolean hasStreams) {
      super(hasStreams ? "streams of these changes" : "streams");
      this.hasStreams = hasStreams;
    }

    /// Whether it streams whole results instead.
    public boolean hasStreams() {
      return hasStreams;
    }
  }

  public ChangeFeed(Duration heartbeat) {
    this.heartbeat = heartbeat;
  }

  /// Makes a new read into the request for the stream.
  public Request resuming(Request request) {
    token = request.transport().token();
    if (!heartbeat.equals(DEFAULT_HEARTBEAT)) {
      BlockingQuery.setHeartbeat(request, heartbeat);
    }
    request.header("Accept", NDJSON);
    return lastId.isEmpty() ? request : request.header("Last-Event-ID", lastId);
  }

  /// Continues with the response to that request, which the caller closes.
  public void open(Response response) throws IOException {
    response.expect(200, 404);
    if (!response.header("Content-Type").startsWith(NDJSON)) {
      throw new Unsupported(false);
    }
    response.setReadTimeout(heartbeat.plus(heartbeat).plus(heartbeat));
    line = new Line(response.body());
  }

  /// Whether the stream was opened with this token. If not, the caller connects again.
  public boolean hasToken(String current) {
    return token.equals(current);
  }

  /// Reads a group and returns its index, or returns empty after a heartbeat between groups.
  ///
  /// @throws EOFException if the agent has closed the stream
  /// @throws ClientError for an `error` event
  public OptionalLong read(Group group) throws IOException, InterruptedException {
    if (line == null) {
      throw new IllegalStateException("the stream is not open");
    }
    boolean isInGroup = false;
    while (true) {
      JsonObject event = group.parse(line.next());
      String type = event.text("Type");
      switch (type) {
        case "reset", "put", "delete", "sync" -> {
          isInGroup = true;
          group.add(event);
        }
        case "heartbeat" -> {
          if (!isInGroup) {
            lastId = event.text("ID");
            return OptionalLong.empty();
          }
        }
        case "result" -> throw new Unsupported(true);
        case "error" -> throw new ClientError(event.text("Message"));
        default -> {} // thresholds, and events of later releases
      }
      if (type.equals("sync") || event.isTrue("Last")) {
        groupId = event.text("ID");
        return OptionalLong.of(event.number("Index"));
      }
    }
  }

  /// Moves behind the last group. Without this call, the caller must connect again to continue.
  public void acknowledge() {
    lastId = groupId;
  }

  /// Makes the next connection start with the whole state.
  public void reset() {
    lastId = "";
  }

  /// One line after the other, of any length. An incomplete last one is an error.
  private static final class Line extends BulkInputStream {
    private final InputStream in;
    private final byte[] buffer = new byte[8192];
    private int start;
    private int limit;
    private boolean hasEnded;

    Line(InputStream in) {
      this.in = in;
    }

    InputStream next() {
      hasEnded = false;
      return this;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (!hasEnded && start >= limit) {
        start = 0;
        limit = in.read(buffer);
        if (limit < 0) {
          throw new EOFException("the agent closed the stream");
        }
      }
      int count = 0;
      while (!hasEnded && count < length && start < limit) {
        byte next = buffer[start++];
        hasEnded = next == '\n';
        if (!hasEnded) {
          into[offset + count++] = next;
        }
      }
      return count == 0 && hasEnded ? -1 : count;
    }
  }
}
