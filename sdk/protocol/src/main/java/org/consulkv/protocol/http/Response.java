package org.consulkv.protocol.http;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// An HTTP response whose body is read on demand.
///
/// Threading: confined to one thread, except [#close].
public final class Response implements AutoCloseable {
  private static final int MEMORY_BYTES = 1 << 20;

  private final Request request;
  private final Source source;
  private final int status;
  private final List<String> headers;
  private InputStream body;
  private JsonReader.@Nullable Elements elements;

  /// The connection on which a body arrives.
  public interface Source {
    /// For a body that is in memory.
    Source NONE = new Source() {};

    /// Makes reading the body fail if nothing arrives for this long.
    default void setReadTimeout(Duration timeout) throws IOException {}

    /// Any thread may call it, which ends a read in progress.
    default void close() {}
  }

  /// @param headers each as `Name: value`
  public Response(
      Request request, Source source, int status, List<String> headers, InputStream body) {
    this.request = request;
    this.source = source;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /// Creates a response whose body is in memory.
  public Response(Request request, int status, List<String> headers, byte[] body) {
    this(request, Source.NONE, status, headers, new InMemory(body));
  }

  /// Hands its array over without a copy.
  private static final class InMemory extends ByteArrayInputStream {
    InMemory(byte[] bytes) {
      super(bytes);
    }

    @Override
    public synchronized byte[] readAllBytes() {
      if (pos > 0) {
        return super.readAllBytes();
      }
      pos = count;
      return buf;
    }
  }

  public Request request() {
    return request;
  }

  public int status() {
    return status;
  }

  /// Returns a header's value, or an empty string if it is missing.
  public String header(String name) {
    return header(headers, name);
  }

  /// The header `X-Consul-Index`; 0 if it is missing.
  public long index() {
    return parseIndex(header("X-Consul-Index"));
  }

  /// Whether access control has removed results.
  public boolean isFiltered() {
    return header("X-Consul-Results-Filtered-By-ACLs").equals("true");
  }

  /// Parses the value of `X-Consul-Index`; 0 if it is empty.
  public static long parseIndex(String header) {
    try {
      return header.isEmpty() ? 0 : Long.parseUnsignedLong(header);
    } catch (NumberFormatException _) {
      throw new ClientError("the X-Consul-Index " + header + " is not a number");
    }
  }

  /// Returns the values of a header that may be repeated.
  public List<String> headers(String name) {
    return headers.stream()
        .filter(line -> isNamed(line, name))
        .map(line -> line.substring(name.length() + 1).trim())
        .toList();
  }

  public static String header(List<String> headers, String name) {
    for (String line : headers) {
      if (isNamed(line, name)) {
        return line.substring(name.length() + 1).trim();
      }
    }
    return "";
  }

  private static boolean isNamed(String line, String name) {
    return line.length() > name.length()
        && line.charAt(name.length()) == ':'
        && line.regionMatches(true, 0, name, 0, name.length());
  }

  /// The header lines, as `Name: value`.
  public List<String> headerLines() {
    return headers;
  }

  /// Returns the same response with another body, which must include what was read of this one.
  public Response withBody(InputStream other, Source from) {
    return new Response(request, from, status, headers, other);
  }

  public Source source() {
    return source;
  }

  /// Makes reading the body fail if nothing arrives for this long.
  public void setReadTimeout(Duration timeout) throws IOException {
    source.setReadTimeout(timeout);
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
  public void detach() {
    try (this) {
      body = new ByteArrayInputStream(body.readNBytes(MEMORY_BYTES));
    } catch (IOException _) {
      body = InputStream.nullInputStream(); // the status says enough
    }
  }

  /// Returns the error for a body that could not be read.
  public static ClientError readError(IOException e) {
    String reason = e instanceof EOFException ? "unexpected EOF" : String.valueOf(e.getMessage());
    NetworkFault fault = NetworkFault.isClosed(e) ? NetworkFault.CLOSED : NetworkFault.OTHER;
    return ClientError.ofNetwork(reason, "", fault, reason);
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
      recordEmpty();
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
        recordEmpty();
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
    var error = ClientError.ofResponse(request.path(), status, this::header, text());
    return request.transport().unexpected(this, error);
  }

  @Override
  public void close() {
    source.close();
  }

  /// Records that the body has no results, for a caller that reads it as a stream.
  public void recordEmpty() {
    request.transport().recordEmpty(this);
  }
}
