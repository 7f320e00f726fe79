package org.consulkv.app;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/// Runs one command per line of standard input in a single process, to record the start-up cache of
/// the command line (`bin/train`). A line that starts with `?` is repeated until it succeeds, and
/// one with `-` may fail; `@8600 name` sends a DNS query to an agent, `>URL body` an HTTP `PUT`,
/// and `<URL` a `GET`. `~URL body` waits for a change of a key with a blocking query, and causes
/// it. `!PID` kills a process.
final class StartupCacheTraining {
  /// Time for three agents to start and elect a leader on a busy machine.
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final byte SRV = 33;
  private static final Duration WATCH_DELAY = Duration.ofMillis(10);
  private static final Duration RETRY = Duration.ofMillis(20);

  public static void main(String[] args) throws IOException {
    LineNumberReader lines =
        new LineNumberReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      switch (line.charAt(0)) {
        case '@' -> queryDns(line.substring(1).split(" ", 2));
        case '>' -> put(line.substring(1).split(" ", 2));
        case '<' -> get(line.substring(1));
        case '~' -> watch(line.substring(1).split(" ", 2));
        case '!' ->
            ProcessHandle.of(Long.parseLong(line.substring(1)))
                .ifPresent(ProcessHandle::destroyForcibly);
        case '-' -> {
          int _ = run(words(line.substring(1)), false);
        }
        default -> command(line);
      }
    }
  }

  private static void command(String line) {
    boolean repeat = line.startsWith("?");
    if (run(words(repeat ? line.substring(1) : line), repeat) != 0) {
      throw new IllegalStateException("failed: " + line);
    }
  }

  private static List<String> words(String line) {
    return List.of(line.trim().split(" +", -1));
  }

  private static int run(List<String> words, boolean repeat) {
    long start = System.nanoTime();
    int status = Main.run(words);
    while (repeat && status != 0 && System.nanoTime() - start < TIMEOUT.toNanos()) {
      LockSupport.parkNanos(RETRY.toNanos());
      status = Main.run(words);
    }
    return status;
  }

  private static void put(String[] urlAndBody) throws IOException {
    HttpURLConnection request = open(urlAndBody[0]);
    request.setRequestMethod("PUT");
    request.setDoOutput(true);
    request.getOutputStream().write(urlAndBody[1].getBytes(StandardCharsets.UTF_8));
    finish(request);
  }

  private static void get(String url) throws IOException {
    finish(open(url));
  }

  /// The query usually waits by the time of the write. If not, that trains another path.
  private static void watch(String[] urlAndBody) throws IOException {
    HttpURLConnection read = open(urlAndBody[0]);
    finish(read);
    String query = urlAndBody[0] + "?wait=1s&index=" + read.getHeaderFieldLong("X-Consul-Index", 1);
    var write =
        new FutureTask<>(() -> {
          LockSupport.parkNanos(WATCH_DELAY.toNanos());
          put(urlAndBody);
          return true;
        });
    Thread.ofPlatform().start(write);
    get(query);
    try {
      boolean _ = write.get();
    } catch (InterruptedException | ExecutionException e) {
      throw new IOException("failed to write " + urlAndBody[0], e);
    }
  }

  private static HttpURLConnection open(String url) throws IOException {
    var request = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    request.setReadTimeout((int) TIMEOUT.toMillis());
    return request;
  }

  /// Tolerates server errors: on a busy machine, the leader can change. A key may be missing after
  /// that.
  private static void finish(HttpURLConnection request) throws IOException {
    int status = request.getResponseCode();
    if (status < HttpURLConnection.HTTP_INTERNAL_ERROR
        && status != HttpURLConnection.HTTP_NOT_FOUND) {
      // Throws if the request was refused.
      request.getInputStream().transferTo(OutputStream.nullOutputStream());
    } else {
      request.disconnect(); // open connections would reach the agent's limit for one client
    }
  }

  /// Asks for SRV records and waits for any response.
  private static void queryDns(String[] portAndName) throws IOException {
    ByteArrayOutputStream question = new ByteArrayOutputStream();
    question.writeBytes(new byte[] {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    for (String label : portAndName[1].split("\\.", -1)) {
      question.write(label.length());
      question.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    question.writeBytes(new byte[] {0, 0, SRV, 0, 1});
    byte[] bytes = question.toByteArray();
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      InetAddress loopback = InetAddress.getLoopbackAddress();
      socket.send(
          new DatagramPacket(bytes, bytes.length, loopback, Integer.parseInt(portAndName[0])));
      socket.receive(new DatagramPacket(new byte[512], 512));
    }
  }

  private StartupCacheTraining() {}
}
