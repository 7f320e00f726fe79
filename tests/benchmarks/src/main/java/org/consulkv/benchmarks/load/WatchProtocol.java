package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A way to write and watch the keys of a server, for [ChangeDelivery].
interface WatchProtocol extends AutoCloseable {
  /// Writes a value of 100 bytes and waits for the acknowledgement.
  void put(String key, long number) throws IOException;

  /// The request for the changes of a key, or of a prefix that ends with a slash, from now on.
  ByteBuffer watch(String keyOrPrefix);

  /// Whether the request has to be repeated after each change.
  default boolean endsWithChange() {
    return false;
  }

  /// Learns the current index, for the following calls of [#watch].
  default void refresh() throws IOException {}

  @Override
  void close() throws IOException;

  /// Streams or blocking queries of an agent.
  final class Http implements WatchProtocol {
    private final Client client;
    private final boolean streams;
    private long index;

    Http(ServerProcess server, boolean streams) throws IOException {
      this.streams = streams;
      Client.awaitOk(server, Requests.put("first").with(0));
      client = Client.connect(server.http());
    }

    @Override
    public void put(String key, long number) throws IOException {
      client.sendOk(Requests.put(key).with(number));
    }

    @Override
    public void refresh() throws IOException {
      client.sendOk(Requests.get("/v1/kv/?keys&separator=/"));
      index = client.index();
    }

    @Override
    public ByteBuffer watch(String keyOrPrefix) {
      return Requests.bytes(
          ("GET /v1/kv/" + keyOrPrefix + "?wait=300s&index=" + index)
              + (keyOrPrefix.endsWith("/") ? "&recurse" : "")
              + " HTTP/1.1\r\nHost: 127.0.0.1\r\n"
              + (streams ? "Accept: application/x-ndjson\r\n\r\n" : "\r\n"));
    }

    @Override
    public boolean endsWithChange() {
      return !streams;
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }
}
