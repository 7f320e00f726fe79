package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.http.listener.RawClient;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Reads a stream, one event at a time and only when the test asks for it.
final class StreamClient implements AutoCloseable {
  static final String NDJSON = "Accept: application/x-ndjson";
  static final ObjectMapper JSON = new ObjectMapper();

  final RawClient.Answer head;
  private final RawClient client;
  private final BufferedReader lines;

  StreamClient(RawClient client, String target, String... headers) throws IOException {
    this.client = client;
    client.send(
        "GET " + target + " HTTP/1.1\r\nHost: a\r\n" + String.join("\r\n", headers) + "\r\n\r\n");
    head = client.answer(false);
    lines = new BufferedReader(new InputStreamReader(new Chunks(), UTF_8));
  }

  /// The next line; null at the end of the response.
  @Nullable String line() throws IOException {
    return lines.readLine();
  }

  JsonNode next() throws IOException {
    return JSON.readTree(Objects.requireNonNull(line(), "the stream has ended"));
  }

  /// The next event that is no heartbeat, which must have this type.
  JsonNode next(String type) throws IOException {
    JsonNode event = next();
    while (!type.equals("heartbeat") && event.path("Type").asString().equals("heartbeat")) {
      event = next();
    }
    assertThat(event.path("Type").asString()).as("%.200s", event).isEqualTo(type);
    return event;
  }

  /// Reads a reset and returns its keys.
  List<String> nextState() throws IOException {
    next("reset");
    List<String> keys = new ArrayList<>();
    for (JsonNode event = next(); !event.path("Type").asString().equals("sync"); event = next()) {
      keys.add(event.path("Key").asString());
    }
    return keys;
  }

  @Override
  public void close() throws IOException {
    client.close();
  }

  private final class Chunks extends InputStream {
    private InputStream chunk = InputStream.nullInputStream();

    private InputStream current() throws IOException {
      if (chunk.available() == 0) {
        chunk = new ByteArrayInputStream(client.read(Integer.parseInt(client.line(), 16)));
        assertThat(client.line()).isEmpty();
      }
      return chunk;
    }

    @Override
    public int read() throws IOException {
      return current().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return current().read(into, offset, length);
    }
  }
}
