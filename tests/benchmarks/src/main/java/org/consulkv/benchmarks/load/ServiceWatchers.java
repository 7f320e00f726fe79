package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;

/// Blocking queries on the passing instances of a service, each repeated as soon as it is answered.
///
/// Threading: confined to one thread. Responses are only read during [#poll] and [#awaitIndex].
final class ServiceWatchers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final ClientLoop loop;
  private final String path;
  private final long[] indexes;
  private long responses;

  /// Returns when each watcher has its first response.
  ServiceWatchers(ServerProcess agent, String service, int watchers) throws IOException {
    loop = new ClientLoop(agent, Security.NONE, watchers);
    path = CatalogLookups.health(service);
    indexes = new long[watchers];
    for (Connection connection : loop.connections()) {
      connection.send(Requests.get(path));
    }
    awaitIndex(1);
    responses = 0;
  }

  /// The highest index that a watcher has received.
  long index() {
    return Arrays.stream(indexes).max().orElseThrow();
  }

  /// The number of responses after the first ones.
  long responses() {
    return responses;
  }

  /// Reads responses for the duration.
  void poll(Duration duration) throws IOException {
    long endNanos = System.nanoTime() + duration.toNanos();
    while (System.nanoTime() < endNanos) {
      loop.poll(this::answered, 1);
    }
  }

  /// Reads responses until every watcher has at least this index.
  void awaitIndex(long index) throws IOException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (Arrays.stream(indexes).anyMatch(seen -> seen < index)) {
      loop.poll(this::answered, 100);
      if (System.nanoTime() > endNanos) {
        throw new IOException("timed out waiting for index " + index + " of " + path);
      }
    }
  }

  private void answered(Connection connection) throws IOException {
    if (connection.answer.status() != 200) {
      throw new IOException("status " + connection.answer.status() + " for " + path);
    }
    responses++;
    indexes[connection.number] = connection.answer.index();
    connection.send(Requests.get(path + "&index=" + connection.answer.index()));
  }

  @Override
  public void close() throws IOException {
    loop.close();
  }
}
