package org.consulkv.http.listener;

import java.time.Duration;

/// Limits of the HTTP listener that cannot be configured.
public final class HttpLimits {
  /// Pipelined requests of one connection that may wait before reading from it pauses.
  public static final int PIPELINED_REQUESTS = 64;

  /// Bytes of pipelined requests of one connection that may wait before reading from it pauses.
  public static final int PIPELINED_BYTES = 1 << 20;

  /// Requests, or frames of HTTP/2, that one connection may start before other connections of its
  /// event loop proceed.
  public static final int REQUESTS_PER_SLICE = 16;

  /// Time that these requests may take together.
  public static final Duration SLICE = Duration.ofMillis(1);

  /// Open streams of one HTTP/2 connection.
  public static final int STREAMS_PER_CONNECTION = 1000;

  /// Streams of one connection that may be reset within [#RESET_PERIOD]; with more, the connection
  /// is closed. A client can cancel all its blocking queries twice.
  public static final int RESETS = 2 * STREAMS_PER_CONNECTION;

  public static final Duration RESET_PERIOD = Duration.ofSeconds(10);

  /// How long a stream still counts for its client if it was reset while its handler was working.
  public static final Duration ABANDONED_STREAM = Duration.ofSeconds(1);

  /// Unsent bytes of a stream that do not count in the budget for output.
  public static final int UNSENT_STREAM_BYTES = 1024;

  /// Unsent bytes of an HTTP/2 connection at which reading from it pauses. Flow control keeps
  /// bodies below this, so only headers and replies to control frames reach it.
  public static final int UNSENT_FRAME_BYTES = 256 * 1024;

  /// Bytes of a body above its limit that are read and discarded, so that the connection can be
  /// reused.
  public static final long DISCARDED_BODY_BYTES = 4 << 20;

  /// Largest request body of a route that sets no other limit: the size of a command in the log.
  public static final long BODY_BYTES = 2 << 20;

  /// Largest request of a caller that is not known to have any permission.
  public static final int SMALL_REQUEST_BYTES = 64 * 1024;

  /// Heads up to this size are decoded at once; longer ones wait in [LongHeads].
  static final int SHORT_HEAD_BYTES = 8 * 1024;

  /// Header fields of one request, including its trailers.
  public static final int HEADER_FIELDS = 256;

  /// Characters of a `Content-Length`, which proxies may turn into a list of equal numbers.
  static final int CONTENT_LENGTH_CHARS = 256;

  /// Query parameters of one request.
  public static final int QUERY_PARAMETERS = 1000;

  /// Bytes of a streamed request body, or of an endless response, that are buffered.
  public static final int STREAMED_BYTES = 1 << 20;

  /// Response bodies above this size are streamed.
  public static final int WHOLE_ANSWER_BYTES = 1 << 20;

  /// Streamed response bodies are sent in pieces of this size.
  public static final int PIECE_BYTES = 64 * 1024;

  /// Bytes of a streamed response body that are written before the socket has taken them.
  public static final int AHEAD_BYTES = 2 * PIECE_BYTES;

  /// Error messages can quote the request or stored data, and are cut after so many characters.
  public static final int MESSAGE_CHARS = 8192;

  /// How long a client may read nothing of a streamed response, which keeps a state snapshot in
  /// memory. The same as nginx's `send_timeout`; Consul has no such limit. It is also the timeout
  /// of a [BodyStream].
  public static final Duration STALLED_CLIENT = Duration.ofSeconds(60);

  /// Shorter response bodies are not compressed.
  public static final int GZIP_MIN_BYTES = 1400;

  /// How long to wait, after the last response, until the client closes the connection.
  public static final Duration LINGER = Duration.ofSeconds(2);

  /// So many refused connections stay open for [#LINGER], each with a file descriptor. Further ones
  /// are closed at once, so their clients may see a reset instead of the response.
  public static final int MAX_LINGERING_REFUSALS = 256;

  /// A refusal under overload takes longer only if the event loop is late.
  static final Duration SLOW_REFUSAL = Duration.ofMillis(300);

  /// No client gives up on a request sooner.
  static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(100);

  /// Size of the queue of connections that were not accepted yet (`listen` backlog).
  public static final int BACKLOG = 4096;

  /// The [#BACKLOG] and the [#ACCEPTS] under [Congestion]. A long queue would hold only connections
  /// whose clients give up before they are accepted, and each of these comes back with a new one.
  /// These few are accepted in the next round of the loop, and keep that round short. So their
  /// clients get an answer in time, and keep their connections.
  static final int OVERLOAD_BACKLOG = 32;

  /// The same with TLS, for each event loop. A handshake costs as much as several refusals, and its
  /// client waits for two more rounds of the loop.
  static final int OVERLOAD_TLS_BACKLOG = 4;

  /// Under [Congestion], accepting pauses so many times as long as the first replies of TLS
  /// handshakes have taken. These are only a part of what new connections cost.
  static final int PAUSE_PER_HANDSHAKE_TIME = 8;

  /// The longest such pause, for which the connections in the backlog wait. It is below
  /// [Congestion#LATE], so it is no evidence of congestion.
  static final Duration MAX_ACCEPT_PAUSE = Duration.ofMillis(200);

  /// Connections that are accepted in one round of an event loop. It is more than one address may
  /// open by default, so that no client waits many rounds of a busy loop behind them.
  static final int ACCEPTS = 256;

  private HttpLimits() {}
}
