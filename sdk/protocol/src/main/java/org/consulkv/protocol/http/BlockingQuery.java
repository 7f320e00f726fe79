package org.consulkv.protocol.http;

import java.time.Duration;
import java.util.List;

/// What makes a read wait for a change. No other class of a client names these parameters.
///
/// @param name `index`, or `hash` for the data of an agent itself
/// @param cursor the index or the hash of the last response
/// @param maxWait after this time the agent answers without a change
public record BlockingQuery(String name, String cursor, Duration maxWait) {
  /// A wait that is not sent, so that the agent's `default_query_time` applies.
  public static final Duration AGENT_DEFAULT = Duration.ofDays(1);

  /// @param index unsigned; 0, which would not wait, becomes 1
  public static BlockingQuery afterIndex(long index, Duration wait) {
    return new BlockingQuery("index", Long.toUnsignedString(index == 0 ? 1 : index), wait);
  }

  public static BlockingQuery afterHash(String hash, Duration wait) {
    return new BlockingQuery("hash", hash, wait);
  }

  /// The wait of an acquisition in the queue of a lock, which has no cursor.
  public static BlockingQuery inQueue(Duration wait) {
    return new BlockingQuery("", "", wait);
  }

  /// Sets the interval of the heartbeats of a change stream, which the API takes as the wait.
  public static void setHeartbeat(Request stream, Duration interval) {
    stream.param("wait", interval.toMillis() + "ms");
  }

  public BlockingQuery waiting(Duration other) {
    return new BlockingQuery(name, cursor, other);
  }

  /// How long a healthy agent may hold the request: it adds up to a sixteenth to the wait.
  public Duration longest() {
    return maxWait.plusNanos(maxWait.toNanos() / 16);
  }

  /// Each as `name=value`. The wait is rounded up, because the API reads zero as "not set".
  public List<String> parameters() {
    String position = name + "=" + PercentEncoding.query(cursor);
    if (maxWait.equals(AGENT_DEFAULT)) {
      return List.of(position);
    }
    String wait = "wait=" + Math.max(1, maxWait.plusNanos(999_999).toMillis()) + "ms";
    return name.isEmpty() ? List.of(wait) : List.of(position, wait);
  }
}
