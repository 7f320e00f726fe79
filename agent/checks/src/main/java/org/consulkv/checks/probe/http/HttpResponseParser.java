package org.consulkv.checks.probe.http;

import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.result.BodySample;
import org.consulkv.checks.result.OutputBuffer;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// Parses the response to a health check. As in Consul, it has a status only once the status line
/// and all headers have arrived and are valid; an error after them shortens the body. Lines may end
/// with a single LF, and chunks take precedence over `Content-Length`.
///
/// Threading: guarded by its own lock.
final class HttpResponseParser {
  private static final Pattern STATUS_LINE =
      Pattern.compile("HTTP/\\d\\.\\d +(\\d{3})(?: .*)?", Pattern.DOTALL);
  private static final Pattern COMPRESSION =
      Pattern.compile("\\b(gzip|deflate|br|zstd|compress)\\b");

  /// Limit for the length of a line; the rest is ignored. Thousands of probes can be open at once.
  private static final int LINE_LIMIT_BYTES = 8 << 10;

  private static final int STATUS_LIMIT_BYTES = 256;

  /// The status code, and the text from it to the end of the line, such as `200 OK`.
  record Status(int code, String text) {}

  private enum Expecting {
    STATUS,
    HEADERS,
    BODY,
    CHUNK_SIZE,
    CHUNK,
    CHUNK_END,
    NOTHING
  }

  private final boolean bodiless;
  private final OutputBuffer body;
  private final StringBuilder line = new StringBuilder();
  private Expecting expecting = Expecting.STATUS;
  private Optional<Status> status = Optional.empty();
  private Optional<String> location = Optional.empty();
  private @Nullable BodySample sample;
  private boolean started;
  private boolean hasHeader;
  private @Nullable String contentLength;
  private boolean compressed;
  private boolean endsWithConnection;
  private boolean chunked;
  private boolean hasInvalidChunk;
  private long bodyBytes;
  private long left = Long.MAX_VALUE; // bytes of the body, or of a chunk

  /// @param bodiless whether the response has no body, as for `HEAD`
  HttpResponseParser(boolean bodiless, OutputBuffer body) {
    this.bodiless = bodiless;
    this.body = body;
  }

  /// Also writes the body to a sample, and ends the response when that is full. Must be called
  /// before [#read].
  synchronized void sampleInto(BodySample target) {
    sample = target;
  }

  /// Notes in the sample if the body has ended early.
  ///
  /// @param cleanly false if an error of the connection ended the response
  synchronized void ended(boolean cleanly) {
    if (expecting != Expecting.NOTHING && !(endsWithConnection && cleanly)) {
      cutSample("is incomplete");
    }
  }

  private void cutSample(String reason) {
    if (sample != null) {
      sample.cut(reason);
    }
  }

  /// Parses the next bytes.
  ///
  /// @return whether the response is complete
  /// @throws ProbeException if the status line or a header is malformed
  synchronized boolean read(ByteBuf in) throws ProbeException {
    started |= in.isReadable();
    while (in.isReadable() && expecting != Expecting.NOTHING) {
      if (expecting == Expecting.BODY || expecting == Expecting.CHUNK) {
        readBody(in);
      } else if (readLine(in)) {
        String complete = line.toString();
        line.setLength(0);
        parseLine(complete);
      }
    }
    return expecting == Expecting.NOTHING;
  }

  /// The status; empty until all headers of the final response were read.
  synchronized Optional<Status> status() {
    return expecting == Expecting.HEADERS ? Optional.empty() : status;
  }

  /// Whether the body lacks some of its first [BodySample#LIMIT_BYTES] bytes, or its last chunk
  /// before them. The rest does not count, so that a large download passes. A body with neither a
  /// length nor chunks may end anywhere.
  synchronized boolean isIncomplete() {
    boolean expectsMore = expecting != Expecting.NOTHING && !endsWithConnection;
    return (expectsMore || hasInvalidChunk) && bodyBytes < BodySample.LIMIT_BYTES;
  }

  /// Whether any part of a response has arrived.
  synchronized boolean hasStarted() {
    return started;
  }

  /// The target of a redirect.
  synchronized Optional<String> location() {
    return location;
  }

  /// The last bytes of the body that was received so far.
  synchronized String body() {
    return body.text();
  }

  private void readBody(ByteBuf in) {
    int length = (int) Math.min(left, in.readableBytes());
    ByteBuf part = in.readSlice(length);
    body.write(part);
    left -= length;
    bodyBytes += length;
    if (compressed) {
      cutSample("is compressed");
    }
    if (sample != null && !sample.write(part)) {
      expecting = Expecting.NOTHING;
    } else if (left == 0) {
      expecting = chunked ? Expecting.CHUNK_END : Expecting.NOTHING;
    }
  }

  private boolean readLine(ByteBuf in) {
    int end = in.forEachByte(ByteProcessor.FIND_LF);
    int length = (end < 0 ? in.writerIndex() : end) - in.readerIndex();
    int limit = expecting == Expecting.STATUS ? STATUS_LIMIT_BYTES : LINE_LIMIT_BYTES;
    int kept = Math.min(length, limit - line.length());
    line.append(in.toString(in.readerIndex(), kept, StandardCharsets.ISO_8859_1));
    in.skipBytes(end < 0 ? length : length + 1);
    return end >= 0;
  }

  private void parseLine(String ended) throws ProbeException {
    String text = ended.endsWith("\r") ? ended.substring(0, ended.length() - 1) : ended;
    switch (expecting) {
      case STATUS -> parseStatus(text);
      case HEADERS -> parseHeader(text);
      case CHUNK_SIZE -> parseChunkSize(text);
      case CHUNK_END -> expecting = Expecting.CHUNK_SIZE;
      case BODY, CHUNK, NOTHING -> throw new IllegalStateException("no line is expected");
    }
  }

  private void parseStatus(String text) throws ProbeException {
    Matcher matcher = STATUS_LINE.matcher(text);
    if (!matcher.matches()) {
      throw new ProbeException("malformed HTTP response \"" + text + "\"", null);
    }
    status =
        Optional.of(
            new Status(Integer.parseInt(matcher.group(1)), text.substring(matcher.start(1))));
    expecting = Expecting.HEADERS;
    hasHeader = false;
  }

  private void parseHeader(String text) throws ProbeException {
    if (text.isEmpty()) {
      expecting = afterHeaders(status.orElseThrow().code());
      return;
    }
    if (text.startsWith(" ") || text.startsWith("\t")) {
      if (!hasHeader) {
        throw malformed("malformed MIME header initial line", text);
      }
      return; // continues the previous header
    }
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw malformed("malformed MIME header line", text);
    }
    hasHeader = true;
    String name = Ascii.lower(text.substring(0, colon).strip());
    String value = text.substring(colon + 1).strip();
    switch (name) {
      case "location" -> location = location.or(() -> Optional.of(utf8(value)));
      case "transfer-encoding" -> parseTransferEncoding(value);
      case "content-length" -> parseContentLength(value);
      case "content-encoding" -> compressed |= COMPRESSION.matcher(Ascii.lower(value)).find();
      default -> {}
    }
  }

  private void parseTransferEncoding(String value) throws ProbeException {
    switch (Ascii.lower(value)) {
      case "chunked" -> chunked = true;
      case "identity", "" -> {}
      default -> throw malformed("unsupported transfer encoding", value);
    }
  }

  private void parseContentLength(String value) throws ProbeException {
    if (contentLength != null && !contentLength.equals(value)) {
      throw malformed("message cannot contain multiple Content-Length headers", value);
    }
    contentLength = value;
  }

  private static ProbeException malformed(String problem, String text) {
    String start = text.substring(0, Math.min(text.length(), STATUS_LIMIT_BYTES));
    return new ProbeException(problem + ": " + start, null);
  }

  private Expecting afterHeaders(int code) throws ProbeException {
    if (code / 100 == 1 && code != 101) { // the final response is still to come
      status = Optional.empty();
      location = Optional.empty();
      chunked = false;
      contentLength = null;
      return Expecting.STATUS;
    }
    if (bodiless || code == 101 || code == 204 || code == 304) {
      return Expecting.NOTHING;
    }
    if (chunked) {
      return Expecting.CHUNK_SIZE;
    }
    String length = contentLength;
    if (length != null && !length.isEmpty()) {
      left = number(length, 10).orElseThrow(() -> malformed("bad Content-Length", length));
    }
    endsWithConnection = left == Long.MAX_VALUE;
    return left == 0 ? Expecting.NOTHING : Expecting.BODY;
  }

  private void parseChunkSize(String text) {
    int extension = text.indexOf(';');
    String size = extension < 0 ? text : text.substring(0, extension);
    Optional<Long> bytes = number(size.strip(), 16);
    if (bytes.isEmpty()) {
      hasInvalidChunk = true;
      cutSample("is incomplete");
    }
    left = bytes.orElse(0L); // an invalid size ends the body
    expecting = left == 0 ? Expecting.NOTHING : Expecting.CHUNK;
  }

  private static Optional<Long> number(String text, int radix) {
    try {
      return Optional.of(Long.parseLong(text, radix)).filter(number -> number >= 0);
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  private static String utf8(String latin1) {
    return new String(latin1.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
