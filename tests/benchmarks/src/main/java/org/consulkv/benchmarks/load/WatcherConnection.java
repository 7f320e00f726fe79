package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.consulkv.benchmarks.load.Http2Connection.Frame;

/// Keeps the streams of some watchers open on one HTTPS connection. It resumes a stream a second
/// after it has ended, and all of them at the next server if the connection fails.
///
/// Threading: [#run] reads on its own thread. Streams are opened under the lock of their [Streams].
final class WatcherConnection implements Threads.Task {
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);
  private static final Executor A_SECOND_LATER =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final List<ServerProcess> servers;
  private final SSLContext tls;
  private final String token;
  private final List<InstanceWatcher> watchers;
  private final Consumer<String> interruptions;

  /// @param servers in the order in which they are tried
  /// @param interruptions receives the reason whenever a running server ends a stream or connection
  WatcherConnection(
      List<ServerProcess> servers,
      SSLContext tls,
      String token,
      List<InstanceWatcher> watchers,
      Consumer<String> interruptions) {
    this.servers = List.copyOf(servers);
    this.tls = tls;
    this.token = token;
    this.watchers = List.copyOf(watchers);
    this.interruptions = interruptions;
  }

  /// Returns when all servers have ended.
  @Override
  public void run() {
    for (int i = 0; servers.stream().anyMatch(ServerProcess::isAlive); i++) {
      ServerProcess server = servers.get(i % servers.size());
      try (var http = Http2Connection.secure(server.https(), tls)) {
        new Streams(http).follow();
      } catch (IOException e) {
        LockSupport.parkNanos(RECONNECT_PAUSE.toNanos());
        if (server.isAlive()) {
          interruptions.accept("connection: " + e);
        }
      }
    }
  }

  private final class Streams {
    private final Http2Connection http;
    private final Map<Integer, InstanceWatcher> open = new HashMap<>();
    private boolean failed;

    Streams(Http2Connection http) {
      this.http = http;
    }

    /// Ends only with the failure of the connection.
    void follow() throws IOException {
      try {
        request(watchers);
        while (true) {
          dispatch(http.read());
        }
      } finally {
        synchronized (this) {
          failed = true;
        }
      }
    }

    private synchronized void request(List<InstanceWatcher> some) throws IOException {
      if (!failed) {
        for (InstanceWatcher watcher : some) {
          open.put(http.get(watcher.path(), watcher.prepareRequest(token)), watcher);
        }
        http.flush();
      }
    }

    private synchronized void dispatch(Frame frame) throws IOException {
      if (frame.type() == Http2Connection.GOAWAY) {
        throw new IOException("GOAWAY " + frame.payload().substring(8));
      }
      InstanceWatcher watcher = open.get(frame.streamId());
      if (watcher == null) {
        return;
      }
      boolean isData = frame.type() == Http2Connection.DATA;
      if (isData) {
        watcher.receive(frame.payload());
      }
      if (frame.ends() || frame.type() == Http2Connection.RST_STREAM) {
        open.remove(frame.streamId());
        interruptions.accept("stream: " + (isData ? frame.payload() : "frame " + frame.type()));
        A_SECOND_LATER.execute(() -> resume(watcher));
      }
    }

    private void resume(InstanceWatcher watcher) {
      try {
        request(List.of(watcher));
      } catch (IOException e) {
        // The reader fails too, and resumes all streams.
        interruptions.accept("resuming: " + e);
      }
    }
  }
}
