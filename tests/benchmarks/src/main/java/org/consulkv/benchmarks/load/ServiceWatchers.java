package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Programs that follow the passing instances of a service.
///
/// Threading: each watcher has a thread; their progress is guarded by this object's lock.
final class ServiceWatchers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Pattern INDEX = Pattern.compile("\"Index\":(\\d+)");

  enum Protocol {
    BLOCKING_QUERIES("blocking queries"),
    STREAMS("streams");

    final String text;

    Protocol(String text) {
      this.text = text;
    }
  }

  private final String path;
  private final Threads threads = new Threads();
  private final List<Closeable> connections = new ArrayList<>();
  private final long[] indexes;
  private long updates;
  private boolean closed;
  private @Nullable IOException failure;

  /// Returns when each watcher has all instances.
  ServiceWatchers(ServerProcess agent, String service, Protocol protocol, int watchers)
      throws IOException {
    path = CatalogLookups.health(service);
    indexes = new long[watchers];
    for (int number = 0; number < watchers; number++) {
      int watcher = number;
      if (protocol == Protocol.STREAMS) {
        var socket = new Socket(agent.http().getAddress(), agent.http().getPort());
        start(socket, () -> stream(socket, watcher));
      } else {
        Client client = Client.connect(agent.http());
        start(client::close, () -> poll(client, watcher));
      }
    }
    awaitIndex(1);
  }

  private void start(Closeable connection, Threads.Task watch) {
    connections.add(connection);
    threads.start(() -> {
      try {
        watch.run();
      } catch (IOException e) {
        ended(e);
      }
    });
  }

  private void poll(Client client, int watcher) throws IOException {
    for (long index = 0; ; index = client.index()) {
      client.sendOk(Requests.get(path + "&index=" + index));
      received(watcher, client.index());
    }
  }

  /// Asks with HTTP/1.0, so that no chunks divide the lines.
  private void stream(Socket socket, int watcher) throws IOException {
    String request = "GET " + path + "&changes HTTP/1.0\r\nAccept: application/x-ndjson\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    String last = "";
    for (String line; (line = lines.readLine()) != null; last = line) {
      // Only the end of a group has an ID other than 0.
      if (line.startsWith("{\"Type\"") && !line.contains("\"ID\":\"0\"")) {
        Matcher index = INDEX.matcher(line);
        if (index.find()) {
          received(watcher, Long.parseLong(index.group(1)));
        }
      }
    }
    throw new EOFException("the stream has ended with: " + last);
  }

  private synchronized void received(int watcher, long index) {
    updates += indexes[watcher] == 0 ? 0 : 1;
    indexes[watcher] = index;
    notifyAll();
  }

  private synchronized void ended(IOException cause) {
    if (!closed) {
      failure = cause;
      notifyAll();
    }
  }

  /// The highest index that a watcher has received.
  synchronized long index() {
    return Arrays.stream(indexes).max().orElseThrow();
  }

  /// The number of responses or groups of changes after the first ones.
  synchronized long updates() {
    return updates;
  }

  /// Waits until every watcher has at least this index.
  synchronized void awaitIndex(long index) throws IOException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (Arrays.stream(indexes).anyMatch(seen -> seen < index)) {
      if (failure != null || System.nanoTime() > endNanos) {
        throw new IOException("a watcher did not get index " + index + " of " + path, failure);
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw (IOException) new InterruptedIOException("while waiting for watchers").initCause(e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (this) {
      closed = true;
    }
    for (Closeable connection : connections) {
      connection.close();
    }
    threads.join();
  }
}
