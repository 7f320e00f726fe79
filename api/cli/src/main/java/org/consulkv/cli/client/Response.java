package org.consulkv.cli.client;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.base.text.Ascii;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// An HTTP response whose body is read on demand.
///
/// Threading: confined to one thread, except [#close].
public final class Response implements AutoCloseable {
  private static final int MAX_HEADERS = 256;
  private static final int MEMORY_BYTES = 1 << 20;

  private final Request request;
  private final Connection connection;
  private final int status;
  private final List<String> headers;
  private InputStream body;
  private volatile @Nullable FileChannel file;
  private JsonReader.@Nullable Elements elements;

  private Response(
      Request request, Connection connection, int status, List<String> headers, InputStream body) {
    this.request = request;
    this.connection = connection;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  static Response read(Connection connection, Request request) throws IOException {
    LineReader in = new LineReader(connection);
    int status = 100;
    List<String> headers = new ArrayList<>();
    while (status < 200) {
      status = status(in.line());
      headers.clear();
      for (String line = in.line(); !line.isEmpty(); line = in.line()) {
        headers.add(line);
        if (headers.size() > MAX_HEADERS) {
          throw new IOException("malformed HTTP response: too many headers");
        }
      }
    }
    return new Response(request, connection, status, headers, body(status, headers, in));
  }

  private static int status(String line) throws IOException {
    int space = line.indexOf(' ');
    if (!line.startsWith("HTTP/1.") || line.length() < space + 4) {
      throw new IOException("malformed HTTP response \"" + line + "\"");
    }
    int status = 0;
    for (int i = space + 1; i < space + 4; i++) {
      status = status * 10 + (line.charAt(i) - '0');
    }
    return status;
  }

  private static InputStream body(int status, List<String> headers, LineReader in)
      throws IOException {
    if (header(headers, "Transfer-Encoding").equals("chunked")) {
      return Body.chunked(in);
    }
    String length = header(headers, "Content-Length");
    if (!length.isEmpty()) {
      return Body.sized(in, contentLength(length));
    }
    return status == 204 || status == 304 ? Body.sized(in, 0) : Body.untilEnd(in);
  }

  private static long contentLength(String header) throws IOException {
    long length = -1;
    try {
      length = Long.parseLong(header);
    } catch (NumberFormatException e) {
      // Reported like a negative number.
    }
    if (length < 0) {
      throw new IOException("malformed HTTP response: bad Content-Length \"" + header + '"');
    }
    return length;
  }

  public int status() {
    return status;
  }

  /// Returns a header's value, or an empty string if it is missing.
  public String header(String name) {
    return header(headers, name);
  }

  /// Parses the value of `X-Consul-Index`; 0 if it is empty.
  public static long parseIndex(String header) {
    try {
      return header.isEmpty() ? 0 : Long.parseUnsignedLong(header);
    } catch (NumberFormatException e) {
      throw new ClientError("the X-Consul-Index " + header + " is not a number");
    }
  }

  /// Returns the values of a header that may be repeated.
  public List<String> headers(String name) {
    return values(headers, name);
  }

  private static String header(List<String> headers, String name) {
    List<String> values = values(headers, name);
    return values.isEmpty() ? "" : values.getFirst();
  }

  private static List<String> values(List<String> headers, String name) {
    List<String> values = new ArrayList<>();
    for (String line : headers) {
      if (line.length() > name.length()
          && line.charAt(name.length()) == ':'
          && line.regionMatches(true, 0, name, 0, name.length())) {
        values.add(line.substring(name.length() + 1).trim());
      }
    }
    return values;
  }

  /// Whether this claims success, or that something is missing, but cannot come from an agent. It
  /// is then a web page, or a success of a write with a body that is not JSON.
  boolean isForeign(boolean write) {
    if (status / 100 != 2 && status != 404) {
      return false;
    }
    for (String line : headers) {
      if (line.regionMatches(true, 0, "X-Consul-", 0, "X-Consul-".length())) {
        return false;
      }
    }
    String type = Ascii.lower(header("Content-Type"));
    return type.contains("html")
        || (write && status != 404 && !type.contains("json") && !isEmptyOrStartsLikeJson());
  }

  private boolean isEmptyOrStartsLikeJson() {
    try {
      byte[] start = body.readNBytes("false".length());
      body = new SequenceInputStream(new ByteArrayInputStream(start), body);
      return new String(start, StandardCharsets.ISO_8859_1)
          .matches("(?s)\\s*|true\\s?|false|null\\s?|[\\[{\"].*");
    } catch (IOException e) {
      close();
      throw readError(e);
    }
  }

  /// Makes reading the body fail if nothing arrives for this long.
  public void setReadTimeout(Duration timeout) throws IOException {
    connection.setReadTimeout(timeout);
  }

  public InputStream body() {
    return body;
  }

  /// Reads the rest of the body and closes the connection.
  public byte[] bytes() {
    try (this) {
      return body.readAllBytes();
    } catch (IOException e) {
      throw readError(e);
    }
  }

  /// Reads the short body of an error now, so that a pause holds no connection.
  void detach() {
    try (this) {
      body = new ByteArrayInputStream(body.readNBytes(MEMORY_BYTES));
    } catch (IOException _) {
      body = InputStream.nullInputStream(); // the status says enough
    }
  }

  /// Receives the body of a success now, a long one into a temporary file, and returns this
  /// response. A command that prints a list needs this: its output can block for any time, and the
  /// agent disconnects a client that stops reading.
  public Response downloaded() {
    if (status != 200) {
      return this;
    }
    try {
      byte[] start = body.readNBytes(MEMORY_BYTES);
      body =
          new SequenceInputStream(
              new ByteArrayInputStream(start),
              start.length < MEMORY_BYTES ? InputStream.nullInputStream() : downloadRest());
      return this;
    } catch (IOException e) {
      close();
      throw readError(e);
    }
  }

  private InputStream downloadRest() throws IOException {
    FileChannel copy;
    try {
      copy = TemporaryFile.open();
    } catch (IOException _) {
      return body; // as in a read-only container; this works unless the output blocks for long
    }
    file = copy;
    OutputStream out = Channels.newOutputStream(copy);
    body.transferTo(out);
    return Channels.newInputStream(copy.position(0));
  }

  /// Returns the error for a body that could not be read.
  public static ClientError readError(IOException e) {
    String reason = e instanceof EOFException ? "unexpected EOF" : String.valueOf(e.getMessage());
    return new ClientError(
        reason,
        RequestFailure.NO_RESPONSE,
        FailureKind.NO_RESPONSE,
        NetError.isClosed(e) ? NetworkFault.CLOSED : NetworkFault.OTHER,
        reason,
        Duration.ZERO);
  }

  /// Reads the next element of the JSON array in the body, which may be larger than the memory.
  /// Returns null after the last one, and then closes the connection.
  public @Nullable Object nextElement() {
    boolean first = elements == null;
    try {
      if (elements == null) {
        elements = JsonReader.elements(body);
      }
      while (elements.hasNext()) {
        Object element = elements.next();
        if (element != null) {
          return element;
        }
      }
    } catch (JsonError e) {
      throw new ClientError(e.text());
    } catch (UncheckedIOException e) {
      throw readError(Objects.requireNonNull(e.getCause()));
    }
    if (first) {
      request.recordEmpty(this);
    }
    close();
    return null;
  }

  /// Reads the rest of the body as text and closes the connection.
  public String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  /// Reads the rest of the body as JSON and closes the connection.
  public @Nullable Object json() {
    try {
      Object json = JsonReader.read(bytes());
      if (json == null
          || (json instanceof List<?> list && list.isEmpty())
          || (json instanceof JsonObject object && object.names().isEmpty())) {
        request.recordEmpty(this);
      }
      return json;
    } catch (JsonError e) {
      throw new ClientError(e.text());
    }
  }

  /// Like [#json], for an object. Any other value is read as an empty object.
  public JsonObject object() {
    return json() instanceof JsonObject object ? object : new JsonObject();
  }

  /// Like [#object], but throws [ClientError] for any other value.
  public JsonObject requiredObject() {
    if (json() instanceof JsonObject object) {
      return object;
    }
    throw new ClientError("the response is not a JSON object");
  }

  /// Like [#json], for the objects of a list. Any other value is read as an empty list.
  public List<JsonObject> objects() {
    return JsonObject.objectsOf(json());
  }

  /// Throws [#unexpected] unless the status is one of these.
  public void expect(int... statuses) {
    for (int expected : statuses) {
      if (status == expected) {
        return;
      }
    }
    throw unexpected();
  }

  /// Whether the agent names this kind of failure.
  public boolean hasKind(FailureKind kind) {
    return FailureKind.of(status, header(FailureKind.HEADER)) == kind;
  }

  /// Returns the error for an unexpected status, with the body as the reason.
  public ClientError unexpected() {
    String reason = text();
    String kind = header(FailureKind.HEADER);
    return request.failed(
        status,
        kind.isEmpty()
            ? ErrorsWithoutKind.kind(status, reason.strip())
            : FailureKind.of(status, kind),
        kind.isEmpty() ? ErrorsWithoutKind.fault(reason) : NetworkFault.OTHER,
        reason,
        "Unexpected response code: " + status + " (" + reason + ")",
        Refusals.retryAfter(this, request.path()));
  }

  @Override
  public void close() {
    connection.close();
    FileChannel copy = file;
    if (copy != null) {
      try {
        copy.close();
      } catch (IOException e) {
        throw readError(e);
      }
    }
  }

  /// Records that the body has no results, for a caller that reads it as a stream.
  public void recordEmpty() {
    request.recordEmpty(this);
  }
}
