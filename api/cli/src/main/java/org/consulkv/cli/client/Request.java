package org.consulkv.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An HTTP request. It can be sent once.
///
/// Threading: confined to one thread.
public final class Request {
  private static final int COPY_BYTES = 64 * 1024;

  private final ClientConfig config;
  private final AgentAddress target;
  private final @Nullable Duration timeout;
  private final String method;
  private final String path;
  private final List<String> params = new ArrayList<>(4);
  private final StringBuilder headers = new StringBuilder();
  private byte @Nullable [] body;
  private @Nullable InputStream stream;
  private long streamBytes;

  Request(
      ClientConfig config,
      AgentAddress target,
      @Nullable Duration timeout,
      String method,
      String path) {
    this.config = config;
    this.target = target;
    this.timeout = timeout;
    this.method = method;
    this.path = path;
    paramIfGiven("dc", config.datacenter());
    paramIfGiven("ns", config.namespace());
    paramIfGiven("partition", config.partition());
  }

  private void paramIfGiven(String name, String value) {
    if (!value.isEmpty()) {
      Request _ = param(name, value);
    }
  }

  /// Adds a query parameter. Parameters are sent in the order of their names.
  public Request param(String name, String value) {
    String pair = PercentEncoding.query(name) + "=" + PercentEncoding.query(value);
    int at = params.size();
    while (at > 0 && params.get(at - 1).compareTo(pair) > 0) {
      at--;
    }
    params.add(at, pair);
    return this;
  }

  public Request header(String name, String value) {
    headers.append(name).append(": ").append(value).append("\r\n");
    return this;
  }

  public Request body(byte[] bytes) {
    body = bytes;
    return this;
  }

  /// Sets a body that is read while it is sent.
  public Request body(InputStream bytes, long length) {
    stream = bytes;
    streamBytes = length;
    return this;
  }

  /// Sends the request and reads the status and headers of the response. Accepts any status.
  ///
  /// A read follows the agent's redirect from a path like `a//b` to `a/b`, but never to another
  /// host.
  public Response send() {
    Response response = sendTo(pathAndQuery());
    if (response.status() == 301 && method.equals("GET")) {
      String location = response.header("Location");
      if (location.startsWith("/v1/")) {
        response.close();
        return sendTo(location);
      }
    }
    return response;
  }

  private Response sendTo(String location) {
    Connection connection = null;
    try {
      connection = Connection.open(config, target, timeout);
      write(location, connection.out());
      return Response.read(connection);
    } catch (IOException e) {
      close(connection);
      throw new ClientError(describe() + ": " + NetError.describe(e, target));
    }
  }

  /// Sends the request. Throws [ClientError] unless the status is 200.
  public Response sendOk() {
    Response response = send();
    if (response.status() != 200) {
      throw response.unexpected();
    }
    return response;
  }

  /// `Get "http://127.0.0.1:8500/v1/kv/foo"`.
  private String describe() {
    return method.charAt(0)
        + lowerCase(method.substring(1))
        + " \""
        + target.scheme()
        + "://"
        + target.authority()
        + pathAndQuery()
        + "\"";
  }

  private static String lowerCase(String word) {
    StringBuilder lower = new StringBuilder(word.length());
    for (int i = 0; i < word.length(); i++) {
      lower.append((char) (word.charAt(i) | 0x20));
    }
    return lower.toString();
  }

  private String pathAndQuery() {
    return params.isEmpty() ? path : path + "?" + String.join("&", params);
  }

  private void write(String location, OutputStream out) throws IOException {
    StringBuilder head = new StringBuilder(256);
    head.append(method).append(' ').append(location).append(" HTTP/1.1\r\nHost: ");
    head.append(target.unix() ? "localhost" : target.authority());
    head.append("\r\nUser-Agent: consul-kv\r\nConnection: close\r\n");
    if (!config.token().isEmpty()) {
      head.append("X-Consul-Token: ").append(config.token()).append("\r\n");
    }
    if (!config.basicAuth().isEmpty()) {
      head.append("Authorization: Basic ").append(base64(config.basicAuth())).append("\r\n");
    }
    if (stream != null || body != null || !method.equals("GET")) {
      long length = stream != null ? streamBytes : body == null ? 0 : body.length;
      head.append("Content-Length: ").append(length).append("\r\n");
    }
    head.append(headers).append("\r\n");
    byte[] headBytes = head.toString().getBytes(StandardCharsets.UTF_8);
    if (body != null && body.length < COPY_BYTES) {
      byte[] both = new byte[headBytes.length + body.length];
      System.arraycopy(headBytes, 0, both, 0, headBytes.length);
      System.arraycopy(body, 0, both, headBytes.length, body.length);
      out.write(both);
      return;
    }
    out.write(headBytes);
    writeBody(out);
  }

  /// The agent may refuse a large body and close the connection before it has read everything. Its
  /// response is still valid.
  private void writeBody(OutputStream out) {
    try {
      if (body != null) {
        out.write(body);
      } else if (stream != null) {
        stream.transferTo(out);
      }
    } catch (IOException e) {
      // Reading the response reports the error.
    }
  }

  private static String base64(String text) {
    return java.util.Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void close(@Nullable Connection connection) {
    if (connection != null) {
      connection.close();
    }
  }
}
