package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;

/// Three servers with many keys of 500 random bytes below [#PREFIX], a thousand in each folder.
///
/// Threading: confined to one thread.
record LargeCluster(ThreeServers servers, int keys) implements AutoCloseable {
  static final String PREFIX = "bench/large/";

  /// The most operations that Consul accepts in a transaction.
  static final int TXN_SETS = 64;

  private static final int WRITERS = 4;
  private static final int VALUE_BYTES = 500;
  private static final String RANDOM_BASE64 = randomBase64();

  interface Transactions {
    /// The request with the operations `first` to `end - 1`.
    ByteBuffer of(int first, int end);
  }

  /// Starts the servers and writes the keys.
  static LargeCluster start(Path consul, int keys) throws IOException {
    var cluster = new LargeCluster(ThreeServers.start(consul), keys);
    try {
      cluster.fill();
      return cluster;
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
  }

  /// @param number 0 to `keys - 1`
  static String key(int number) {
    return PREFIX + number / 1000 + "/" + number;
  }

  /// Writes all keys, as fast as the leader accepts them.
  void fill() throws IOException {
    write(keys, (first, end) -> transaction(end - first, i -> first + i));
  }

  /// Sends transactions with the operations 0 to `count - 1`, as fast as the leader accepts them.
  void write(int count, Transactions transactions) throws IOException {
    var next = new AtomicInteger();
    ServerProcess leader = servers.leader();
    Threads.runAll(
        WRITERS,
        () -> {
          try (var client = new RetryingClient(leader)) {
            for (int first; (first = next.getAndAdd(TXN_SETS)) < count; ) {
              client.sendUntilOk(transactions.of(first, Math.min(first + TXN_SETS, count)));
            }
          }
        });
  }

  /// Starts transactions that overwrite random keys through the leader.
  Overwrites overwrite(int keysPerSecond) throws IOException {
    return new Overwrites(servers.leader(), keys, keysPerSecond);
  }

  /// Returns the highest Raft term of the running servers. Each election raises it.
  long term() throws IOException {
    long highest = 0;
    for (ServerProcess server : servers.all()) {
      highest = server.isAlive() ? Math.max(highest, server.raft("term")) : highest;
    }
    return highest;
  }

  /// The most memory that any running server has had resident since its start.
  long peakBytes() throws IOException {
    long peak = 0;
    for (ServerProcess server : servers.all()) {
      peak = server.isAlive() ? Math.max(peak, server.peakResidentBytes()) : peak;
    }
    return peak;
  }

  /// A transaction that gives new values to `size` keys.
  ///
  /// @param number returns the number of the key for each operation
  static ByteBuffer transaction(int size, IntUnaryOperator number) {
    int randomLength = VALUE_BYTES / 3 * 4;
    var body = new StringBuilder(size * (randomLength + 80));
    for (int i = 0; i < size; i++) {
      int from = ThreadLocalRandom.current().nextInt(RANDOM_BASE64.length() - randomLength);
      body.append(i == 0 ? '[' : ',')
          .append("{\"KV\":{\"Verb\":\"set\",\"Key\":\"")
          .append(key(number.applyAsInt(i)))
          .append("\",\"Value\":\"")
          .append(RANDOM_BASE64.substring(from, from + randomLength))
          .append("AAA=\"}}");
    }
    body.append(']');
    String head = "PUT /v1/txn HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length();
    return ByteBuffer.wrap((head + "\r\n\r\n" + body).getBytes(ISO_8859_1));
  }

  private static String randomBase64() {
    byte[] bytes = new byte[3 << 20];
    new Random(1).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public void close() throws IOException {
    servers.close();
  }
}
