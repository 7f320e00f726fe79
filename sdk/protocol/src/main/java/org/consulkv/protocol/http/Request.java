package org.consulkv.protocol.http;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// An HTTP request that a [Transport] has created. It may be sent again.
///
/// Threading: confined to one thread.
public final class Request {
  private final Transport transport;
  private final String method;
  private final String path;
  private final List<String> params = new ArrayList<>(4);
  private final Map<String, List<String>> headers = new LinkedHashMap<>();
  private byte @Nullable [] body;
  private @Nullable Upload upload;
  private @Nullable Duration refusalWait;
  private @Nullable BlockingQuery blocking;
  private boolean isPresence;
  private boolean isRepeatable;
  private boolean isInSeries;

  /// A body that is read while it is sent, and again if the request is repeated.
  public record Upload(Supplier<InputStream> bytes, long length) {}

  public Request(Transport transport, String method, String path) {
    this.transport = transport;
    this.method = method;
    this.path = path;
  }

  /// Returns a request with the same method, path and parameters, for another transport.
  public Request via(Transport other) {
    var copy = new Request(other, method, path);
    copy.params.addAll(params);
    return copy;
  }

  /// Adds a query parameter. Parameters are sent in the order of their names.
  public Request param(String name, String value) {
    params.add(PercentEncoding.query(name) + "=" + PercentEncoding.query(value));
    return this;
  }

  /// Adds a query parameter that has no value.
  public Request flag(String name) {
    params.add(name);
    return this;
  }

  /// Adds a query parameter if the condition holds.
  public Request paramIf(boolean condition, String name, String value) {
    return condition ? param(name, value) : this;
  }

  /// Adds a query parameter unless its value is empty.
  public Request paramIfGiven(String name, String value) {
    return paramIf(!value.isEmpty(), name, value);
  }

  public Request header(String name, String value) {
    headers.put(name, List.of(value));
    return this;
  }

  /// Sets a header of the user, in place of an earlier one and of the one that the transport would
  /// send. Its name is sent in the usual case. Has no effect without values, or on the headers that
  /// frame the body.
  public Request configuredHeader(String name, List<String> values) {
    String usual = inUsualCase(name);
    if (!values.isEmpty()
        && !usual.equals("Content-Length")
        && !usual.equals("Transfer-Encoding")) {
      List<String> trimmed = values.stream().map(String::trim).toList();
      headers.put(usual, usual.equals("Host") ? List.of(trimmed.get(0)) : trimmed);
    }
    return this;
  }

  /// `content-TYPE` becomes `Content-Type`.
  private static String inUsualCase(String name) {
    char[] letters = name.toLowerCase(Locale.ROOT).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (i == 0 || letters[i - 1] == '-') {
        letters[i] = Character.toUpperCase(letters[i]);
      }
    }
    return new String(letters);
  }

  public Request body(byte[] bytes) {
    body = bytes;
    return this;
  }

  /// Sets the body to a value that [JsonWriter] accepts.
  public Request jsonBody(Object json) {
    return body(JsonWriter.compact(json).getBytes(StandardCharsets.UTF_8));
  }

  /// Sets an [Upload].
  public Request body(Supplier<InputStream> bytes, long length) {
    upload = new Upload(bytes, length);
    return this;
  }

  /// Makes this read wait for a change; with null, it does not wait.
  public Request blocking(@Nullable BlockingQuery query) {
    blocking = query;
    return this;
  }

  /// Marks a request that stays open while the process lives. Its body is read as it arrives,
  /// without a timeout.
  public Request presence() {
    isPresence = true;
    return this;
  }

  public boolean isPresence() {
    return isPresence;
  }

  /// Marks a write that several agents may receive, such as a renewal.
  public Request repeatable() {
    isRepeatable = true;
    return this;
  }

  public boolean isRepeatable() {
    return isRepeatable || method.equals("GET");
  }

  /// Marks one of many consecutive writes, which may share a connection although they are not
  /// repeatable. It fails if the agent closes that connection without notice.
  public Request inSeries() {
    isInSeries = true;
    return this;
  }

  public boolean isInSeries() {
    return isInSeries;
  }

  /// Sets how long refusals by a rate limit or an overload are waited out.
  public Request waitingAtMost(Duration limit) {
    refusalWait = limit;
    return this;
  }

  /// See [Transport#send].
  public Response send() {
    return transport.send(this);
  }

  /// Sends the request. Throws [ClientError] unless the status is 200.
  public Response sendOk() {
    return sendExpecting(200);
  }

  /// Sends the request, and throws [ClientError] unless the status is one of these.
  public Response sendExpecting(int... statuses) {
    Response response = send();
    response.expect(statuses);
    return response;
  }

  public Transport transport() {
    return transport;
  }

  public String method() {
    return method;
  }

  public String path() {
    return path;
  }

  /// The method and the path, without a query, which may contain secrets.
  public String describe() {
    int query = path.indexOf('?');
    return method + " " + (query < 0 ? path : path.substring(0, query));
  }

  /// Each as `name=value` or a flag, encoded; without those of a blocking query.
  public List<String> params() {
    return params;
  }

  public Map<String, List<String>> headers() {
    return headers;
  }

  public byte @Nullable [] body() {
    return body;
  }

  public @Nullable Upload upload() {
    return upload;
  }

  /// Null for the default of the transport.
  public @Nullable Duration refusalWait() {
    return refusalWait;
  }

  public @Nullable BlockingQuery blocking() {
    return blocking;
  }

  public String pathAndQuery() {
    return pathAndQuery(blocking);
  }

  /// For a transport that shortens the wait, or repeats the read without one.
  public String pathAndQuery(@Nullable BlockingQuery query) {
    List<String> all = new ArrayList<>(params);
    if (query != null) {
      all.addAll(query.parameters());
    }
    all.sort(null);
    return all.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + String.join("&", all);
  }
}
